"""Start one stateful service's tasks on their homes.

Swarm cannot assign a task to a given node. So the service is scaled up by one task at a time, under
constraints that leave only that task's home.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from quorate.agent.restore.held_swarm import HeldSwarm
from quorate.agent.restore.homes import confined_placement, own_placement
from quorate.swarm.state.services import Raw, SwarmService


@dataclass
class TaskPlacer:
    """`wanted` has each slot's home, or None if it is lost. `homes` are the nodes of the tasks placed so far.

    `availability` is every worker's final availability, and `usable` are the nodes for tasks without a home.
    """

    swarm: HeldSwarm
    service: SwarmService
    wanted: Sequence[str | None]
    availability: Mapping[str, str]
    usable: frozenset[str]
    homes: list[str] = field(default_factory=list)
    finished: bool = False
    _tried: int = 0

    @property
    def placed_all(self) -> bool:
        return len(self.homes) == self.service.replicas

    def start_over(self) -> None:
        """Make the next `place` stop all tasks and place them again."""
        self.homes = []
        self.finished = False
        self._tried = 0

    def place(self) -> None:
        """Place the remaining tasks. After an error, it continues where it stopped."""
        if not self._tried and self.swarm.wanted(self.service):
            self.swarm.scale(self.service, 0)
            self.swarm.await_assigned(self.service, 0)
        while self._tried < len(self.wanted):
            home = self.wanted[self._tried]
            targets = frozenset({home}) if home else self.usable.difference(self.wanted, self.homes)
            placed = self._add_task(targets or self.usable)
            self._tried += 1
            if not placed and not any(self.wanted[self._tried :]):
                self._tried = len(self.wanted)  # the remaining tasks have no home, and would not fit either
        for node in {*self.homes, *filter(None, self.wanted)}:
            self.swarm.set_availability(node, self.availability[node])
        self.finished = True

    def _add_task(self, targets: frozenset[str]) -> bool:
        """Add a task on one of these nodes, and return whether it was assigned."""
        if not targets:
            return False
        swarm = self.swarm
        service = self.service
        counts = Counter(self.homes)
        placed = len(self.homes)
        allowed = targets.union(counts)
        per_node = max([*counts.values(), min(counts[node] for node in targets) + 1])
        # The constraints also admit the homes of the earlier tasks, so pause those that are not full.
        for node in sorted(allowed):
            competes = node not in targets and counts[node] < per_node
            swarm.set_availability(node, "pause" if competes else "active")
        swarm.scale(service, placed + 1, confined_placement(service, allowed, self.availability, per_node))
        if not (assigned := swarm.await_assigned(service, placed + 1)):
            swarm.scale(service, placed, self._confined_to(self.homes))  # unassigned tasks are removed first
            swarm.await_assigned(service, placed)
            return False
        newest = max(assigned, key=lambda task: task.slot).node
        homes = [*self.homes, newest if newest in targets else min(targets)]
        if len(targets) > 1:
            swarm.scale(service, len(homes), self._confined_to(homes))
        self.homes = homes
        return True

    def _confined_to(self, homes: Sequence[str]) -> Raw:
        if not homes:
            return own_placement(self.service)
        return confined_placement(self.service, set(homes), self.availability, max(Counter(homes).values()))
