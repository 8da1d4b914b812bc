"""A simulated swarm for testing service autoscaling, one second at a time on a virtual clock.

The real `ServiceScaler` and `SampleCollector` run against it. A task takes a few seconds to start, running
tasks share the demand up to their limit of one core, and a node reports the mean since the last poll. Each
task has its own node.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from itertools import count
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.autoscale import collect_samples
from quorate.agent.steward.autoscale.collect_samples import SampleCollector
from quorate.agent.steward.autoscale.scaling_report import DecisionLog
from quorate.agent.steward.autoscale.service_scaler import ServiceScaler
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.state.reduced_count import counted_spec
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

START_SECONDS = 5
TEMPLATE = {"ContainerSpec": {"Image": "web:1"}, "Resources": {"Limits": {"NanoCPUs": 10**9}}}
LABELS = {"min": "1", "max": "30", "cpu": "60%"}


def service(name: str = "web", replicas: int = 1, **labels: str) -> SwarmService:
    """Return a service with the default scale labels and these overrides. Empty values are omitted."""
    own = {f"quorate.scale.{key}": value for key, value in (LABELS | labels).items() if value}
    mode = {"Replicated": {"Replicas": replicas}}
    return SwarmService(
        name, 1, {"Name": name, "Labels": own, "Mode": mode, "TaskTemplate": deepcopy(TEMPLATE)}
    )


@dataclass
class PlayedTask:
    task: ServiceTask
    node: Node
    born: float
    used: list[float] = field(default_factory=list)


class InlineThread:
    """A fake thread that runs its target synchronously in `start`."""

    def __init__(self, target: Callable[[], None], **_: object) -> None:
        self.start = target

    def is_alive(self) -> bool:
        return False


class PlayedServices:
    """A swarm that runs the real service scaler.

    `demand`: the cores that each service needs at a given time. `writes`: (time, service, count) tuples.
    `room`: how many tasks of a service can be scheduled. `says`: overrides a node's CPU sample, by task slot;
    None means no response. `cut`: the engine cannot commit writes. `scheduler_error`: the error of pending
    tasks, which Swarm leaves empty if their service was updated before the scheduler first saw them.
    """

    def __init__(self, monkeypatch: pytest.MonkeyPatch, *services: SwarmService) -> None:
        self.services = {service.id: service for service in services}
        self.demand: Callable[[float], float] = lambda _: 0.0
        self.says: dict[int, str | None] = {}
        self.now, self.room, self.cut = 0.0, 1000, False
        self.scheduler_error = "no suitable node"
        self.writes: list[tuple[float, str, int]] = []
        self.calls: list[str] = []
        self.said: list[str] = []
        self._tasks: dict[tuple[str, int], PlayedTask] = {}
        self._stranded: set[str] = set()
        self._ids, self._event = count(), False
        monkeypatch.setattr(collect_samples, "Thread", InlineThread)
        monkeypatch.setattr(collect_samples, "fetch_pages", self._pages)
        self.elect()

    def elect(self) -> None:
        """Start the term of a new leader."""
        journal: Any = Journal("test")
        journal.emit = lambda text, *_: self.said.append(text)
        engine: Any = SimpleNamespace(
            services=self._list, tasks=self._list_tasks, update_service=self._update
        )
        events: Any = SimpleNamespace(wait=self._take_event)
        collector, log = SampleCollector(clock=lambda: self.now), DecisionLog(journal, lambda: self.now)
        self.scaler = ServiceScaler(engine, events, collector, log, lambda: self.now)

    def run(self, seconds: int, demand: float | None = None) -> int:
        """Advance the clock, with a constant demand if given, and return the replica count of `web`."""
        if demand is not None:
            self.demand = lambda _: demand
        for _ in range(seconds):
            self.now += 1
            for service in self.services.values():
                self._serve(service)
            self.scaler.step([task.node for task in self._tasks.values()])
        return self.replicas

    @property
    def replicas(self) -> int:
        return self.services["web"].replicas or 0

    @property
    def reason(self) -> str:
        return self.scaler.reported[0].reason

    def change(self, spec: Any = None, *, replicas: int | None = None, update: str = "") -> None:
        """Update `web` as another client would."""
        web = self.services["web"]
        spec = dict(spec or web.spec) | (
            {} if replicas is None else {"Mode": {"Replicated": {"Replicas": replicas}}}
        )
        self.services["web"] = replace(
            web, spec=spec, version=web.version + 1, update=update, updated=self.now
        )
        self._updated(self.services["web"])

    def _updated(self, service: SwarmService) -> None:
        """Remove surplus tasks, unassigned ones first. Like Swarm, never schedule those that remain."""
        own = [played.task for (name, slot), played in self._tasks.items() if name == service.id and slot > 0]
        for task in sorted(own, key=lambda task: (not task.node, task.slot))[service.replicas :]:
            if not task.node:
                del self._tasks[service.id, task.slot]
        self._stranded |= {task.id for task in own if not task.node}
        self._event = True

    def start_beside(self, slot: int) -> None:
        """Add a second task to a slot of `web`. Remove it by passing the negated slot to `end`."""
        self._tasks["web", -slot] = self._new_task(self.services["web"], slot)

    def end(self, slots: Iterable[int]) -> None:
        """Stop these tasks of `web`; Swarm starts replacements."""
        for slot in slots:
            del self._tasks["web", slot]

    def _new_task(self, service: SwarmService, slot: int) -> PlayedTask:
        name = f"t{next(self._ids)}"
        return PlayedTask(
            ServiceTask(
                name, service.id, name, slot, "starting", template=service.template, created=self.now - 0.5
            ),
            Node(name, name),
            self.now,
        )

    def _serve(self, service: SwarmService) -> None:
        slots = range(1, (service.replicas or 0) + 1)
        for key in [key for key in self._tasks if key[0] == service.id and key[1] > len(slots)]:
            del self._tasks[key]
        for slot in slots:
            played = self._tasks.get((service.id, slot)) or self._new_task(service, slot)
            if slot > self.room or played.task.id in self._stranded:
                task = replace(played.task, state="pending", node="", error=self.scheduler_error)
                played = PlayedTask(task, played.node, self.now)
            elif not played.task.node:
                played.task = replace(played.task, state="starting", node=played.node.id, error="")
            elif played.task.state != "running" and self.now - played.born >= START_SECONDS:
                played = PlayedTask(replace(played.task, state="running"), played.node, self.now)
            self._tasks[service.id, slot] = played
        running = [it for slot in slots if (it := self._tasks[service.id, slot]).task.state == "running"]
        share = min(1.0, self.demand(self.now) / max(1, len(running)))
        for played in running:
            played.used.append(share)

    def _take_event(self, _seconds: float) -> bool:
        event, self._event = self._event, False
        return event

    def _list(self) -> list[SwarmService]:
        self.calls.append("services")
        return list(self.services.values())

    def _list_tasks(self, services: Iterable[str], wanted: str = "") -> list[ServiceTask]:
        self.calls.append("tasks")
        return [played.task for played in self._tasks.values() if played.task.service in services]

    def _update(self, service: SwarmService, spec: dict[str, Any], _login: None = None) -> None:
        if self.cut:
            raise Unknown("service update: the engine did not answer")
        if service.version != self.services[service.id].version:
            raise EngineRefused("service update", 500, "update out of sequence")
        before, after = (
            counted_spec(candidate, 0)
            for candidate in (self.services[service.id], replace(service, spec=spec))
        )
        assert before == after, "nothing but the count and its label is written"
        version = service.version + 1
        self.services[service.id] = replace(service, spec=spec, version=version, update="", updated=self.now)
        self.writes.append((self.now, service.id, spec["Mode"]["Replicated"]["Replicas"]))
        self._updated(self.services[service.id])

    def _pages(self, addresses: Sequence[Any], *_: object) -> list[SimpleNamespace]:
        self.calls.append("samples")
        on_node = {played.node.id: played for played in self._tasks.values()}
        return [self._page(on_node[address.host]) for address in addresses]

    def _page(self, played: PlayedTask) -> SimpleNamespace:
        used, played.used = played.used or [0.0], []
        cpu = self.says.get(played.task.slot, str(sum(used) / len(used)))
        series = {"cpu_cores": cpu, "age_seconds": self.now - played.born}
        text = "".join(
            f'quorate_task_{name}{{task="{played.task.id}"}} {value}\n' for name, value in series.items()
        )
        return SimpleNamespace(body=text.encode(), trouble="timed out" if cpu is None else "")
