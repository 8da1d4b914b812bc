"""The node identity, API clients and directories shared by the steps of a restore."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.atomic_write import write_atomically
from quorate.contract.node_reports import NODE_REPORT
from quorate.contract.user_data import UserData
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.restore_table import RestoreTable
from quorate.swarm.docker.recovery_client import RecoveryEngine

ENGINE_SECONDS = 30.0
MIN_POLL_SECONDS = 0.1
POLLS_PER_SECOND = 100  # of all workers together, because they read the same item


@dataclass(frozen=True)
class RestoreContext:
    user_data: UserData
    identity: InstanceIdentity
    environment: Environment
    metadata: Metadata
    aws: Aws
    journal: Journal

    @cached_property
    def engine(self) -> RecoveryEngine:
        return RecoveryEngine(self.environment.docker, ENGINE_SECONDS)

    @cached_property
    def table(self) -> CoordinationTable:
        return CoordinationTable(self.aws, self.user_data.table)

    @cached_property
    def items(self) -> RestoreTable:
        return RestoreTable(self.aws, self.user_data.table)

    @cached_property
    def arn(self) -> str:
        """The ARN of this instance."""
        return self.metadata.node_report_item().removeprefix(NODE_REPORT)

    @property
    def swarm(self) -> Path:
        """The engine's swarm directory."""
        return self.environment.certificate.parents[1]


def poll_seconds(workers: int) -> float:
    """Return the poll interval during a restore with this many workers."""
    return max(MIN_POLL_SECONDS, workers / POLLS_PER_SECOND)


def write_private(path: Path, text: str) -> None:
    """Write a file, and create its directory, so that only root can read them."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    write_atomically(path, text)
