"""Count the task moves needed to rebalance a service.

Scaling up by one and back down moves one task: Swarm schedules the new task normally, and then removes one
from the node with the most (SwarmKit's orchestrator/replicated/services.go).
"""

from __future__ import annotations

from collections import Counter

from quorate.placement.inputs import Occupancy, Service
from quorate.placement.scheduler import Room, loads_of

Evenness = tuple[int, int]
"""The sums of squared task counts per zone and per node. Lower is more balanced."""


class Rebalancer:
    """Simulates rebalancing services one at a time on a shared set of nodes.

    If several nodes have the most tasks, Swarm removes the task in the highest slot. That is the new one,
    unless a lower slot was free. `new_task_loses_ties` assumes so; the default assumes the best case.
    """

    def __init__(self, now: Occupancy, *, new_task_loses_ties: bool = False) -> None:
        self._new_task_loses_ties = new_task_loses_ties
        self._room = Room(tuple(loads_of(now, frozenset()).values()))
        self._services = {service.id: service for service in now.services}

    def moves(self, service_id: str) -> int:
        """Return the number of moves that improve the service's balance."""
        service = self._services[service_id]
        moved = 0
        for _ in range(service.replicas or 0):
            if not self._move(service):
                break
            moved += 1
        return moved

    def _move(self, service: Service) -> bool:
        """Move one task if that improves the balance, and return whether it did."""
        before = self._evenness(service)
        had = {load.node.id: load.of_service[service.id] for load in self._room.loads}
        if not self._room.place(service, 1):
            return False
        new = next(load for load in self._room.loads if load.of_service[service.id] > had[load.node.id])
        zones = self._by_zone(service)
        old = max(
            self._room.loads,
            key=lambda load: (load.of_service[service.id], zones[load.node.zone], load is not new),
        )
        if self._new_task_loses_ties and new.of_service[service.id] == old.of_service[service.id]:
            old = new
        old.give_back(service)
        if self._evenness(service) < before:
            return True
        new.give_back(service)
        old.take(service)
        return False

    def _by_zone(self, service: Service) -> Counter[str]:
        zones: Counter[str] = Counter()
        for load in self._room.loads:
            zones[load.node.zone] += load.of_service[service.id]
        return zones

    def _evenness(self, service: Service) -> Evenness:
        return (
            sum(count**2 for count in self._by_zone(service).values()),
            sum(load.of_service[service.id] ** 2 for load in self._room.loads),
        )
