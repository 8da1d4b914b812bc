"""A small Swarm that runs services, for tests of drains: its updates, its traps, and a witness that counts.

It follows what engines were seen to do (SwarmKit's orchestrators), not what the steward expects:

- a new task goes to an active node that meets the constraints, and takes a while to run;
- an update replaces the tasks whose node does not meet the constraints any more, so many at a time;
- any write to a service while a slot has two tasks ends the old one at once, unless only that one fits;
- a write to an active node ends the tasks there that no longer fit;
- a drained node's tasks end at once, and others are started elsewhere if the restart policy allows it;
- of too many tasks those go first that do not run, and then those on the node with the most.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import count
from typing import Any

from quorate.placement import NodeInfo, Occupancy, Task
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload

NEVER = 10_000
"""Looks until a task runs that ends again and again."""


@dataclass
class Running:
    """A task; it runs once `starts_in` looks have passed."""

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
    """A service as it is stored, and its tasks; `moving` has the slots whose turn has come in its update."""

    id: str
    spec: dict[str, Any]
    version: int = 1
    tasks: list[Running] = field(default_factory=list)
    updating: bool = False
    crashes: bool = False
    """Whether a new task ends as soon as it runs: Swarm has ended the old one by then, and stops there."""
    halted: bool = False
    hangs: bool = False
    """Whether new tasks never finish starting."""
    lost: int = 0
    """Slots that Swarm does not fill again. Any limit on restart attempts counts as used up."""

    @property
    def replicas(self) -> int:
        return int(self.spec["Mode"]["Replicated"]["Replicas"])

    def fits(self, node: str) -> bool:
        placement = self.spec["TaskTemplate"].get("Placement") or {}
        return f"node.id!={node}" not in (placement.get("Constraints") or [])

    @property
    def update(self) -> str:
        """The state of its last update, in Swarm's word."""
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
    """Places the tasks of services on nodes; `available` is each node's availability by its id."""

    def __init__(self, available: Mapping[str, str], seed: int) -> None:
        self.available = dict(available)
        self.services: dict[str, Deployed] = {}
        self.random = random.Random(seed)
        self._ids = count(1)

    # What clients do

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
        """Stores a spec unless another version is there; returns whether it did."""
        service = self.services[service_id]
        if service.version != version:
            return False
        service.spec, service.version, service.updating = spec, version + 1, True
        for slot in service.slots():
            there = service.in_slot(slot)
            if len(there) > 1:
                keeps_old = service.fits(there[0].node) and not service.fits(there[1].node)
                service.tasks.remove(there[keeps_old])  # the trap: the new one may not even run
        service.halted = False
        return True

    def write_node(self, node: str, availability: str) -> None:
        for service in self.services.values():
            ends = availability == "drain" or (availability == "active" and not service.fits(node))
            if ends:
                policy = service.spec["TaskTemplate"].get("RestartPolicy", {})
                if policy.get("Condition") == "none" or policy.get("MaxAttempts"):
                    service.lost += sum(task.node == node for task in service.tasks)
                service.tasks = [task for task in service.tasks if task.node != node]
        self.available[node] = availability

    # What time does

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
        """Returns the task that goes when there are too many: of the node with the most; else by chance."""
        load = Counter(task.node for task in service.tasks)
        return max(service.tasks, key=lambda task: (not task.runs, load[task.node], self.random.random()))

    def _replace(self, service: Deployed) -> None:
        """Takes the next steps of an update; the slots of one batch are replaced side by side."""
        update = service.spec.get("UpdateConfig") or {}
        for slot in service.slots():
            there = service.in_slot(slot)
            if len(there) > 1 and there[-1].runs:
                service.tasks.remove(there[0])
                if service.crashes:
                    there[-1].starts_in, service.halted = NEVER, True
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
            node = min(free, key=lambda one: (load[one], self.random.random()))
            starts_in = NEVER if service.hangs else self.random.randint(1, 4)
            service.tasks.append(Running(f"t{next(self._ids)}", slot, node, starts_in))

    # What is seen

    def workload(self) -> Workload:
        """Returns what the engine lists."""
        return Workload(
            tuple(SwarmService(one.id, one.version, one.spec, one.update) for one in self.services.values()),
            tuple(
                ServiceTask(task.id, one.id, task.node, task.slot, "running" if task.runs else "starting")
                for one in self.services.values()
                for task in one.tasks
            ),
        )

    def occupancy(self) -> Occupancy:
        """Returns the same, with every node that takes tasks."""
        return Occupancy(
            tuple(NodeInfo(node, active=state == "active") for node, state in self.available.items()),
            tuple(read_service({"ID": one.id, "Spec": one.spec}) for one in self.services.values()),
            tuple(Task(one.id, task.node) for one in self.services.values() for task in one.tasks),
        )

    def tasks_on(self, node: str) -> int:
        return sum(task.node == node for one in self.services.values() for task in one.tasks)
