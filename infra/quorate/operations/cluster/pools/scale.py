"""Makes a worker pool larger or smaller; no service runs fewer tasks for it.

Larger: the group gets its new size, and the leader's report says when the new nodes take tasks. Smaller:
the steward chooses the nodes and empties them, then exactly these end. Nothing is remembered here: what AWS,
the table and the swarm say is enough to go on with a scaling that was interrupted.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime

from quorate.contract.forecasts import DrainForecast
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.contract.requests import SCALE_IN, ReasonCode, Request
from quorate.errors import Failed, Unknown
from quorate.operations.cluster.follow import (
    TABLE_SECONDS,
    RequestFailed,
    Say,
    find_open,
)
from quorate.operations.cluster.pools.group import PoolGroup
from quorate.operations.cluster.pools.termination import ask_gate, empty_and_end
from quorate.operations.cluster.request_table import RequestTable
from quorate.swarm.state.pool_size import PoolSize

LOOK_SECONDS = 1.0  # between two questions to Auto Scaling, which slows down whoever asks more often
MOST_FAILED = 3
"""Newcomers that end by themselves before a pool stops growing: each costs money, and its image is broken."""


@dataclass(frozen=True)
class Scaling:
    """A scaling that was carried out: from which size to which, and the instances that came or went."""

    pool: str
    size_before: int
    size: int
    came: tuple[str, ...] = ()
    went: tuple[str, ...] = ()


class NotReady(Failed):
    """New nodes have not come, or have not stayed."""


class Resized(Failed):
    """Another operator has changed the pool's size, which therefore must not be restored."""


def require_size(pool: PoolGroup, size: int) -> PoolSize:
    """Returns the pool's present size; Failed where its group does not let it become the new one."""
    found = pool.size()
    if not found.smallest <= size <= found.largest:
        key, bound = ("max", found.largest) if size > found.largest else ("min", found.smallest)
        raise Failed(
            f"pool {pool.pool} cannot have {size} nodes: its {key} is {bound}. Change the pool's `{key}` in "
            "the stack's configuration, run `pulumi up`, and try again"
        )
    return found


def scale_pool(table: RequestTable, pool: PoolGroup, size: int, request: Request, say: Say) -> Scaling:
    """Gives the pool this size, whatever it was to have before; a roll that was interrupted is forgotten."""
    found = require_size(pool, size)
    plan = _plan_scale_in(table, pool, size, request)
    if (roll := table.roll()) and roll.nodes == (pool.pool,):
        table.end_roll(roll)
    if size < max(found.desired, len(found.staying)):
        return scale_in(table, pool, size, request, say, plan=plan)
    done = scale_out(table, pool, size, request, say)
    # All of them: the newcomers of a command that was interrupted take tasks already.
    await_targets(table, pool, done.came or found.staying, request.seconds, say)
    return done


def await_targets(
    table: RequestTable, pool: PoolGroup, instances: Iterable[str], seconds: float, say: Say
) -> None:
    """Returns once load balancers count these instances healthy; NotReady after so many seconds.

    The leader's report says for which of them that is worth waiting: without listeners for none.
    """
    asked, end = frozenset(instances), time.monotonic() + seconds
    shown: dict[str, str] = {}
    while waiting := {one: why for one, why in _recent_report(table, pool).awaited.items() if one in asked}:
        for instance, reason in waiting.items():
            if shown.get(instance) != reason:
                say(instance, f"is not a healthy target yet: {reason}")
        shown |= waiting
        if time.monotonic() > end:
            reasons = "; ".join(f"{instance}: {reason}" for instance, reason in waiting.items())
            raise NotReady(
                f"nodes of pool {pool.pool} are schedulable but are not healthy targets after {seconds:.0f} "
                f"s ({reasons}). Run `quorate cluster ingress` for details"
            )
        time.sleep(LOOK_SECONDS)
    if shown and (gone := sorted(shown.keys() - pool.size().staying)):
        raise NotReady(f"{', '.join(gone)} terminated before passing the load balancer's health checks")


def scale_out(
    table: RequestTable,
    pool: PoolGroup,
    size: int,
    request: Request,
    say: Say,
    *,
    before_asking: frozenset[str] = frozenset(),
) -> Scaling:
    """Has the group launch nodes, and returns once all of them take tasks.

    `before_asking`: the instances that were there before the group was asked for this size, if it was.
    After `request.seconds`, or once MOST_FAILED have ended by themselves, the newcomers that do not are
    ended, and none are wanted in their place: NotReady.
    """
    if other := find_open(table):
        raise Failed(
            f"{other.subject} is in progress (started at {other.at}). Wait for it with "
            "`quorate cluster follow`"
        )
    began, end = datetime.now(UTC), time.monotonic() + request.seconds
    before = pool.size()
    old = before_asking or frozenset(reported_nodes(table, pool)) & before.staying
    if before.desired != size:
        pool.set_desired(size)
        say(pool.pool, f"scaling from {before.desired} to {size} nodes")
    shown: set[str] = set()
    seen: set[str] = set()
    ended: dict[str, str] = {}
    failure = ""
    while True:
        found, states = pool.size(), reported_nodes(table, pool)
        if found.desired != size:
            raise Resized(f"another client has resized pool {pool.pool} to {found.desired} nodes")
        new = found.staying - old
        arrived = {one for one in new if states.get(one)}
        for instance in sorted(arrived - shown):
            say(instance, "is schedulable")
        shown |= arrived
        seen |= new
        for instance in sorted(seen - new - shown - ended.keys()):
            ended[instance] = _reason_given(table, instance)
            say(instance, f"was terminated: it {ended[instance]}")
        if len(found.staying) == size and arrived == new:
            return Scaling(pool.pool, before.desired, size, came=tuple(sorted(new)))
        if len(found.staying) < size and (reason := pool.launch_failure(began)) not in {"", failure}:
            failure = reason
            say(pool.pool, f"a launch failed: {reason}")
        if time.monotonic() > end or len(ended) >= MOST_FAILED:
            break
        _wait_for_news(table, pool, states)
    late = sorted(new - arrived)
    ended |= {one: _reason_given(table, one) for one in late}
    reasons = [f"{instance} {reason}" for instance, reason in ended.items()]
    # An instance that was launched just now and never joined has no data. Any other one may have some.
    for instance in sorted({*shown, *states, *before.staying, *found.protected}.intersection(late)):
        if refused := ask_gate(table, pool, request, [instance]).refused:
            late.remove(instance)
            reasons.append(refused)
    left = _take_back(pool, late)
    if failure:
        reasons.append(f"AWS reported: {failure}")
    spent = request.seconds - max(0.0, end - time.monotonic())
    raise NotReady(f"pool {pool.pool} has {left} of {size} nodes after {spent:.0f} s: {'; '.join(reasons)}")


def _wait_for_news(table: RequestTable, pool: PoolGroup, states: Mapping[str, bool]) -> None:
    """Returns once the leader reports other states of the pool's nodes; after LOOK_SECONDS at the latest."""
    end = time.monotonic() + LOOK_SECONDS
    while time.monotonic() < end and reported_nodes(table, pool) == states:
        time.sleep(TABLE_SECONDS)


def _reason_given(table: RequestTable, instance: str) -> str:
    """Returns what an instance reported that does not take tasks, and what its engine's disk was short of."""
    try:
        report = table.node_report(instance)
    except Unknown as error:
        # Whoever has taken over a node can write anything there.
        return f"did not become schedulable, and its report is unavailable: {error}"
    if report is None:
        return "did not become schedulable and reported no reason: check its console output"
    free = {"disk": report.free_disk, "inodes": report.free_inodes}
    short = [f"free {what}: {left}%" for what, left in free.items() if left < 10]
    return f"did not become schedulable and reported: {'; '.join([report.failure, *short])}"


def _take_back(pool: PoolGroup, late: list[str]) -> int:
    """Ends these newcomers, wants none of those that were never launched, and returns the size that is left.

    With a smaller desired capacity alone AWS would choose whom it ends: an old node with tasks on it.
    """
    for instance in late:
        pool.end(instance)
    found = pool.size()
    if len(found.staying) < found.desired:
        pool.set_desired(found.launched)
    return len(found.staying)


def foresee_scale_in(
    table: RequestTable, pool: PoolGroup, found: PoolSize, size: int, request: Request
) -> DrainForecast:
    """Asks the steward which nodes would end, and what would become of their services.

    `request` carries what the operator allows. Raises Failed where the group itself would not let them go.
    """
    count = len(found.staying) - size
    free = found.unprotected
    if len(free) < count:
        raise RequestFailed(
            f"pool {pool.pool}: only {len(free)} of the required {count} nodes can be terminated; the "
            "others are protected from scale-in. See `aws autoscaling set-instance-protection`",
            ReasonCode.PROTECTED,
        )
    return foresee_end(table, pool, free, count, request)


def foresee_end(
    table: RequestTable, pool: PoolGroup, instances: Iterable[str], count: int, request: Request
) -> DrainForecast:
    """Asks the steward which `count` of the instances may end, and what would become of their services."""
    return ask_gate(table, pool, request, sorted(instances), kind=SCALE_IN, count=count)


def _plan_scale_in(table: RequestTable, pool: PoolGroup, size: int, request: Request) -> DrainForecast | None:
    """Return the steward's choice, or None if no instance has to go. Raises Failed if it refuses."""
    found = pool.size()
    if len(found.staying) <= size:
        return None
    plan = foresee_scale_in(table, pool, found, size, request)
    chosen_nodes(pool, plan)
    return plan


def scale_in(
    table: RequestTable,
    pool: PoolGroup,
    size: int,
    request: Request,
    say: Say,
    *,
    plan: DrainForecast | None = None,
) -> Scaling:
    """Drain and terminate the nodes that the steward chooses, or has chosen in `plan`."""
    plan = plan or _plan_scale_in(table, pool, size, request)
    before = pool.size()
    if len(before.staying) < before.desired:
        # These were never launched: nobody has to go for them.
        pool.set_desired(max(size, len(before.staying)))
    if len(before.staying) - size > (len(plan.chosen) if plan else 0):
        # Auto Scaling has launched a missing instance since the plan was made.
        plan = _plan_scale_in(table, pool, size, request)
    if plan is None:
        return Scaling(pool.pool, before.desired, size)
    say(pool.pool, f"scaling from {len(before.staying)} to {size} nodes")
    for note in plan.notes:
        say(pool.pool, note)
    empty_and_end(table, pool, plan.chosen, request, say, plan=plan, just_checked=True)
    return Scaling(pool.pool, before.desired, size, went=tuple(plan.chosen))


def chosen_nodes(pool: PoolGroup, foreseen: DrainForecast) -> Mapping[str, str]:
    """Returns the instances that the steward has chosen, each with its node's id, empty where none is up.

    Raises Failed where it refuses.
    """
    if foreseen.refused:
        raise RequestFailed(f"pool {pool.pool} cannot be scaled in: {foreseen.refused}", foreseen.code)
    return foreseen.chosen


def reported_nodes(table: RequestTable, pool: PoolGroup) -> Mapping[str, bool]:
    """Returns by instance whether its node takes tasks; Unknown where the leader has not said so lately."""
    return next((one.nodes for one in _recent_report(table, pool).pools if one.name == pool.pool), {})


def _recent_report(table: RequestTable, pool: PoolGroup) -> Report:
    """Returns the leader's report; Unknown where it is old.

    Whoever ends instances because nothing is known of them would end all of them without a leader.
    """
    report = table.report()
    if report is None or report.age(time.time()) > OLD_SECONDS:
        raise Unknown(
            f"no leader has reported within {OLD_SECONDS:.0f} s, so the state of pool {pool.pool} is "
            "unknown. Check `quorate cluster status`"
        )
    return report
