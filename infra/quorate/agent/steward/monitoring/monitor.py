"""Decides when a manager publishes metrics, and runs the leader's reads for the event history.

The steward only assigns attributes here, and takes no lock. A follower loads botocore only after it has lost
its leader.
"""

# ruff: noqa: PLC0415
from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property
from http import HTTPStatus
from typing import TYPE_CHECKING

from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metrics_file import MetricsFile
from quorate.agent.steward.failures import describe_error
from quorate.contract.user_data import UserData
from quorate.swarm.docker.local_socket import ask

if TYPE_CHECKING:
    from quorate.agent.steward.monitoring.aws_events import AwsEvents
    from quorate.agent.steward.monitoring.health import LeaderPass
    from quorate.agent.steward.monitoring.publisher import Publisher

PUBLISH_SECONDS = 30.0
CHECK_SECONDS = 10.0
LEADERLESS_SECONDS = 15.0  # longer than an election
CURRENT_SECONDS = 60.0  # how long the values of a pass are published; passes are at most 15 s apart
STALE_SECONDS = 300.0  # a steward that completes no pass for this long must raise the alarm for missing data


@dataclass
class Monitor:
    """Holds the steward's latest state, and publishes it from the thread that calls `run`."""

    user_data: UserData
    environment: Environment
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _latest: LeaderPass | None = None
    _leaderless_since: float | None = None
    _passed_at: float = 0.0

    def leads(self, latest: LeaderPass) -> None:
        self._passed_at = self.clock()
        self._latest = latest
        self._leaderless_since = None

    def follows(self, *, has_leader: bool) -> None:
        self._latest = None
        if has_leader:
            self._leaderless_since = None
        elif self._leaderless_since is None:
            self._leaderless_since = self.clock()

    def run(self) -> None:
        while True:
            time.sleep(self.step())

    def step(self) -> float:
        """Publish the current state, and return the number of seconds until the next step."""
        began = self.clock()
        try:
            interval = self._publish()
            self.journal.forget("metrics")
        except Exception as error:  # noqa: BLE001 - the thread must survive to try again
            self.journal.warning(f"cannot publish metrics: {describe_error(error)}", once="metrics")
            interval = CHECK_SECONDS
        self._record_events()
        return max(1.0, began + interval - self.clock())

    def _publish(self) -> float:
        latest = self._latest
        since = self._leaderless_since
        now = self.clock()
        age = now - self._passed_at
        if latest and latest.plan.monitoring and age < STALE_SECONDS and self._leads(latest.snapshot.node_id):
            if age <= CURRENT_SECONDS:
                self.publisher.publish_health(latest)
            else:
                self.publisher.publish_leader_present(latest)
            return PUBLISH_SECONDS
        if since is not None and now - since >= LEADERLESS_SECONDS and self._has_raft_log():
            self.publisher.publish_no_leader()
        else:
            MetricsFile(self.environment.run).remove()
        return CHECK_SECONDS

    def _record_events(self) -> None:
        latest = self._latest
        try:
            if latest and self.journal.on_event:
                self._aws_events.observe(latest.snapshot)
        except Exception as error:  # noqa: BLE001 - the thread must survive to try again
            self.journal.warning(f"cannot read events from AWS: {describe_error(error)}", once="aws events")

    def _leads(self, node_id: str) -> bool:
        """Ask the engine, because the quorum may have been lost since the last pass."""
        status, node = ask(self.environment.docker, f"/nodes/{node_id}")
        return status == HTTPStatus.OK and bool((node.get("ManagerStatus") or {}).get("Leader"))

    def _has_raft_log(self) -> bool:
        """Tell a manager from a node that awaits its promotion, which cannot query the leader either."""
        swarm_directory = self.environment.certificate.parent.parent
        return any(swarm_directory.glob("raft/wal-*"))

    @cached_property
    def _aws_events(self) -> AwsEvents:
        from quorate.agent.steward.monitoring.aws_events import AwsEvents

        return AwsEvents(self.publisher.aws, self.user_data.table, self.journal)

    @cached_property
    def publisher(self) -> Publisher:
        from quorate.agent.steward.monitoring.publisher import Publisher
        from quorate.swarm.cloud.aws import Aws

        aws = Aws(self.user_data.region, self.environment.metadata)
        return Publisher(self.user_data, aws, MetricsFile(self.environment.run), self.journal)
