"""The entry point of `python -m quorate.agent.rejoin`, which follows a restore on a running worker.

It makes no AWS call and imports no third-party library while the engine is connected to a manager. It exits
when an outage ends, so that its restart by systemd frees the libraries' memory.
"""

from __future__ import annotations

import signal
import sys
import time
from pathlib import Path

from quorate.agent.environment import Environment, read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.contract.user_data import UserData, read_user_data
from quorate.errors import QuorateError
from quorate.swarm.retry import Deadline

CONNECTIONS = Path("/proc/self/net/tcp")
ESTABLISHED = "01"
POLL_SECONDS = 5.0
OUTAGE_POLLS = 2  # a single miss may be a reconnection


def main() -> int:
    environment = read_environment()
    journal = Journal("rejoin")
    metadata = Metadata(environment.metadata)
    try:
        user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
        while user_data.manages:
            signal.pause()  # exiting would cause a systemd restart loop
        misses = 0
        while misses < OUTAGE_POLLS and not environment.rejoin_record.exists():
            time.sleep(POLL_SECONDS)
            misses = 0 if is_connected() else misses + 1
        _follow_restore(user_data, environment, metadata, journal)
    except QuorateError as error:
        journal.error(f"failed: {error}")
        return error.exit_code
    return 0


def is_connected() -> bool:
    """Return whether this host has a connection to a manager.

    The engine closes its connection when heartbeats fail, but its API continues to report `active`.
    """
    with CONNECTIONS.open() as rows:
        return any(f":{MANAGER_PORT:04X} {ESTABLISHED} " in row for row in rows)


def _follow_restore(
    user_data: UserData, environment: Environment, metadata: Metadata, journal: Journal
) -> None:
    from quorate.agent.restore.context import RestoreContext  # noqa: PLC0415 - heavy
    from quorate.agent.restore.worker import WorkerRejoin  # noqa: PLC0415 - heavy
    from quorate.swarm.cloud.aws import Aws  # noqa: PLC0415 - heavy

    identity = metadata.identity(Deadline(METADATA_SECONDS))
    aws = Aws(user_data.region, metadata.endpoint)
    rejoin = WorkerRejoin(RestoreContext(user_data, identity, environment, metadata, aws, journal))
    journal.warning("no manager is reachable: watching for a restore")
    while True:
        try:
            if not rejoin.step() and is_connected():
                journal.info("connected to a manager")
                return
        except QuorateError as error:
            journal.warning(f"{error}; trying again", once="trouble")
        time.sleep(rejoin.pause)


if __name__ == "__main__":
    sys.exit(main())
