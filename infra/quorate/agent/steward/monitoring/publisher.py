"""Writes metrics to CloudWatch and to the file that the sampler serves."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field

from quorate.agent.journal import Journal
from quorate.agent.metrics_file import MetricsFile
from quorate.agent.steward.monitoring.health import LeaderPass, health_metrics
from quorate.agent.steward.monitoring.probes import Probes
from quorate.contract.metrics import Metric, namespace
from quorate.contract.user_data import UserData
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable

READ_SECONDS = 55.0  # interval for the probes and the plan: every second publication of a leader


@dataclass
class Publisher:
    """Publishes for one manager. Its methods raise Unknown if CloudWatch fails."""

    user_data: UserData
    aws: Aws
    file: MetricsFile
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _probed: dict[Metric, float] = field(default_factory=dict)
    _probed_at: float = -math.inf
    _enabled: bool = False
    _plan_at: float = -math.inf

    def __post_init__(self) -> None:
        self._probes = Probes(self.aws, self.user_data.table, self.journal)

    def publish_health(self, latest: LeaderPass) -> None:
        self._enabled = True
        if self.clock() - self._probed_at >= READ_SECONDS:
            # If the read raises, the previous values must not be published again.
            self._probed_at = self.clock()
            self._probed = {}
            self._probed = self._probes.read(latest)
        self._publish(health_metrics(latest) | self._probed)

    def publish_leader_present(self, latest: LeaderPass) -> None:
        """Report only that this manager still leads, because the other values of its last pass are stale."""
        self._publish({Metric.LEADER_PRESENT: int(latest.writable)})

    def publish_no_leader(self) -> None:
        """Report that this manager cannot reach a leader, if the plan enables monitoring."""
        if self.clock() - self._plan_at >= READ_SECONDS:
            with suppress(Unknown):
                plan = CoordinationTable(self.aws, self.user_data.table).read_plan()
                self._enabled = bool(plan and plan.monitoring)
                self._plan_at = self.clock()
        if self._enabled:
            self._publish({Metric.LEADER_PRESENT: 0})

    def _publish(self, values: Mapping[Metric, float]) -> None:
        try:
            self.file.write(self.user_data.cluster, values)
        except OSError as error:
            self.journal.warning(f"cannot write the Prometheus metrics: {error}", once="metrics file")
        by_name = {str(metric): value for metric, value in values.items()}
        self.aws.put_metrics(namespace(self.user_data.cluster), by_name)
