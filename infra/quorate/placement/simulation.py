"""Simulate adding tasks and removing nodes, and count the unschedulable tasks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass, field

from quorate.placement.filters import NodeLoad
from quorate.placement.inputs import Occupancy, Service
from quorate.placement.scheduler import NodeFacts, Room, loads_of

TaskCounts = Counter[str]
"""Task counts by service ID."""


@dataclass(frozen=True)
class Simulation:
    """A simulated swarm. Each step returns a new instance, so scenarios can share a starting point."""

    services: Mapping[str, Service]
    loads: Mapping[str, NodeLoad]
    _facts: NodeFacts
    _shortfalls: dict[str, TaskCounts] = field(default_factory=dict)

    @classmethod
    def of(cls, now: Occupancy) -> Simulation:
        """Start from the current placement, omitting down nodes, whose tasks Swarm has made pending."""
        down = {node.id for node in now.nodes if not node.ready}
        services = {service.id: service for service in now.services}
        return cls(services, loads_of(now, down), NodeFacts(now.nodes))

    @property
    def zones(self) -> list[str]:
        """The zones with a node that is active or has tasks."""
        return sorted(
            {load.node.zone for load in self.loads.values() if load.tasks or load.node.active} - {""}
        )

    def with_tasks(self, tasks: TaskCounts) -> tuple[Simulation, TaskCounts]:
        """Schedule additional tasks, and return the new state and the unschedulable tasks."""
        return self._placing(tasks, frozenset()) if tasks else (self, Counter())

    def with_nodes(self, loads: Iterable[NodeLoad]) -> Simulation:
        """Return the swarm with additional nodes."""
        new = {load.node.id: load for load in loads}
        if not new:
            return self
        together = {**self.loads, **new}
        return Simulation(self.services, together, NodeFacts(load.node for load in together.values()))

    def without(self, nodes: Set[str]) -> tuple[Simulation, TaskCounts]:
        """Remove nodes by ID, and return the new state and the unschedulable tasks."""
        placed: TaskCounts = Counter()
        for node in nodes & self.loads.keys():
            placed.update(self.loads[node].of_service)
        everywhere = self._counts()
        displaced: TaskCounts = Counter()
        for service_id, count in placed.items():
            replicas = self.services[service_id].replicas
            if replicas is not None:  # global tasks are not rescheduled
                # Skip tasks whose replacement is already running. A job has tasks but no replica count.
                surplus = max(0, everywhere[service_id] - replicas) if replicas else 0
                displaced[service_id] = count - surplus
        return self._placing(+displaced, nodes)

    def shortfall(self, zone: str) -> TaskCounts:
        """Return the tasks that would be unschedulable if the zone failed."""
        if zone not in self._shortfalls:
            lost = {node for node, load in self.loads.items() if load.node.zone == zone}
            self._shortfalls[zone] = self.without(lost)[1]
        return self._shortfalls[zone]

    def _counts(self) -> TaskCounts:
        counts: TaskCounts = Counter()
        for load in self.loads.values():
            for service_id, count in load.of_service.items():
                counts[service_id] += count
        return counts

    def _placing(self, tasks: TaskCounts, gone: Set[str]) -> tuple[Simulation, TaskCounts]:
        loads = {node: load.copy() for node, load in self.loads.items() if node not in gone}
        scheduler = Room(tuple(loads.values()), self._facts)
        left = Counter[str]()
        # Swarm schedules services in no defined order. Use the same order as `without_nodes`.
        for service in sorted(
            (self.services[service_id] for service_id in tasks), key=lambda service: service.name
        ):
            left[service.id] = tasks[service.id] - scheduler.place(service, tasks[service.id])
        return Simulation(self.services, loads, self._facts), +left
