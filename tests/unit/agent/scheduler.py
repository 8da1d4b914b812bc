"""A small Swarm simulator for drain tests, with rolling updates and their pitfalls.

It follows the observed behaviour of SwarmKit's orchestrators, not the steward's expectations:

- a new task goes to an active node that meets the constraints, and takes a while to start;
- an update replaces, in batches, the tasks whose node no longer meets the constraints;
- any service update while a slot has two tasks stops the old one at once, unless only that one fits;
- an update of an active node stops the tasks on it that no longer fit;
- a drained node's tasks stop at once, and are restarted elsewhere if the restart policy allows it;
- scale-in first removes tasks that are not running, then tasks on the node that has the most.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import count
from typing import Any

from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload

NEVER = 10_000
"""The start delay, in ticks, of a task that never becomes healthy."""


@dataclass
class Running:
    """A task, which is running once `starts_in` ticks have passed."""

    id: str
    slot: int
    node: str
    starts_in: int = 0
    leaving: bool = False

    @property
    def runs(self) -> bool:
        return self.starts_in == 0


@dataclass
class Deployed:
    """A stored service and its tasks."""

    id: str
    spec: dict[str, Any]
    version: int = 1
    tasks: list[Running] = field(default_factory=list)
    updating: bool = False
    crashes: bool = False
    """Whether a new task exits as soon as it runs. Swarm has stopped the old one by then, and pauses."""
    halted: bool = False
    hangs: bool = False
    """Whether new tasks never finish starting."""
    lost: int = 0
    """Slots that Swarm does not fill again. Any limit on restart attempts counts as used up."""
    misses: int = 0
    """How many more new tasks go to the second emptiest node, as they can under a spread preference."""

    @property
    def replicas(self) -> int:
        return int(self.spec["Mode"]["Replicated"]["Replicas"])

    def fits(self, node: str) -> bool:
        placement = self.spec["TaskTemplate"].get("Placement") or {}
        return f"node.id!={node}" not in (placement.get("Constraints") or [])

    @property
    def update(self) -> str:
        """The Swarm state of its last update."""
        if self.halted:
            return "paused"
        return "updating" if self.updating else "completed"

    def running(self) -> int:
        return sum(task.runs for task in self.tasks)

    def slots(self) -> list[int]:
        return sorted({task.slot for task in self.tasks})

    def in_slot(self, slot: int) -> list[Running]:
        return [task for task in self.tasks if task.slot == slot]


class Scheduler:
    """Places tasks on nodes. `available` maps each node ID to its availability."""

    def __init__(self, available: Mapping[str, str], seed: int) -> None:
        self.available = dict(available)
        self.services: dict[str, Deployed] = {}
        self.random = random.Random(seed)
        self._ids = count(1)

    # Client operations

    def create(self, name: str, replicas: int, update: dict[str, Any] | None = None) -> None:
        spec: dict[str, Any] = {
            "Name": name,
            "Labels": {"owner": "a team"},
            "Mode": {"Replicated": {"Replicas": replicas}},
            "TaskTemplate": {"ContainerSpec": {"Image": "web"}, "Placement": {}},
        }
        if update is not None:
            spec["UpdateConfig"] = update
        service = Deployed(f"s-{name}", spec)
        self.services[service.id] = service
        for slot in range(1, replicas + 1):
            self._start(service, slot)
        for task in service.tasks:
            task.starts_in = 0

    def write_service(self, service_id: str, version: int, spec: dict[str, Any]) -> bool:
        """Store a spec if the version matches, and return whether it did."""
        service = self.services[service_id]
        if service.version != version:
            return False
        service.spec, service.version, service.updating = spec, version + 1, True
        for slot in service.slots():
            tasks = service.in_slot(slot)
            if len(tasks) > 1:
                keeps_old = service.fits(tasks[0].node) and not service.fits(tasks[1].node)
                service.tasks.remove(tasks[keeps_old])  # the pitfall: the new task may not be running
        service.halted = False
        return True

    def write_node(self, node: str, availability: str) -> None:
        for service in self.services.values():
            stops = availability == "drain" or (availability == "active" and not service.fits(node))
            if stops:
                policy = service.spec["TaskTemplate"].get("RestartPolicy", {})
                if policy.get("Condition") == "none" or policy.get("MaxAttempts"):
                    service.lost += sum(task.node == node for task in service.tasks)
                service.tasks = [task for task in service.tasks if task.node != node]
        self.available[node] = availability

    # Orchestration

    def tick(self) -> None:
        for service in self.services.values():
            for task in service.tasks:
                task.starts_in = max(0, task.starts_in - 1)
            self._replace(service)
            while len(slots := service.slots()) > service.replicas:
                service.tasks.remove(self._surplus(service))
            free = (slot for slot in count(1) if slot not in slots)
            for _ in range(service.replicas - service.lost - len(slots)):
                self._start(service, next(free))

    def _surplus(self, service: Deployed) -> Running:
        """Return the task that scale-in removes: from the node with the most tasks, with random ties."""
        load = Counter(task.node for task in service.tasks)
        return max(service.tasks, key=lambda task: (not task.runs, load[task.node], self.random.random()))

    def _replace(self, service: Deployed) -> None:
        """Advance an update. The slots of one batch are replaced in parallel."""
        update = service.spec.get("UpdateConfig") or {}
        for slot in service.slots():
            tasks = service.in_slot(slot)
            if len(tasks) > 1 and tasks[-1].runs:
                service.tasks.remove(tasks[0])
                if service.crashes:
                    tasks[-1].starts_in, service.halted = NEVER, True
        if service.halted:
            return
        dirty = [task for task in service.tasks if not service.fits(task.node)]
        busy = sum(len(service.in_slot(slot)) > 1 for slot in service.slots())
        room = (update.get("Parallelism", 1) or 10_000) - busy
        for task in dirty[: max(0, room)]:
            if len(service.in_slot(task.slot)) > 1:
                continue
            if update.get("Order") == "start-first":
                self._start(service, task.slot)
            else:
                service.tasks.remove(task)
        service.updating = bool(dirty) or busy > 0

    def _start(self, service: Deployed, slot: int) -> None:
        load = Counter(task.node for task in service.tasks)
        free = [node for node, state in self.available.items() if state == "active" and service.fits(node)]
        platforms = (service.spec["TaskTemplate"].get("Placement") or {}).get("Platforms")
        if free and (not platforms or any(platform["OS"] == "linux" for platform in platforms)):
            free.sort(key=lambda candidate: (load[candidate], self.random.random()))
            node = free[1] if service.misses else free[0]
            service.misses = max(0, service.misses - 1)
            starts_in = NEVER if service.hangs else self.random.randint(1, 4)
            service.tasks.append(Running(f"t{next(self._ids)}", slot, node, starts_in))

    # Queries

    def workload(self) -> Workload:
        """Return the services and tasks as the engine lists them."""
        return Workload(
            tuple(
                SwarmService(service.id, service.version, service.spec, service.update)
                for service in self.services.values()
            ),
            tuple(
                ServiceTask(task.id, service.id, task.node, task.slot, "running" if task.runs else "starting")
                for service in self.services.values()
                for task in service.tasks
            ),
        )

    def occupancy(self) -> Occupancy:
        """Return the services, tasks and nodes as input for placement."""
        return Occupancy(
            tuple(NodeInfo(node, active=state == "active") for node, state in self.available.items()),
            tuple(
                read_service({"ID": service.id, "Spec": service.spec}) for service in self.services.values()
            ),
            tuple(
                Task(service.id, task.node) for service in self.services.values() for task in service.tasks
            ),
        )

    def tasks_on(self, node: str) -> int:
        return sum(task.node == node for service in self.services.values() for task in service.tasks)
