"""Entry point of `python -m quorate.agent.steward`, which runs on every manager until SIGTERM."""

from __future__ import annotations

import signal
import sys
from contextlib import suppress
from threading import Thread
from types import FrameType

from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.agent.shipping.shipper import Shipper
from quorate.agent.steward.follower import Follower
from quorate.agent.steward.monitoring.monitor import Monitor
from quorate.agent.steward.reporting.status_file import StatusFile
from quorate.agent.time_peers import time_peers_forever
from quorate.contract.user_data import read_user_data
from quorate.errors import QuorateError
from quorate.swarm.retry import Deadline


class _Stop(BaseException):
    """Raised on SIGTERM or SIGINT. It can interrupt any step, because every step is safe to repeat.

    It is not an Exception, so the handlers that isolate failing features do not catch it.
    """


def main() -> int:
    journal = Journal("steward")
    shipper = None

    def stop(number: int, frame: FrameType | None) -> None:
        raise _Stop

    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGINT, stop)
    try:
        environment = read_environment()
        metadata = Metadata(environment.metadata)
        user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
        if user_data.warning:
            journal.warning(f"user-data: {user_data.warning}")
        if not user_data.manages:
            # A worker booted from the manager image. Exiting would cause a systemd restart loop.
            journal.info("the steward is idle: it runs only on managers, and this node is a worker")
            while True:
                signal.pause()
        identity = metadata.identity(Deadline(METADATA_SECONDS))
        shipper = Shipper(journal, environment.metadata)
        shipper.start(user_data, identity.instance)
        journal.info(f"started on {identity.instance}")
        status_file = StatusFile(environment.run, journal)
        follower = Follower(user_data, identity, metadata, environment, status_file, journal)
        follower.monitor = Monitor(user_data, environment, journal)
        Thread(target=follower.monitor.run, daemon=True).start()
        Thread(target=time_peers_forever, daemon=True).start()
        follower.run(lambda: False)  # Only a signal ends the loop.
    except _Stop:
        journal.info("stopped")
    except QuorateError as error:
        journal.error(f"failed: {error}")
        return error.exit_code
    except Exception as error:
        journal.error(f"failed: internal error: {error!r}")
        raise
    finally:
        if shipper:
            with suppress(_Stop):
                shipper.flush()
    return 0


if __name__ == "__main__":
    sys.exit(main())
