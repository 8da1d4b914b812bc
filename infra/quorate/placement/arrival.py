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
    new = [
        replace(service, id=former[service.name].id) if service.name in former else service
        for service in arriving
    ]
    replaced = removed | {service.name for service in new}
    others = [service for service in now.services if service.name not in replaced]
    staying = {service.id for service in others}
    tasks = [task for task in now.tasks if task.service in staying]
    for service in new:
        if service.name in former and _demands(service) == _demands(former[service.name]):
            tasks += _fewest_a_node(
                [task for task in now.tasks if task.service == service.id], service.replicas
            )
    services = (*others, *new)
    scheduler = Room(tuple(loads_of(Occupancy(now.nodes, services, tuple(tasks)), set()).values()))
    outcomes = [
        _place(scheduler, service)
        for service in sorted(new, key=lambda service: (service.replicas is not None, service.name))
    ]
    placed = (
        Task(service, load.node.id) for load in scheduler.loads for service in load.of_service.elements()
    )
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


def _place(scheduler: Room, service: Service) -> PlacementOutcome:
    here = sum(load.of_service[service.id] for load in scheduler.loads)
    loads = scheduler.loads
    if service.replicas is None:
        wanted = max(1, sum(suits(load.node, service) for load in scheduler.loads))
        here += scheduler.place(replace(service, max_per_node=1), max(0, wanted - here))
        loads = tuple(load for load in scheduler.loads if not load.of_service[service.id])
    else:
        wanted = service.replicas
        here += scheduler.place(service, wanted - here)
    reasons = Counter(reason for load in loads if here < wanted and (reason := refusal(load, service)))
    return PlacementOutcome(service.name, wanted, here, tuple(sorted(reasons.items())))
