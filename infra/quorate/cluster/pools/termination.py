"""Drain and terminate instances for `scale` and `roll`, asking the termination check before each step."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace

from quorate.client.follow_request import RequestFailed, Say, follow, forecast, now, submit, succeeded
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.clearance import Clearance, resize, terminate
from quorate.cluster.pools.group import PoolGroup
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import PROTOCOL, TERMINATE, ReasonCode, Request
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import list_obstacles

RETRY_SECONDS = 2.0  # between two checks while a service is not healthy


def request_termination_check(
    table: RequestTable,
    pool: PoolGroup,
    request: Request,
    instances: Iterable[str],
    *,
    kind: str = TERMINATE,
    count: int = 0,
) -> DrainForecast:
    """Post a scale-in, roll or terminate check with the consent in `request`, and return the answer."""
    pool.size().require_endable(pool.name)
    check = replace(
        request, id=secrets.token_hex(8), kind=kind, nodes=tuple(instances), count=count, at=now()
    )
    response = forecast(table, check)
    if response.protocol < PROTOCOL:
        # A leader without a current report passes `require_supported_agents`, whatever its version.
        raise RequestFailed(
            "the leader's agent is too old to check nodes for data. See `quorate docs upgrades`",
            ReasonCode.OLD_LEADER,
        )
    return response


def cancel_launches(table: RequestTable, pool: PoolGroup, request: Request, *, floor: int = 0) -> None:
    """Lower the desired capacity to the instances that exist, but not below `floor`.

    If a launch succeeds at the same moment, Auto Scaling terminates an unprotected instance of its own
    choice. Raises Failed unless the termination check allows every one of them.
    """
    size = pool.size()
    if size.desired <= max(floor, size.launched):
        return
    check = None
    if size.unprotected:
        check = request_termination_check(table, pool, request, sorted(size.unprotected))
    if check and check.refused:
        raise RequestFailed(
            list_obstacles(
                f"the desired size of pool {pool.pool} stays at {size.desired}, because cancelling a launch "
                "can make AWS terminate any unprotected node. Protect the following nodes with `aws "
                f"autoscaling set-instance-protection`, then run {suggest('cluster scale')} again",
                check.refused,
            ),
            check.code,
        )
    clearance = Clearance(size.unprotected)
    resize(pool, size, max(floor, pool.size().launched), clearance)


def drain_and_terminate(
    table: RequestTable,
    pool: PoolGroup,
    going: Mapping[str, str],
    request: Request,
    say: Say,
    *,
    replaced: bool = False,
    plan: DrainForecast | None = None,
    just_checked: bool = False,
    require_held: Callable[[], None] = lambda: None,
) -> None:
    """Drain and terminate the instances that are the keys of `going`.

    Instances with replicated data go one at a time. If a step fails, the nodes that it has drained are
    reactivated and Failed is raised.

    `plan` is the forecast from before the operation: services that were healthy then have to be healthy
    before each step. With `just_checked`, it also serves as the check before the first drain. With
    `replaced`, the group launches other instances in their place. `require_held` raises if the caller may no
    longer change the pool.
    """
    left = list(going)
    cleared = plan if just_checked else None
    while left:
        cleared = cleared or _await_clearance(table, pool, left, request, say, plan=plan)
        batch = _next_batch(left, cleared)
        require_held()
        try:
            run_on_nodes(table, request, "drain", (cleared.chosen[instance] for instance in batch), say)
            # A task or a user may have created a volume, or protected an instance, during the drain.
            after_drain = _await_clearance(table, pool, batch, request, say, plan=plan)
            allowed = _next_batch(batch, after_drain)
            clearance = Clearance(frozenset(allowed))
            for instance in allowed:
                if clearance.expired:
                    break  # The next round asks the termination check again.
                require_held()
                terminate(pool, instance, clearance, replaced=replaced)
                left.remove(instance)
                say(instance, "is being terminated")
        except Failed:
            require_held()
            drained = [instance for instance in batch if instance in left and instance in cleared.active]
            reactivate(table, request, drained, say)
            raise
        cleared = None


def _next_batch(instances: list[str], check: DrainForecast) -> list[str]:
    """Return the instances that may go together. At most one of them has replicated data."""
    postponed = check.replicated[1:]
    return [instance for instance in instances if instance not in postponed]


def reactivate(table: RequestTable, request: Request, nodes: Iterable[str], say: Say) -> None:
    """Undrain nodes after a failure. A second failure is only printed, so as not to hide the first."""
    nodes = list(nodes)
    try:
        run_on_nodes(table, request, "undrain", nodes, say)
    except Failed as error:
        say(", ".join(nodes), f"may still be drained ({error}): run {suggest('cluster undrain')}")


def run_on_nodes(table: RequestTable, request: Request, kind: str, nodes: Iterable[str], say: Say) -> None:
    """Run a drain or an undrain to its end, and raise Failed unless it succeeds. Empty names are skipped."""
    if names := tuple(node for node in nodes if node):
        step = replace(request, id=secrets.token_hex(8), kind=kind, nodes=names, at=now())
        active, _ = submit(table, step)
        response = follow(table, active, lambda event: say(event.about, event.text))
        if not succeeded(response):
            raise RequestFailed(list_obstacles(f"{kind} {response.state}", response.reason), response.code)


def await_services(
    table: RequestTable,
    pool: PoolGroup,
    instances: Iterable[str],
    request: Request,
    say: Say,
    *,
    plan: DrainForecast,
) -> None:
    """Wait until the services that were healthy in `plan` have started on these new instances."""
    _await_clearance(table, pool, list(instances), request, say, plan=plan, terminating=False)


def _await_clearance(
    table: RequestTable,
    pool: PoolGroup,
    instances: list[str],
    request: Request,
    report: Say,
    *,
    plan: DrainForecast | None,
    terminating: bool = True,
) -> DrainForecast:
    """Repeat the terminate check until services are healthy; raise Failed on a refusal or a timeout."""
    shown = ""
    for _ in polls(RETRY_SECONDS, request.seconds):
        check = request_termination_check(table, pool, request, instances)
        waits = [task for name, task in check.starting.items() if plan and name not in plan.starting]
        if terminating and check.code == ReasonCode.REPLICAS_UNHEALTHY:
            waits.append(check.refused)
        elif terminating and check.refused:
            raise RequestFailed(list_obstacles("the termination was refused", check.refused), check.code)
        if not waits:
            return check
        reason = "; ".join(waits)
        if reason != shown:
            report(pool.pool, f"waiting: {reason}")
        shown = reason
    raise RequestFailed(f"timed out after {request.seconds:.0f} s: {shown}", ReasonCode.TIMED_OUT)
