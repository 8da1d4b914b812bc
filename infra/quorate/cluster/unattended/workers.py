"""Test a worker image on a canary, and roll the nodes of a pool that can be replaced."""

from __future__ import annotations

import time
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from quorate.client.follow_request import RequestFailed, Say
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.global_services import GlobalServiceFailed
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.hold import holding
from quorate.cluster.pools.outdated import outdated
from quorate.cluster.pools.roll import Pace, launch_canary, plan_roll, renew_warm, roll_pool
from quorate.cluster.pools.roll_heartbeat import HEARTBEAT_SECONDS, RollHeartbeat
from quorate.cluster.pools.roll_record import record_to_resume, take_over
from quorate.cluster.pools.scale import NotReady, Resized, reported_nodes, scale_in, scale_out
from quorate.cluster.pools.termination import RETRY_SECONDS, cancel_launches, drain_and_terminate
from quorate.cluster.unattended.outcome import NewNodeFailed, Skipped, find_obstacle
from quorate.contract.pool_rolls import describe_blocking, is_abandoned
from quorate.contract.requests import ReasonCode, Request
from quorate.errors import Failed

_SILENT_SECONDS = 2.5 * HEARTBEAT_SECONDS
"""An unattended run that misses two heartbeats has been killed."""
_REFUSALS = frozenset(
    {
        ReasonCode.DATA_UNKNOWN,
        ReasonCode.HOLDS_DATA,
        ReasonCode.NEEDS_INTERRUPT,
        ReasonCode.NO_CAPACITY,
        ReasonCode.PROTECTED,
    }
)


@dataclass(frozen=True)
class Workers:
    """A cluster's pools. `request` has the caller and the timeouts."""

    table: RequestTable
    pools: list[PoolGroup]
    request: Request
    say: Say

    def due(self, pool: PoolGroup, images: Collection[str] = ()) -> list[str]:
        """Return the pool's outdated instances, or only those with these images."""
        return [instance.id for instance in outdated(pool) if not images or instance.launch.image in images]

    def test_canary(self) -> None:
        """Launch, test and remove one extra worker. After NewNodeFailed, call `close_roll` to remove it."""
        pool = next((pool for pool in self.pools if self.due(pool) and not _at_max(pool)), None)
        if pool is None:
            return
        self.say(pool.pool, "launching a canary")
        try:
            with holding(self.table, pool, self.request, None, self.say) as say:
                launch_canary(self.table, pool, self._pace(()), self.request, say)
        except (NotReady, GlobalServiceFailed) as error:
            raise NewNodeFailed(f"the canary failed: {error}", pool.pool) from error
        except Resized:
            if record := self._own_roll():
                self.table.end_roll(record)
            raise
        self.say(pool.pool, "the canary is healthy")
        self.close_roll()

    def obstacles(
        self, pool: PoolGroup, due: Sequence[str], *, drain_waits: bool = True
    ) -> dict[str, Skipped]:
        """Return the instances that cannot be replaced."""

        def check(instances: Sequence[str]) -> Skipped | None:
            plan = plan_roll(self.table, pool, self._pace(instances), self.request)
            return find_obstacle(plan, drain_waits=drain_waits)

        if _at_max(pool):
            reason = f"pool {pool.pool} has no room for a successor. Raise its `max`, and run `pulumi up`"
            return dict.fromkeys(due, Skipped(ReasonCode.NO_CAPACITY, reason))
        if not due or not check(due):
            return {}
        return {instance: obstacle for instance in due if (obstacle := check([instance]))}

    def roll(self, pool: PoolGroup, images: Collection[str], skipped: dict[str, Skipped]) -> None:
        """Replace the due instances, and add those that have to stay to `skipped`."""

        def left() -> list[str]:
            return [instance for instance in self.due(pool, images) if instance not in skipped]

        renew_warm(pool, self.request, self.say)
        for _ in polls(RETRY_SECONDS, self.request.seconds):
            found = self.obstacles(pool, left())
            if not any(obstacle.transient for obstacle in found.values()):
                break
        skipped |= found
        while due := left():
            try:
                with holding(self.table, pool, self.request, None, self.say) as say:
                    roll_pool(self.table, pool, self._pace(due), self.request, say)
            except RequestFailed as error:
                if isinstance(error.__cause__, NotReady | GlobalServiceFailed):
                    raise NewNodeFailed(str(error), pool.pool) from error
                if error.code not in {*_REFUSALS, ReasonCode.TIMED_OUT}:
                    raise
                # A node may have gained data or a long job since it was checked.
                found = self.obstacles(pool, left(), drain_waits=error.code in _REFUSALS)
                if not found and (error.code not in _REFUSALS or not left()):
                    raise
                skipped |= found or dict.fromkeys(left(), Skipped(error.code, str(error)))
            else:
                return

    def interrupted_roll(self) -> Request | None:
        """Return the roll of a command that has ended. Raises Failed if its command may still be running."""
        record = self.table.roll()
        if record is None or is_abandoned(record, time.time()):
            return record
        if not record.unattended:
            raise Failed(describe_blocking(record))
        self.say(record.nodes[0], "verifying that the previous run has ended")
        silence = max(0.0, time.time() - record.renewed)
        for _ in polls(RETRY_SECONDS, max(0.0, _SILENT_SECONDS - silence)):
            if self.table.roll() != record:
                raise Failed(f"another unattended upgrade is running (started by {record.by}). Wait for it")
        return record

    def close_roll(self, interrupted: Request | None = None) -> None:
        """Return the pool of an interrupted roll, or of this run's canary, to its size, and end the roll."""
        if (record := interrupted or self._own_roll()) is None:
            return
        pool = next((pool for pool in self.pools if pool.pool in record.nodes), None)
        if pool and (resumed := record_to_resume(self.table, pool, resume=True)):
            record = take_over(self.table, replace(record, count=resumed.count, unattended=True))
            heartbeat = RollHeartbeat(self.table, record)
            with heartbeat.running(), holding(self.table, pool, self.request, None, self.say):
                self._remove_spares(pool, record.count, heartbeat)
        self.table.end_roll(record)

    def _remove_spares(self, pool: PoolGroup, size: int, heartbeat: RollHeartbeat) -> None:
        table = self.table
        request = replace(self.request, accept_exposure=True)
        held = heartbeat.require_held
        try:
            cancel_launches(table, pool, request, floor=size)
        except RequestFailed:
            # Cancelling the launch could make AWS terminate a node with data, so let it finish.
            scale_out(table, pool, pool.size().desired, request, self.say)
        # Nodes that are drained or have not joined go first, and then the newest.
        active = reported_nodes(table, pool)
        ids = sorted((instance.id for instance in pool.instances()), key=lambda name: not active.get(name))
        try:
            drain_and_terminate(
                table, pool, dict.fromkeys(ids[size:], ""), request, self.say, require_held=held
            )
        except RequestFailed as error:
            if error.code not in _REFUSALS:
                raise
            scale_in(table, pool, size, request, self.say, require_held=held)

    def _own_roll(self) -> Request | None:
        record = self.table.roll()
        return record if record and (record.by, record.at) == (self.request.by, self.request.at) else None

    def _pace(self, instances: Sequence[str]) -> Pace:
        return Pace(bake_seconds=self.request.bake_seconds, instances=tuple(instances), outdated_only=True)


def _at_max(pool: PoolGroup) -> bool:
    size = pool.size()
    return size.desired >= size.largest
