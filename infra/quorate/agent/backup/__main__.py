"""Entry point of `python -m quorate.agent.backup`, which runs on every manager and can be killed at any time.

Followers import only the standard library.
"""

# ruff: noqa: PLC0415
from __future__ import annotations

import shutil
import signal
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from quorate.agent.backup.leader_watch import LeaderWatch
from quorate.agent.environment import Environment, read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, InstanceIdentity, Metadata
from quorate.agent.shipping.shipper import Shipper
from quorate.contract.user_data import UserData, read_user_data
from quorate.errors import QuorateError
from quorate.swarm.retry import Deadline

POLL_SECONDS = 3.0
WORK = "backup/work"


@dataclass
class BackupUnit:
    """Takes backups while this node leads, and offers it as a survivor while there is no leader."""

    user_data: UserData
    identity: InstanceIdentity
    environment: Environment
    journal: Journal

    def run(self) -> None:
        shutil.rmtree(self.environment.state / WORK, ignore_errors=True)
        watch = LeaderWatch(self.user_data, self.identity, self.environment, self.journal)
        schedule = None
        while True:
            try:
                schedule = (schedule or self._schedule()) if watch.poll() else None
                if schedule:
                    schedule()
            except (QuorateError, OSError) as error:
                self.journal.warning(str(error), once="poll")
            time.sleep(POLL_SECONDS)

    def _schedule(self) -> Callable[[], None]:
        from quorate.agent.backup.schedule import Schedule
        from quorate.agent.backup.take import BackupSource, take_backup
        from quorate.swarm.backup.requests import BackupRequests
        from quorate.swarm.backup.store import node_store
        from quorate.swarm.cloud.aws import Aws
        from quorate.swarm.cloud.dynamodb import CoordinationTable

        data = self.user_data
        environment = self.environment
        aws = Aws(data.region, environment.metadata)
        swarm = environment.certificate.parents[1]
        work = environment.state / WORK
        source = BackupSource(
            data.cluster, data.region, self.identity.instance, environment.docker, swarm, work
        )
        return Schedule(
            CoordinationTable(aws, data.table).read_plan,
            BackupRequests(aws, data.table),
            partial(node_store, data.region, environment.metadata),
            partial(take_backup, source),
            self.journal,
        ).poll


def main() -> int:
    journal = Journal("backup")
    try:
        environment = read_environment()
        metadata = Metadata(environment.metadata)
        user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
        while not user_data.manages:
            signal.pause()  # A worker booted from the manager image. Exiting would cause a restart loop.
        identity = metadata.identity(Deadline(METADATA_SECONDS))
        journal.info(f"started on {identity.instance}")
        Shipper(journal, environment.metadata).start(user_data, identity.instance)
        BackupUnit(user_data, identity, environment, journal).run()
    except QuorateError as error:
        journal.error(f"failed: {error}")
        return error.exit_code
    return 0


if __name__ == "__main__":
    sys.exit(main())
