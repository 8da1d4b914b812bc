"""Grow a pool during a roll until the tasks with durable volumes have another node in their zone.

Auto Scaling launches into the emptiest zone, so a successor need not be in the zone of the node it replaces.
The extra nodes serve as successors in later steps, and the roll removes the rest at its end.
"""

from __future__ import annotations

import secrets
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.client.follow_request import RequestFailed, Say, forecast, now
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.group import PoolGroup
from quorate.contract.forecasts import DrainForecast, ServiceForecast
from quorate.contract.requests import ReasonCode, Request
from quorate.suggestions import suggest
from quorate.swarm.rules.volume_surge import size_to_reach, surge_obstacle
from quorate.swarm.state.services import Leaving


def check_room_for_volumes(
    table: RequestTable, pool: PoolGroup, request: Request, plan: DrainForecast
) -> DrainForecast:
    """Return the roll's plan, with a warning if `max` may be too low for a node that a volume needs.

    It is refused instead if Auto Scaling would first fill an emptier zone.
    """
    if not plan.durable or plan.refused or request.force:
        return plan
    instances = pool.instances()
    nodes = _nodes_by_zone(pool)
    largest = pool.size().largest
    for zone in sorted({instance.zone for instance in instances}):
        leaving = [
            instance.id for instance in instances if instance.zone == zone and instance.id in plan.chosen
        ]
        if zone not in nodes:
            reason = _zone_removed()
        # With several nodes to replace in a zone, the successor of one can take the tasks of the next.
        elif len(leaving) == 1 and largest < size_to_reach(zone, nodes):
            reason = (
                f"may reach its max of {largest} before Auto Scaling chooses that zone. Raise `max` to "
                f"{size_to_reach(zone, nodes)} and run `pulumi up`"
            )
        else:
            continue
        if not (stuck := _stuck_services(table, leaving, request, plan)):
            continue
        if zone not in nodes or min(nodes.values()) < nodes[zone]:
            return replace(plan, refused=_cannot_move(stuck, pool, reason), code=ReasonCode.NO_CAPACITY)
        warning = f"warning: {_names(stuck)} needs a new node in {zone}, and pool {pool.pool} {reason}"
        plan = replace(plan, notes=(*plan.notes, warning))
    return plan


def make_room_for_volumes(
    table: RequestTable,
    pool: PoolGroup,
    leaving: Sequence[str],
    request: Request,
    say: Say,
    *,
    plan: DrainForecast,
    launch: Callable[[int], object],
) -> None:
    """Call `launch` with ever larger sizes until the durable tasks on the `leaving` instances fit elsewhere.

    Raises Failed once another node cannot help, unless the request is forced. No task has stopped by then.
    """
    if not (stuck := _stuck_services(table, leaving, request, plan)):
        return
    size = pool.size().desired
    tasks = sum(entry.tasks for entry in stuck)
    zones = {instance.zone for instance in pool.instances() if instance.id in leaving}
    # More than one new node for each stuck task cannot help.
    useful = {zone: count + tasks for zone, count in _nodes_by_zone(pool).items() if zone in zones}
    while stuck:
        current = pool.size()
        nodes = _nodes_by_zone(pool)
        # The forecast does not say in which of these zones the tasks are.
        reasons = [
            surge_obstacle(
                zone, nodes, size=size, desired=current.desired, largest=current.largest, useful=limit
            )
            for zone, limit in useful.items()
            if zone in nodes
        ]
        no_zone_can_grow = all(reasons)
        if no_zone_can_grow:
            if request.force:
                return
            reason = "; or it ".join(dict.fromkeys(reasons)) or _zone_removed()
            raise RequestFailed(_cannot_move(stuck, pool, reason), ReasonCode.NO_CAPACITY)
        say(pool.pool, f"launching another node, because {_names(stuck)} needs one in its volume's zone")
        launch(current.desired + 1)
        stuck = _stuck_services(table, leaving, request, plan)


def _stuck_services(
    table: RequestTable, leaving: Sequence[str], request: Request, plan: DrainForecast
) -> list[ServiceForecast]:
    """Return the services with durable volumes that no other node could run."""
    nodes = tuple(plan.chosen[instance] for instance in leaving if plan.chosen.get(instance))
    if not plan.durable or not nodes:
        return []
    check = replace(request, id=secrets.token_hex(8), kind="drain", nodes=nodes, at=now())
    services = forecast(table, check).services
    return [entry for entry in services if entry.fate == Leaving.NOWHERE and entry.service in plan.durable]


def _nodes_by_zone(pool: PoolGroup) -> dict[str, int]:
    counts = Counter(instance.zone for instance in pool.instances())
    return {zone: counts[zone] for zone in pool.zones()}


def _names(services: Sequence[ServiceForecast]) -> str:
    return ", ".join(entry.service for entry in services)


def _cannot_move(services: Sequence[ServiceForecast], pool: PoolGroup, reason: str) -> str:
    return (
        f"{_names(services)} cannot move, because no other node in its volume's zone can run it, and pool "
        f"{pool.pool} {reason}. To stop it until a node is there, use --force"
    )


def _zone_removed() -> str:
    return f"no longer launches there. Run {suggest('cluster volume move')} first"
