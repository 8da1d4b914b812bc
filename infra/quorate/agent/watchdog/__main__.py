"""Entry point of `python -m quorate.agent.watchdog`, which runs on every manager.

It can be killed at any time. It does not wait for `join`, which does not finish while there is no leader.
"""

from __future__ import annotations

import sys
import time
from collections.abc import Callable
from threading import Thread
from typing import NoReturn

from quorate.agent.environment import Environment, read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.agent.shipping.shipper import Shipper
from quorate.agent.watchdog import connections, monitor
from quorate.contract.user_data import read_user_data
from quorate.errors import QuorateError
from quorate.swarm.retry import Deadline


def _repeat(poll: Callable[[], None], seconds: float, journal: Journal) -> NoReturn:
    while True:
        try:
            poll()
        except (QuorateError, OSError) as error:
            journal.warning(str(error), once=poll.__qualname__)
        except Exception as error:  # noqa: BLE001 - a thread must not end unnoticed
            journal.error(f"internal error: {error!r}", once=poll.__qualname__)
        time.sleep(seconds)


def _start_monitor(environment: Environment, journal: Journal) -> monitor.EngineMonitor:
    metadata = Metadata(environment.metadata)
    user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
    instance = metadata.identity(Deadline(METADATA_SECONDS)).instance
    Shipper(journal, environment.metadata).start(user_data, instance)
    journal.info(f"started on {instance}")
    return monitor.EngineMonitor(environment, instance, journal)


def main() -> int:
    journal = Journal("watchdog")
    try:
        environment = read_environment()
        # The guard has its own thread, so that neither the metadata service nor the engine can delay it.
        guard = connections.ConnectionGuard(environment.timers.stalled_connection, journal)
        Thread(target=_repeat, args=(guard.poll, connections.POLL_SECONDS, journal), daemon=True).start()
        _repeat(_start_monitor(environment, journal).poll, monitor.POLL_SECONDS, journal)
    except QuorateError as error:
        journal.error(f"failed: {error}")
        return error.exit_code


if __name__ == "__main__":
    sys.exit(main())
