"""Decide where a stateful service's tasks belong, and how to confine them there. This module performs no I/O.

A task's home is the node that has its local data. A list of homes has the node IDs of slot 1, 2 and so on.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from quorate.contract.inventory import MountKind
from quorate.swarm.state.durable_mounts import durable_mounts
from quorate.swarm.state.pins import ONE_NODE
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, constraint_against, constraints_of
from quorate.swarm.state.volume_marks import MountClass, marked_class
from quorate.swarm.state.volumes import local_mounts, zonal_volumes


def is_stateful(service: SwarmService) -> bool:
    """Return whether the service has data on a node. A durable volume follows its task instead."""
    durable = {mount.source for mount in durable_mounts(service.template)}
    return bool(local_mounts(service.spec) or set(zonal_volumes(service.template)) - durable)


def has_slot_volumes(service: SwarmService) -> bool:
    """Return whether each slot has a durable volume of its own."""
    return any(mount.per_slot for mount in durable_mounts(service.template))


def renumbered_slots(service: SwarmService, tasks: Iterable[ServiceTask]) -> list[int]:
    """Return the slots that would lose their durable volumes, because a restore numbers slots from 1."""
    if not has_slot_volumes(service):
        return []
    return sorted({t.slot for t in tasks if t.service == service.id and t.slot > (service.replicas or 0)})


def needs_its_node(service: SwarmService) -> bool:
    """Return whether a restarted task finds data on its own node that it would miss on another."""
    if not (mounts := local_mounts(service.spec)):
        return is_stateful(service)
    return any(
        mount.kind is not MountKind.ANONYMOUS
        and marked_class(mount, service.spec) is not MountClass.DISPOSABLE
        for mount in mounts
    )


def can_start_empty(service: SwarmService, *, has_other_replica: bool) -> bool:
    """Return whether a task may start without its local data, which is disposable or has another copy."""
    expendable = (
        {MountClass.DISPOSABLE, MountClass.REPLICATED} if has_other_replica else {MountClass.DISPOSABLE}
    )
    return all(
        mount.kind is MountKind.ANONYMOUS or marked_class(mount, service.spec) in expendable
        for mount in local_mounts(service.spec)
    )


def is_pinned(service: SwarmService) -> bool:
    return any(map(ONE_NODE.match, constraints_of(service.spec)))


def choose_nodes(
    service: SwarmService, reported: Mapping[int, str], backed_up: Mapping[int, str]
) -> list[str | None]:
    """Return the node for slot 1, 2 and so on, or None for a slot whose node is lost.

    Both mappings have node IDs by slot. The workers' reports are newer than the backup, but a worker that
    has rebooted has nothing to report.
    """
    older = [
        (slot, node)
        for slot, node in sorted(backed_up.items())
        if slot not in reported and node not in reported.values()
    ]
    slots = range(1, (service.replicas or 0) + 1)
    homes = dict([*sorted(reported.items()), *older][: len(slots)])
    if not _slots_differ(service):
        # Lost slots come last, where they cannot take another task's node.
        return [homes[slot] for slot in sorted(homes)]
    renumbered = iter(node for slot, node in homes.items() if slot not in slots)
    nodes = [homes.get(slot) or next(renumbered, None) for slot in slots]
    while nodes and nodes[-1] is None:
        nodes.pop()
    return nodes


def own_placement(service: SwarmService) -> Raw:
    """Return the service's `Placement`. It is never omitted, because an update must be able to compare it."""
    return service.template.get("Placement") or {}


def confined_placement(
    service: SwarmService, allowed: Collection[str], nodes: Iterable[str], per_node: int
) -> Raw:
    """Return a `Placement` that admits at most `per_node` tasks to each allowed node, and none to others."""
    own = own_placement(service)
    if is_pinned(service):
        return own
    if len(allowed) == 1:
        return {**own, "Constraints": [*constraints_of(service.spec), f"node.id=={min(allowed)}"]}
    # Constraints have no "or".
    others = [constraint_against(node) for node in sorted(nodes) if node not in allowed]
    limit = min(per_node, own.get("MaxReplicas") or per_node)
    return {**own, "Constraints": [*constraints_of(service.spec), *others], "MaxReplicas": limit}


def are_home(service: SwarmService, homes: Sequence[str], tasks: Iterable[ServiceTask]) -> bool:
    """Return whether no task is assigned to a node other than its home."""
    assigned = [task for task in tasks if task.node]
    if _slots_differ(service):
        by_slot = dict(enumerate(homes, start=1))
        return all(by_slot.get(task.slot, task.node) == task.node for task in assigned)
    return not Counter(task.node for task in assigned if task.slot <= len(homes)) - Counter(homes)


def _slots_differ(service: SwarmService) -> bool:
    return ".Task.Slot" in json.dumps(service.template)
