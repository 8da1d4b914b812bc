"""Wait until a pool's new nodes run the global services that were healthy on the old ones."""

from __future__ import annotations

import time
from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property

from quorate.contract.forecasts import DrainForecast, GlobalHealth
from quorate.contract.requests import ReasonCode, Request
from quorate.errors import Failed, Unknown
from quorate.operations.cluster.follow import RequestFailed, Say
from quorate.operations.cluster.pools import older_leader
from quorate.operations.cluster.pools.group import PoolGroup
from quorate.operations.cluster.pools.termination import RETRY_SECONDS, request_termination_check
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.waiting import polls
from quorate.swarm.state.global_health import global_health


class GlobalServiceFailed(RequestFailed):
    """A global service that runs on the old nodes did not become healthy on a new one."""


@dataclass
class GlobalServices:
    """The global services of one roll. `plan` is its forecast, from before any node was replaced."""

    table: RequestTable
    pool: PoolGroup
    request: Request
    say: Say
    plan: DrainForecast

    def require_on(self, instances: Collection[str]) -> None:
        """Wait until they are healthy on these instances. Raises Failed on a failure or timeout."""
        if not self._required or not instances:
            return
        shown = ""
        for _ in polls(RETRY_SECONDS, self.request.seconds):
            health = self._read_health(instances)
            if failed := [health.failed[name] for name in self._required if name in health.failed]:
                reason = f"a global service cannot start on a new node: {'; '.join(failed)}"
                if not self.request.unattended:
                    reason += ". Fix the service, then run the command again"
                raise GlobalServiceFailed(reason, ReasonCode.TASK_FAILED)
            waiting = "; ".join(health.waiting[name] for name in self._required if name in health.waiting)
            if not waiting:
                return
            if waiting != shown:
                self.say(self.pool.pool, f"waiting: {waiting}")
            shown = waiting
        raise GlobalServiceFailed(
            f"timed out after {self.request.seconds:.0f} s: {shown}", ReasonCode.TIMED_OUT
        )

    @cached_property
    def _required(self) -> tuple[str, ...]:
        if self.plan.global_health is not None:
            return self.plan.global_health.required
        try:
            return self._read_from_engine(self.plan.chosen).required
        except (Failed, Unknown) as error:
            self.say(
                self.pool.pool,
                f"warning: global services are not checked on the new nodes: {older_leader.OLDER}, and its "
                f"engine is unreachable ({error})",
            )
            return ()

    def _read_health(self, instances: Collection[str]) -> GlobalHealth:
        # The leader, and so the agent's version, can change during a roll.
        check = request_termination_check(self.table, self.pool, self.request, instances)
        return check.global_health or self._read_from_engine(instances)

    def _read_from_engine(self, instances: Collection[str]) -> GlobalHealth:
        swarm = older_leader.read_swarm(self.table)
        nodes = [node for node in swarm.nodes if node.instance in instances and not node.down]
        return global_health(swarm.workload, nodes, time.time())
