"""Replace the workers of a pool that have an outdated image or launch template.

The first new node is a canary: no old node is removed until it has been healthy for the bake time. An
interrupted roll can resume, because outdated nodes are detected again and the table stores the pool's
original size. A roll that is not resumed in time is abandoned; see `quorate.contract.pool_rolls`.
"""

from __future__ import annotations

import math
import secrets
import time
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from functools import partial

from quorate.client.follow_request import RequestFailed, Say, find_open, follow, require_no_open_request
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.global_services import GlobalServices
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.outdated import outdated
from quorate.cluster.pools.roll_heartbeat import RollHeartbeat, RollLost
from quorate.cluster.pools.roll_record import begin_record, record_to_resume, take_over
from quorate.cluster.pools.scale import (
    POLL_SECONDS,
    NotReady,
    Resized,
    Scaling,
    await_targets,
    reported_nodes,
    scale_in,
    scale_out,
)
from quorate.cluster.pools.termination import (
    await_services,
    cancel_launches,
    drain_and_terminate,
    reactivate,
    request_termination_check,
)
from quorate.cluster.pools.time_window import TimeWindow
from quorate.cluster.pools.volume_room import check_room_for_volumes, make_room_for_volumes
from quorate.contract.forecasts import DrainForecast
from quorate.contract.pool_rolls import is_abandoned
from quorate.contract.requests import ROLL, ReasonCode, Request
from quorate.durations import format_duration
from quorate.errors import Failed
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import list_obstacles


@dataclass(frozen=True)
class Pace:
    """Options for a roll.

    `surge` is the number of nodes to launch at a time; 0 means a quarter of the pool. `bake_seconds` is how
    long the canary must be schedulable. The roll pauses after `most` replacements; 0 means no limit. `resume`
    continues an interrupted roll. Replacements start only within `window`, if set. `only` selects nodes by
    instance ID, hostname or zone; empty means all outdated nodes.
    """

    surge: int = 0
    bake_seconds: float = 60.0
    most: int = 0
    resume: bool = False
    window: TimeWindow | None = None
    only: tuple[str, ...] = ()
    instances: tuple[str, ...] = ()
    """If set, replace exactly these instances, even if they are up to date."""
    outdated_only: bool = False
    """Replace only the outdated ones among `instances`, in the usual order."""


def plan_roll(table: RequestTable, pool: PoolGroup, pace: Pace, request: Request) -> DrainForecast:
    """Forecast every drain and termination of a roll, without changing anything."""
    roll = record_to_resume(table, pool, resume=pace.resume)
    due = _due(table, pool, pace)
    if roll is None and not due:
        return DrainForecast("")
    # Only a roll that has excluded other work can assume that an open request is its own drain.
    excludes_other_work = roll is not None and not is_abandoned(roll, time.time())
    if not excludes_other_work:
        require_no_open_request(table)
    if not due:
        return DrainForecast("")
    current = pool.size()
    original_size = roll.count if roll else current.desired
    spare = 0 if pace.only else max(0, current.largest - original_size)
    if pace.most:
        due = due[: pace.most]
    plan = request_termination_check(table, pool, request, due, kind=ROLL, count=spare)
    return check_room_for_volumes(table, pool, request, plan) if spare else plan


def roll_pool(table: RequestTable, pool: PoolGroup, pace: Pace, request: Request, say: Say) -> Scaling:
    """Replace the outdated nodes, and return which were launched and which were terminated.

    Raises Failed after restoring the pool's size and closing the roll. After an interruption, or an unknown
    response, the roll stays open for `pace.resume`.
    """
    plan = plan_roll(table, pool, pace, request)
    record = record_to_resume(table, pool, resume=pace.resume)
    if record is None:
        _require_allowed(pool, plan)
        renew_warm(pool, request, say)
        size = pool.size().desired
        if not plan.chosen:
            return Scaling(pool.pool, size, size)
        record = _begin(table, pool, size, request, say)
        return _Roll(table, pool, pace, request, say, record, plan).run(resumed=False)
    return _Roll(table, pool, pace, request, say, take_over(table, record), plan).run(resumed=True)


def launch_canary(table: RequestTable, pool: PoolGroup, pace: Pace, request: Request, say: Say) -> None:
    """Begin a roll, and test one extra node without touching an old one. Raises Failed if it is unhealthy.

    Either way, the caller has to remove the node and end the roll.
    """
    plan = request_termination_check(table, pool, request, sorted(pool.size().staying))
    renew_warm(pool, request, say)
    record = _begin(table, pool, pool.size().desired, request, say)
    _Roll(table, pool, pace, request, say, record, plan).launch_canary()


def _begin(table: RequestTable, pool: PoolGroup, size: int, request: Request, report: Say) -> Request:
    record = replace(
        request, id=secrets.token_hex(8), kind=ROLL, nodes=(pool.pool,), count=size, renewed=time.time()
    )
    begin_record(table, record, report)
    return record


@dataclass
class _Roll:
    """A roll in progress. `record` is its table item, whose `count` is the pool's size before the roll."""

    table: RequestTable
    pool: PoolGroup
    pace: Pace
    request: Request
    report: Say
    record: Request
    plan: DrainForecast
    launched: list[str] = field(default_factory=list)
    terminated: list[str] = field(default_factory=list)
    drained_earlier: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self._heartbeat = RollHeartbeat(self.table, self.record)
        self._globals = GlobalServices(self.table, self.pool, self.request, self.report, self.plan)

    def run(self, *, resumed: bool) -> Scaling:
        with self._heartbeat.running():
            return self._run(resumed=resumed)

    def launch_canary(self) -> None:
        with self._heartbeat.running():
            self._launch(self.record.count + 1)

    def _run(self, *, resumed: bool) -> Scaling:
        try:
            if resumed:
                self._resume()
            for note in self.plan.notes:
                self.report(self.pool.pool, note)
            self._replace_nodes()
        except RollLost:
            raise
        except Resized:
            self.table.end_roll(self.record)
            raise
        except Failed as error:
            self.report(self.pool.pool, f"stopping the roll: {error}")
            self._heartbeat.require_held()
            separator = "\n" if "\n" in str(error) else ". "
            pool_state = self._roll_back()
            message = f"{error}{separator}{pool_state}"
            self.table.end_roll(self.record)
            if isinstance(error, NotReady) and not self.request.unattended:
                back = f"quorate image roll-back --cluster {self.pool.cluster}"
                message += f". Publish a fixed image or run `{back}`, then roll again"
            code = error.code if isinstance(error, RequestFailed) else ""
            raise RequestFailed(message, code) from error
        self.table.end_roll(self.record)
        size = self.record.count
        return Scaling(self.pool.pool, size, size, tuple(self.launched), tuple(self.terminated))

    def _resume(self) -> None:
        last = self.table.request()
        if last and self._is_own_drain(last):
            self.drained_earlier = [
                instance for instance, node in self.plan.chosen.items() if node in last.nodes
            ]
        if drain := find_open(self.table):
            self.report(self.pool.pool, f"{drain.subject} is still in progress")
            follow(self.table, drain, lambda event: self.report(event.about, event.text))
        if self._in_place():
            # The successor of the last terminated node may still be missing.
            self._launch(self.record.count)
            self.plan = plan_roll(self.table, self.pool, self.pace, self.request)
        if self.plan.code != ReasonCode.REPLICAS_UNHEALTHY:  # Expected in mid-roll; each step waits for it.
            _require_allowed(self.pool, self.plan)
        renew_warm(self.pool, self.request, self.report)

    def _is_own_drain(self, request: Request) -> bool:
        return request.kind == "drain" and request.by == self.record.by and request.at >= self.record.at

    def _replace_nodes(self) -> None:
        pool = self.pool
        size = self.record.count
        surge = self.pace.surge or max(1, math.ceil(size / 4))
        existing = frozenset[str]()
        while left := self._left():
            _wait_for_window(self.pace, pool, self.report)
            if not self.terminated:
                self._globals.require_on(self._replaced_earlier())
            if self._in_place():
                if not self.terminated:
                    self._launch(size)  # An earlier roll may have left the pool one node short.
                reason = "only these nodes are replaced" if self.pace.only else "the pool is at its max"
                self.report(
                    pool.pool, f"{reason}: each node is terminated before its replacement is launched"
                )
                leaving = left[:1]
                self._terminate(leaving, replaced=True)
                if new := self._launch(size):
                    await_services(self.table, pool, new, self.request, self.report, plan=self.plan)
            else:
                # A resumed roll may find more spare nodes than this. It begins with a canary too.
                current = pool.size()
                max_batch = surge if self.terminated else 1
                limit = min(max_batch, len(left), current.largest - size)
                step = _batch_size(len(left), limit, spare=current.desired - size)
                self._launch(max(current.desired, size + step), existing)
                # Choose only now, because the new nodes decide which zone is the fullest.
                leaving = self._left()[:step]
                self._make_room(leaving)
                self._heartbeat.require_held()
                next_step = 0 if _empties_zone(pool, leaving) else min(surge, len(left) - step)
                existing = _start_next(pool, size + step + next_step)
                self._terminate(leaving)
            self.terminated += leaving
        remaining = 0 if self.pace.instances else len(outdated(pool, self.pace.only))
        if remaining:
            self.report(
                pool.pool,
                f"{counted(remaining, 'node')} still to be replaced: run the command again to continue",
            )
        self._heartbeat.require_held()
        if pool.size().desired > size:
            # AWS has terminated an old node, or an interrupted roll or a volume has needed more. The extra
            # nodes may span zones that the pool did not cover before.
            request = replace(self.request, accept_exposure=True)
            held = self._heartbeat.require_held
            self.terminated += scale_in(self.table, pool, size, request, self.report, require_held=held).went

    def _make_room(self, leaving: list[str]) -> None:
        launch = partial(self._launch, bake=False)
        make_room_for_volumes(
            self.table, self.pool, leaving, self.request, self.report, plan=self.plan, launch=launch
        )

    def _left(self) -> list[str]:
        """Return the instances still to replace. One that the plan did not cover waits for the next roll."""
        due = _due(self.table, self.pool, self.pace)
        return [
            instance for instance in due if instance in self.plan.chosen and instance not in self.terminated
        ]

    def _replaced_earlier(self) -> list[str]:
        """Return the schedulable nodes that are up to date. An earlier roll may have failed on one."""
        if self.pace.instances:
            return []
        old = {instance.id for instance in outdated(self.pool)}
        active = reported_nodes(self.table, self.pool)
        return [
            instance.id
            for instance in self.pool.instances()
            if instance.id not in old and active.get(instance.id)
        ]

    def _in_place(self) -> bool:
        # Auto Scaling launches into the zone that lost a node, so a selected zone keeps its size.
        return bool(self.pace.only) or self.record.count >= self.pool.size().largest

    def _launch(self, size: int, existing: frozenset[str] = frozenset(), *, bake: bool = True) -> list[str]:
        """Bring the pool to this size, and return its new instances once they are healthy."""
        self._heartbeat.require_held()
        table = self.table
        pool = self.pool
        seconds = self.request.seconds
        scaling = scale_out(table, pool, size, self.request, self.report, before_asking=existing)
        oldest_first = pool.instances()
        spare = [instance.id for instance in oldest_first[self.record.count :]]
        # An outdated node that joined just before the roll must be replaced too.
        new = sorted({*scaling.came, *spare} - {*self.plan.chosen, *self.launched})
        self.launched += new
        await_targets(table, pool, new, seconds, self.report)
        self._globals.require_on(new)
        is_canary = bake and new and not self.terminated
        bake_seconds = self.pace.bake_seconds if is_canary else 0.0
        if bake_seconds:
            self.report(", ".join(new), f"watching the canary for {format_duration(bake_seconds)}")
        _require_steady(table, pool, self.launched, bake_seconds)
        if bake_seconds:
            self._globals.require_on(new)
        # A canary may fail its checks only once it gets connections.
        await_targets(table, pool, self.launched, seconds, self.report)
        return new

    def _terminate(self, instances: list[str], *, replaced: bool = False) -> None:
        leaving = dict.fromkeys(instances, "")  # Only the keys are used.
        drain_and_terminate(
            self.table,
            self.pool,
            leaving,
            self.request,
            self.report,
            plan=self.plan,
            replaced=replaced,
            require_held=self._heartbeat.require_held,
        )

    def _roll_back(self) -> str:
        """Remove spare nodes or launch missing ones, and describe the state of the pool."""
        table = self.table
        pool = self.pool
        size = self.record.count
        current = pool.size()
        states = reported_nodes(table, pool)
        gone = ", ".join(instance for instance in self.plan.chosen if instance not in current.staying)
        old = f"Already terminated: {gone}" if gone else f"The old nodes of pool {pool.pool} were kept"
        record = table.roll()
        if record is None or record.id != self.record.id:
            return f"{old}, and {suggest('cluster scale')} has since changed the pool's size"
        reactivate(table, self.request, current.staying.intersection(self.drained_earlier), self.report)
        current = pool.size()
        launched = max(size, len(current.staying))
        if current.desired < launched:
            pool.set_desired(launched)
        try:
            cancel_launches(table, pool, self.request, floor=size)
            # Prefer to keep old nodes, then schedulable new nodes, oldest first.
            ids = [instance.id for instance in pool.instances()]
            ids.sort(key=lambda instance: (instance not in self.plan.chosen, not states.get(instance)))
            spare = dict.fromkeys(ids[size:], "")
            drain_and_terminate(
                table, pool, spare, self.request, self.report, require_held=self._heartbeat.require_held
            )
        except Failed as error:
            return (
                f"{old}. The spare nodes could not be removed ({error}): run "
                f"{suggest('cluster scale', f'{pool.pool}={size}')}"
            )
        return f"{old}, and the pool's desired size is {size} again"


def _due(table: RequestTable, pool: PoolGroup, pace: Pace) -> list[str]:
    """Return the outdated instances in order. A node that was drained before an interruption goes first."""
    if pace.instances and not pace.outdated_only:
        return sorted(pool.size().staying.intersection(pace.instances))
    due = [instance.id for instance in outdated(pool, pace.only)]
    if pace.instances:
        due = [instance for instance in due if instance in pace.instances]
    active = reported_nodes(table, pool) if due else {}
    drained = [instance for instance in due if instance in active and not active[instance]]
    return drained + [instance for instance in due if instance not in drained]


def _require_allowed(pool: PoolGroup, plan: DrainForecast) -> None:
    if plan.refused:
        raise RequestFailed(list_obstacles(f"pool {pool.pool} cannot be rolled", plan.refused), plan.code)


def renew_warm(pool: PoolGroup, request: Request, report: Say) -> None:
    """Replace outdated warm pool instances, so that none of them becomes the canary."""
    wanted = pool.next_launch()
    requested = set[str]()
    for _ in polls(POLL_SECONDS, request.seconds):
        due = [warm.id for warm in pool.warm_instances() if warm.launch != wanted]
        if not due:
            return
        for instance in due:
            if instance not in requested:
                pool.replace_warm(instance)
                report(instance, "replacing this warm pool instance, which has an outdated image or template")
        requested |= set(due)
    raise Failed(f"AWS has not replaced the outdated warm pool instances {', '.join(due)}")


def _batch_size(left: int, limit: int, *, spare: int) -> int:
    """Return how many of the `left` nodes to replace next, at most `limit`.

    Near the pool's max, fewer spare nodes than that have been launched ahead. Using only those saves waiting
    for a launch, unless it would add a batch.
    """
    if not 0 < spare < limit:
        return limit
    batches = math.ceil(left / limit)
    batches_with_spare_first = 1 + math.ceil((left - spare) / limit)
    return spare if batches_with_spare_first <= batches else limit


def _empties_zone(pool: PoolGroup, leaving: Sequence[str]) -> bool:
    """Return whether these are a zone's last nodes, beside which no node may start while they drain.

    In a zone without a healthy target, a load balancer uses every target, also one that has no proxy yet.
    """
    instances = pool.instances()
    kept_zones = {instance.zone for instance in instances if instance.id not in leaving}
    return any(instance.zone not in kept_zones for instance in instances)


def _start_next(pool: PoolGroup, size: int) -> frozenset[str]:
    """Launch the next batch while old nodes drain. Return the instances that existed before."""
    current = pool.size()
    wanted = min(size, current.largest)
    if wanted <= current.desired:
        return frozenset()
    pool.set_desired(wanted)
    return current.staying


def _wait_for_window(pace: Pace, pool: PoolGroup, report: Say) -> None:
    """Wait until the maintenance window is open. The wait can be interrupted."""
    if not pace.window:
        return
    while True:
        now = datetime.now(UTC)
        opening = pace.window.next_opening(now)
        if opening <= now:
            return
        report(pool.pool, f"waiting for the maintenance window at {opening:%a %Y-%m-%d %H:%M} UTC")
        time.sleep((opening - now).total_seconds())


def _require_steady(table: RequestTable, pool: PoolGroup, launched: Sequence[str], seconds: float) -> None:
    """Wait for the bake time. Raises NotReady as soon as a new node becomes unschedulable."""
    for _ in polls(POLL_SECONDS, seconds):
        staying = pool.size().staying
        states = reported_nodes(table, pool)
        if lost := [instance for instance in launched if instance not in staying or not states.get(instance)]:
            raise NotReady(f"{', '.join(lost)} became unschedulable shortly after joining")
