"""Grow a pool during a roll until the tasks with durable volumes have another node in their zone.

Auto Scaling launches into the emptiest zone, so a successor need not be in the zone of the node it replaces.
The extra nodes serve as successors in later steps, and the roll removes the rest at its end.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import ReasonCode, Request
from quorate.operations.cluster.follow import RequestFailed, Say, forecast, now
from quorate.operations.cluster.pools.group import PoolGroup
from quorate.operations.cluster.request_table import RequestTable
from quorate.swarm.state.services import Leaving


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

    Raises Failed if that cannot happen, unless the request is forced. No task has stopped by then.
    """
    nodes = tuple(filter(None, map(plan.chosen.get, leaving)))
    while plan.durable and nodes:
        check = replace(request, id=secrets.token_hex(8), kind="drain", nodes=nodes, at=now())
        stuck = ", ".join(
            entry.service
            for entry in forecast(table, check).services
            if entry.fate == Leaving.NOWHERE and entry.service in plan.durable
        )
        if not stuck:
            return
        if reason := _reason_not_to_grow(pool, leaving):
            if request.force:
                return
            raise RequestFailed(
                f"{stuck} cannot move, because no other node in its volume's zone can run it, and "
                f"{reason}. To stop it until a node is there, use --force",
                ReasonCode.NO_CAPACITY,
            )
        say(pool.pool, f"launching another node, because {stuck} needs one in its volume's zone")
        launch(pool.size().desired + 1)


def _reason_not_to_grow(pool: PoolGroup, leaving: Sequence[str]) -> str:
    size, instances = pool.size(), pool.instances()
    old = [instance for instance in instances if instance.id in leaving]
    if all(instance.zone_removed for instance in old):
        return "the pool no longer launches there. Run `quorate cluster volume move` first"
    if size.desired < size.largest:
        return ""
    return (
        f"the pool is at its max of {size.largest}. New nodes fill the emptiest zones first, so raise `max` "
        "to allow one more node in each zone, run `pulumi up`, and roll again"
    )
