"""The termination check for a cluster without a leader, based on the last inventories that one stored."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from quorate.client.follow_request import RequestFailed
from quorate.client.request_table import RequestTable
from quorate.contract.items import INVENTORY_ITEM
from quorate.errors import Unknown
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.rules.refusals import list_obstacles
from quorate.swarm.rules.termination import CODES, Assessment, Outcome
from quorate.swarm.state.inventories import NodeInventory


def require_consent(
    table: RequestTable, instances: Iterable[str], delete_volumes: Collection[str] | None
) -> tuple[str, ...]:
    """Return one line for each of these managers whose termination deletes data.

    `delete_volumes` is the operator's consent: None for nothing, empty for everything, or mount names. Raises
    RequestFailed if it does not cover the data. Replicas count as data, because their health is unknown.
    """
    instances = list(instances)
    if not instances:
        return ()
    try:
        stored = table.read_item(INVENTORY_ITEM, decode) or {}
        problem = "no inventory is stored"
    except (Unknown, ValueError) as error:
        stored = {}
        problem = f"the stored inventories cannot be read ({error})"
    plan = table.plan()
    unknown = problem if plan and plan.managers_schedulable else ""
    assessments = [_assess(instance, stored.get(instance), unknown, delete_volumes) for instance in instances]
    if refused := [assessment for assessment in assessments if assessment.refused]:
        remedy = "Snapshot its disk if you need the data, then pass --delete-volumes without names"
        obstacles = (f"{assessment}. {remedy}" for assessment in refused)
        raise RequestFailed(
            list_obstacles("managers cannot be terminated", *obstacles), CODES[refused[0].outcome]
        )
    return tuple(
        f"Terminating {assessment.name} deletes {', '.join(map(str, assessment.data))}"
        for assessment in assessments
        if assessment.data
    )


def _assess(
    instance: str, inventory: NodeInventory | None, unknown: str, delete_volumes: Collection[str] | None
) -> Assessment:
    data = (*inventory.data, *inventory.replicated) if inventory else ()
    if inventory:
        unknown = "its stored inventory is incomplete" if inventory.truncated else ""
    may_delete_all = delete_volumes is not None and len(delete_volumes) == 0
    if not may_delete_all:
        consented = delete_volumes or ()
        if kept := [str(mount) for mount in data if mount.name not in consented]:
            return Assessment(instance, instance, Outcome.DATA, f"holds {', '.join(kept)}")
        if unknown:
            return Assessment(instance, instance, Outcome.UNKNOWN, f"may hold data: {unknown}")
    return Assessment(instance, instance, data=data)
