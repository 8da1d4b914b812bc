"""Record autoscaling decisions in the journal and in the `report#scaling` table item.

The steward does not depend on the item. A write failure is logged once.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Leadership
from quorate.contract.events import EventKind
from quorate.contract.scaling_reports import (
    MAX_DECISIONS,
    SCALING_SECONDS,
    ScaledPool,
    ScaledService,
    ScalingDecision,
    ScalingReport,
    within_size,
)
from quorate.errors import Failed, Unknown
from quorate.swarm.state.snapshot import Snapshot

DECISION_SECONDS = 1.0  # minimum interval between reports triggered by decisions


@dataclass
class DecisionLog:
    """The leader's recent scaling decisions. `count` is the total for this term."""

    journal: Journal
    wall_clock: Callable[[], float] = time.time
    decisions: deque[ScalingDecision] = field(default_factory=lambda: deque(maxlen=MAX_DECISIONS))
    count: int = 0

    def decided(self, about: str, text: str) -> None:
        """Record a completed change. `about` is the subject, such as `service web` or `pool big`."""
        self.journal.info(f"scale {about}: {text}")
        self.journal.event(EventKind.SCALING, "scale", about, "autoscale", text)
        self.decisions.append(ScalingDecision(round(self.wall_clock(), 1), about, text))
        self.count += 1


@dataclass
class ScalingReporter:
    """Writes the report every SCALING_SECONDS and after a decision, if autoscaling is in use."""

    leadership: Leadership
    log: DecisionLog
    clock: Callable[[], float] = time.monotonic
    _tried_at: float = float("-inf")
    _reported_decisions: int = 0
    _was_empty: bool = True

    def write(
        self,
        snapshot: Snapshot,
        services: Sequence[ScaledService],
        pools: Sequence[ScaledPool],
        notes: Sequence[str],
    ) -> float:
        """Write the report if it is due, and return the seconds until the next one.

        Leadership is verified first, as for every write outside the swarm.
        """
        report = ScalingReport(
            at=round(self.log.wall_clock(), 1),
            leader=snapshot.own_node.hostname_or_id if snapshot.own_node else "",
            services=tuple(services),
            pools=tuple(pools),
            decisions=tuple(self.log.decisions),
            notes=tuple(notes),
            nodes=sum(node.ready and node.availability == "active" for node in snapshot.nodes),
        )
        if report.empty and self._was_empty:
            return float("inf")
        pause = SCALING_SECONDS if self._reported_decisions == self.log.count else DECISION_SECONDS
        due_in = self._tried_at + pause - self.clock()
        if due_in > 0:
            return due_in
        self._tried_at = self.clock()
        self._reported_decisions = self.log.count
        try:
            self.leadership.prove(snapshot.node_id)
            report = within_size(replace(report, epoch=self.leadership.epoch or 0))
            self.leadership.table.write_scaling_report(report)
        except (Unknown, Failed) as error:
            self.log.journal.warning(f"cannot write the scaling report: {error}", once="scaling report")
        else:
            self.log.journal.forget("scaling report")
            self._was_empty = report.empty
        return SCALING_SECONDS
