"""Wait until a pool's new nodes run the global services that were healthy on the old ones."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from quorate.client.follow_request import RequestFailed, Say
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.termination import RETRY_SECONDS, request_termination_check
from quorate.contract.forecasts import DrainForecast, GlobalHealth
from quorate.contract.requests import ReasonCode, Request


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

    @property
    def _required(self) -> tuple[str, ...]:
        return self.plan.global_health.required if self.plan.global_health else ()

    def _read_health(self, instances: Collection[str]) -> GlobalHealth:
        check = request_termination_check(self.table, self.pool, self.request, instances)
        if check.global_health is None:
            raise RequestFailed(f"cannot check the global services: {check.refused}", check.code)
        return check.global_health
