"""Predict the placement of new and updated services, including unschedulable tasks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence, Set
from dataclasses import replace

from quorate.placement.filters import refusal, suits
from quorate.placement.inputs import Occupancy, Service, Task
from quorate.placement.scheduler import PlacementOutcome, Room, loads_of


def with_services(
    now: Occupancy, arriving: Sequence[Service], removed: Set[str] = frozenset()
) -> tuple[Occupancy, tuple[PlacementOutcome, ...]]:
    """Return the swarm after deploying the `arriving` services, and the outcome for each.

    They replace services of the same name, and services named in `removed` are deleted. A service with
    unchanged requirements keeps its placement. Only the final state is modelled, not the temporary capacity
    that a start-first update needs.

    Swarm schedules services in no defined order. Global services are placed first here, because they have no
    choice of node. Each needs one task per eligible node, and at least one in total.
    """
    former = {service.name: service for service in now.services}
    new = [replace(one, id=former[one.name].id) if one.name in former else one for one in arriving]
    replaced = removed | {one.name for one in new}
    others = [one for one in now.services if one.name not in replaced]
    staying = {one.id for one in others}
    tasks = [task for task in now.tasks if task.service in staying]
    for one in new:
        if one.name in former and _demands(one) == _demands(former[one.name]):
            tasks += _fewest_a_node([task for task in now.tasks if task.service == one.id], one.replicas)
    services = (*others, *new)
    room = Room(tuple(loads_of(Occupancy(now.nodes, services, tuple(tasks)), set()).values()))
    outcomes = [
        _place(room, one) for one in sorted(new, key=lambda one: (one.replicas is not None, one.name))
    ]
    placed = (Task(service, load.node.id) for load in room.loads for service in load.of_service.elements())
    return Occupancy(now.nodes, services, tuple(placed)), tuple(outcomes)


def _demands(service: Service) -> Service:
    """Clear the replica count and the platforms, which only the registry knows before a deploy."""
    return replace(service, replicas=0, platforms=())


def _fewest_a_node(tasks: list[Task], count: int | None) -> list[Task]:
    """Return the tasks left after scaling to `count`. Swarm removes tasks from the fullest nodes first."""
    seen: Counter[str] = Counter()
    ranked = []
    for task in tasks:
        seen[task.node] += 1
        ranked.append((seen[task.node], task.node, task))
    return [task for *_, task in sorted(ranked, key=lambda rank: rank[:2])][:count]


def _place(room: Room, service: Service) -> PlacementOutcome:
    here = sum(load.of_service[service.id] for load in room.loads)
    asked = room.loads
    if service.replicas is None:
        wanted = max(1, sum(suits(load.node, service) for load in room.loads))
        here += room.place(replace(service, max_per_node=1), max(0, wanted - here))
        asked = tuple(load for load in room.loads if not load.of_service[service.id])
    else:
        wanted = service.replicas
        here += room.place(service, wanted - here)
    reasons = Counter(reason for load in asked if here < wanted and (reason := refusal(load, service)))
    return PlacementOutcome(service.name, wanted, here, tuple(sorted(reasons.items())))
