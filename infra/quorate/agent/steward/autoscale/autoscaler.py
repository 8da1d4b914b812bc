"""Run service and pool autoscaling between reconciliation passes.

The leader calls `step` after each pass and on every wake-up, so no step may block for long. A cluster that
does not use autoscaling makes no additional AWS calls.
"""

from __future__ import annotations

from dataclasses import dataclass

from quorate.agent.steward.autoscale.pool_scaler import PoolScaler
from quorate.agent.steward.autoscale.scaling_report import ScalingReporter
from quorate.agent.steward.autoscale.service_scaler import ServiceScaler
from quorate.swarm.state.snapshot import Snapshot


@dataclass
class Autoscaler:
    """Autoscaling state for one leadership term. A new leader starts with no history.

    `next_step` is the delay in seconds until the next step is due.
    """

    services: ServiceScaler
    pools: PoolScaler
    reporter: ScalingReporter
    next_step: float = float("inf")

    def step(self, snapshot: Snapshot) -> bool:
        """Run any due work on the latest snapshot, and return whether a new pass is needed immediately."""
        self.next_step = self.services.step(snapshot.nodes)
        # If an AWS call hung here, the samples being collected would expire.
        if not self.services.sampling:
            notes = (*self.pools.notes, *self.services.notes)
            report_in = self.reporter.write(snapshot, self.services.reported, self.pools.reported, notes)
            self.next_step = min(self.next_step, report_in)
        return self.pools.step(snapshot)
