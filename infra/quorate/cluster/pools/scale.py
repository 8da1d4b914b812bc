"""Resize a worker pool without reducing any service's running tasks.

Scale-out sets the desired capacity and waits until the leader reports the new nodes as schedulable. Scale-in
terminates the nodes that the steward has selected and drained. There is no local state: an interrupted
operation resumes from the state of AWS, the table and the swarm.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Set
from dataclasses import dataclass
from datetime import UTC, datetime

from quorate.client.follow_request import TABLE_SECONDS, RequestFailed, Say, require_no_open_request
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.clearance import Clearance, Exemption, resize, terminate
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.ingress_addresses import require_addresses, without_ingress
from quorate.cluster.pools.termination import cancel_launches, drain_and_terminate, request_termination_check
from quorate.contract.forecasts import DrainForecast
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.contract.requests import SCALE_IN, ReasonCode, Request
from quorate.errors import Failed, Unknown
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import list_obstacles
from quorate.swarm.state.pool_size import PoolSize

POLL_SECONDS = 1.0  # poll interval; Auto Scaling throttles more frequent calls
_LOW_FREE_PERCENT = 10
MAX_FAILED = 3
"""Failed launches after which a scale-out stops. Each costs money, and the image is probably broken."""


@dataclass(frozen=True)
class Scaling:
    """A completed resize: the old and new size, and the launched or terminated instances."""

    pool: str
    size_before: int
    size: int
    came: tuple[str, ...] = ()
    went: tuple[str, ...] = ()


class NotReady(Failed):
    """New nodes did not become ready, or did not stay ready."""


class Resized(Failed):
    """Another operator has changed the pool's size, which therefore must not be restored."""


def require_size(pool: PoolGroup, size: int) -> PoolSize:
    """Return the current size. Raises Failed if the new size is outside the group's limits."""
    current = pool.size()
    if not current.smallest <= size <= current.largest:
        is_too_large = size > current.largest
        key = "max" if is_too_large else "min"
        limit = current.largest if is_too_large else current.smallest
        raise Failed(
            f"pool {pool.pool} cannot have {counted(size, 'node')}: its {key} is {limit}. Change the "
            f"pool's `{key}` in the stack's configuration, run `pulumi up`, and try again"
        )
    return current


def scale_pool(table: RequestTable, pool: PoolGroup, size: int, request: Request, say: Say) -> Scaling:
    """Resize the pool, overriding its desired capacity and discarding any interrupted roll."""
    current = require_size(pool, size)
    if size > len(current.staying):
        require_addresses(table.report(), pool.pool, size - len(current.staying))
    plan = _plan_scale_in(table, pool, size, request)
    roll = table.roll()
    if roll and roll.nodes == (pool.pool,):
        table.end_roll(roll)
    if size < max(current.desired, len(current.staying)):
        return scale_in(table, pool, size, request, say, plan=plan)
    scaling = scale_out(table, pool, size, request, say)
    # Check all nodes, because those from an interrupted command are already schedulable.
    await_targets(table, pool, scaling.came or current.staying, request.seconds, say)
    return scaling


def await_targets(
    table: RequestTable, pool: PoolGroup, instances: Iterable[str], seconds: float, say: Say
) -> None:
    """Wait until these instances are healthy targets. Raises NotReady on timeout.

    The leader's report lists the instances to wait for. Without listeners there are none.
    """
    wanted = frozenset(instances)
    shown: dict[str, str] = {}
    for _ in polls(POLL_SECONDS, seconds):
        awaited = _recent_report(table, pool).awaited
        waiting = {instance: reason for instance, reason in awaited.items() if instance in wanted}
        if not waiting:
            break
        for instance, reason in waiting.items():
            if shown.get(instance) != reason:
                say(instance, f"is not a healthy target yet: {reason}")
        shown |= waiting
    else:
        reasons = "; ".join(f"{instance}: {reason}" for instance, reason in waiting.items())
        raise NotReady(
            f"nodes of pool {pool.pool} are schedulable but are not healthy targets after {seconds:.0f} s "
            f"({reasons}). Run {suggest('cluster ingress')} for details"
        )
    if not shown:
        return
    if gone := sorted(shown.keys() - pool.size().staying):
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
    """Launch nodes and wait until all of them are schedulable.

    If the desired capacity was already raised, `before_asking` has the instances from before that. After
    `request.seconds`, MAX_FAILED failed launches or a node without an ingress address, new nodes that are
    not schedulable are terminated without replacement, and NotReady is raised.
    """
    require_no_open_request(table)
    began = datetime.now(UTC)
    before = pool.size()
    old = before_asking or before.staying.intersection(reported_nodes(table, pool))
    if before.desired > size:
        # Auto Scaling must not choose a node to terminate, so only missing launches are withdrawn.
        cancel_launches(table, pool, request, floor=size)
    elif before.desired < size:
        resize(pool, before, size)
        say(pool.pool, f"scaling from {before.desired} to {counted(size, 'node')}")
    shown: set[str] = set()
    seen: set[str] = set()
    failed: dict[str, str] = {}
    failure = ""
    for elapsed in polls(0, request.seconds):  # `_wait_for_change` sets the pace.
        current = pool.size()
        states = reported_nodes(table, pool)
        if current.desired != size:
            raise Resized(
                f"another client has resized pool {pool.pool} to {counted(current.desired, 'node')}"
            )
        new = current.staying - old
        schedulable = {instance for instance in new if states.get(instance)}
        for instance in sorted(schedulable - shown):
            say(instance, "is schedulable")
        shown |= schedulable
        seen |= new
        lost_early = seen - new - shown
        for instance in sorted(lost_early - failed.keys()):
            failed[instance] = _reported_failure(table, instance)
            say(instance, f"was terminated: it {failed[instance]}")
        if len(current.staying) == size and schedulable == new:
            return Scaling(pool.pool, before.desired, size, came=tuple(sorted(new)))
        reason = pool.launch_failure(began) if len(current.staying) < size else ""
        if reason and reason != failure:
            failure = reason
            say(pool.pool, f"a launch failed: {reason}")
        stranded = _stranded(table, pool, new - schedulable, states)
        if stranded or elapsed >= request.seconds or len(failed) >= MAX_FAILED:
            break
        _wait_for_change(table, pool, states)
    late = sorted(new - schedulable)
    failed |= {instance: stranded.get(instance) or _reported_failure(table, instance) for instance in late}
    reasons = [f"{instance} {reason}" for instance, reason in failed.items()]
    if failure:
        reasons.append(f"AWS reported: {failure}")
    # An instance that was launched just now and never joined has no data. Any other one may have some.
    may_hold_data = {*shown, *states, *before.staying, *current.protected}
    reasons += _undo_scale_out(table, pool, request, late, may_hold_data)
    left = len(pool.size().staying)
    spent = min(elapsed, request.seconds)
    raise NotReady(
        f"pool {pool.pool} has {left} of {counted(size, 'node')} after {spent:.0f} s: {'; '.join(reasons)}"
    )


def _stranded(
    table: RequestTable, pool: PoolGroup, waiting: Set[str], states: Mapping[str, bool]
) -> dict[str, str]:
    """Describe the waiting instances that joined without an ingress address. Waiting would not help."""
    joined = waiting & states.keys()
    warnings = without_ingress(_recent_report(table, pool)) if joined else {}
    return {instance: f"is not schedulable: {warnings[instance]}" for instance in joined & warnings.keys()}


def _wait_for_change(table: RequestTable, pool: PoolGroup, states: Mapping[str, bool]) -> None:
    """Wait up to POLL_SECONDS for the leader to report a change in the pool's nodes."""
    for _ in polls(TABLE_SECONDS, POLL_SECONDS):
        if reported_nodes(table, pool) != states:
            return


def _reported_failure(table: RequestTable, instance: str) -> str:
    """Return the failure that an unschedulable instance reported, including any disk shortage."""
    try:
        report = table.node_report(instance)
    except Unknown as error:
        # A compromised node can write arbitrary content to its report.
        return f"did not become schedulable, and its report is unavailable: {error}"
    if report is None:
        return "did not become schedulable and reported no reason: check its console output"
    free = {"disk": report.free_disk, "inodes": report.free_inodes}
    short = [f"free {subject}: {left}%" for subject, left in free.items() if left < _LOW_FREE_PERCENT]
    return f"did not become schedulable and reported: {'; '.join([report.failure, *short])}"


def _undo_scale_out(
    table: RequestTable, pool: PoolGroup, request: Request, late: list[str], may_hold_data: set[str]
) -> list[str]:
    """Terminate the late instances and cancel pending launches. Return what the termination check refused.

    Only lowering the desired capacity would let AWS terminate an old node that runs tasks.
    """
    refusals = []
    for instance in late:
        if instance not in may_hold_data:
            terminate(pool, instance, Exemption.NEVER_JOINED)
        elif refused := request_termination_check(table, pool, request, [instance]).refused:
            refusals.append(refused)
        else:
            terminate(pool, instance, Clearance(frozenset({instance})))
    try:
        cancel_launches(table, pool, request)
    except RequestFailed as error:
        refusals.append(str(error))
    return refusals


def forecast_scale_in(
    table: RequestTable, pool: PoolGroup, found: PoolSize, size: int, request: Request
) -> DrainForecast:
    """Forecast which nodes a scale-in would terminate, and the effect on their services.

    `request` carries the operator's consent. Raises Failed if too many instances are protected from scale-in.
    """
    count = len(found.staying) - size
    free = found.unprotected
    if len(free) < count:
        raise RequestFailed(
            f"pool {pool.pool}: only {len(free)} of the required {counted(count, 'node')} can be "
            "terminated; the others are protected from scale-in. See "
            "`aws autoscaling set-instance-protection`",
            ReasonCode.PROTECTED,
        )
    return forecast_termination(table, pool, free, count, request)


def forecast_termination(
    table: RequestTable, pool: PoolGroup, instances: Iterable[str], count: int, request: Request
) -> DrainForecast:
    """Ask the steward to select `count` instances for termination and forecast the effect."""
    return request_termination_check(table, pool, request, sorted(instances), kind=SCALE_IN, count=count)


def _plan_scale_in(table: RequestTable, pool: PoolGroup, size: int, request: Request) -> DrainForecast | None:
    """Return the steward's selection, or None if no termination is needed. Raises Failed on a refusal."""
    current = pool.size()
    if len(current.staying) <= size:
        return None
    plan = forecast_scale_in(table, pool, current, size, request)
    chosen_nodes(pool, plan)  # Raises if the steward refused.
    return plan


def scale_in(
    table: RequestTable,
    pool: PoolGroup,
    size: int,
    request: Request,
    say: Say,
    *,
    plan: DrainForecast | None = None,
    require_held: Callable[[], None] = lambda: None,
) -> Scaling:
    """Drain and terminate the nodes that the steward chooses, or has chosen in `plan`."""
    plan = plan or _plan_scale_in(table, pool, size, request)
    before = pool.size()
    cancel_launches(table, pool, request, floor=size)
    excess = len(pool.size().staying) - size
    planned = len(plan.chosen) if plan else 0
    if excess > planned:
        # Auto Scaling has launched a missing instance since the plan was made.
        plan = _plan_scale_in(table, pool, size, request)
    if plan is None:
        return Scaling(pool.pool, before.desired, size)
    say(pool.pool, f"scaling from {len(before.staying)} to {counted(size, 'node')}")
    for note in plan.notes:
        say(pool.pool, note)
    drain_and_terminate(
        table, pool, plan.chosen, request, say, plan=plan, just_checked=True, require_held=require_held
    )
    return Scaling(pool.pool, before.desired, size, went=tuple(plan.chosen))


def chosen_nodes(pool: PoolGroup, foreseen: DrainForecast) -> Mapping[str, str]:
    """Map the selected instances to their node IDs, which are empty for nodes that are not up.

    Raises Failed if the steward refused the scale-in.
    """
    if foreseen.refused:
        raise RequestFailed(
            list_obstacles(f"pool {pool.pool} cannot be scaled in", foreseen.refused), foreseen.code
        )
    return foreseen.chosen


def reported_nodes(table: RequestTable, pool: PoolGroup) -> Mapping[str, bool]:
    """Return whether each instance is schedulable. Raises Unknown without a recent report."""
    return next((entry.nodes for entry in _recent_report(table, pool).pools if entry.name == pool.pool), {})


def _recent_report(table: RequestTable, pool: PoolGroup) -> Report:
    """Return the leader's report, or raise Unknown if it is stale.

    Without this check, a cluster with no leader would have all of its unreported instances terminated.
    """
    report = table.report()
    if report is None or report.age(time.time()) > OLD_SECONDS:
        raise Unknown(
            f"no leader has reported within {OLD_SECONDS:.0f} s, so the state of pool {pool.pool} is "
            f"unknown. Check {suggest('cluster status')}"
        )
    return report
