"""Has services and pools follow the load, beside the leader's passes: first replicas, then nodes.

The leader calls `step` after each pass and whenever it wakes between two. So no part may wait for long, and
none asks anything of AWS in a cluster that does not use it.
"""

from __future__ import annotations

from dataclasses import dataclass

from quorate.agent.steward.autoscale.pool_scaler import PoolScaler
from quorate.agent.steward.autoscale.scaling_report import ScalingReporter
from quorate.agent.steward.autoscale.service_scaler import ServiceScaler
from quorate.swarm.state.snapshot import Snapshot


@dataclass
class Autoscaler:
    """One leader's autoscaling; a new leader begins with a new one, which remembers nothing.

    `next_step`: in how many seconds after the last step something is due.
    """

    services: ServiceScaler
    pools: PoolScaler
    reporter: ScalingReporter
    next_step: float = float("inf")

    def step(self, snapshot: Snapshot) -> bool:
        """Do what is due, by the snapshot of the last pass; return whether a new pass is wanted at once."""
        self.next_step = self.services.step(snapshot.nodes)
        # A call that AWS does not answer would outlast the samples that are about to arrive.
        if not self.services.sampling:
            notes = (*self.pools.notes, *self.services.notes)
            report_in = self.reporter.write(snapshot, self.services.reported, self.pools.reported, notes)
            self.next_step = min(self.next_step, report_in)
        return self.pools.step(snapshot)
