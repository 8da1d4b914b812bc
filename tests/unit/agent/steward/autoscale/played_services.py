"""Plays a swarm for the leader's scaling of services, second by second on a virtual clock.

The real `ServiceScaler` and `SampleCollector` run against it. A task needs some seconds to start, the tasks
that run share the demand up to their limit of one core, and a node answers with the mean since it was last
asked. Each task has a node of its own.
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
    """Returns a service with the usual labels and these; an empty one is left out."""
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


class AtOnce:
    """A thread that has done its work when it is started."""

    def __init__(self, target: Callable[[], None], **_: object) -> None:
        self.start = target

    def is_alive(self) -> bool:
        return False


class PlayedSwarm:
    """`demand`: the cores that each service's clients ask for at a time. `writes`: time, service, count.

    `room`: how many tasks of a service find a node. `says`: what a node answers in place of its CPU's use,
    by its task's slot; None is no answer. `cut`: the engine commits nothing.
    """

    def __init__(self, monkeypatch: pytest.MonkeyPatch, *services: SwarmService) -> None:
        self.services = {one.id: one for one in services}
        self.demand: Callable[[float], float] = lambda _: 0.0
        self.says: dict[int, str | None] = {}
        self.now, self.room, self.cut = 0.0, 1000, False
        self.writes: list[tuple[float, str, int]] = []
        self.calls: list[str] = []
        self.said: list[str] = []
        self._tasks: dict[tuple[str, int], PlayedTask] = {}
        self._stranded: set[str] = set()
        self._ids, self._event = count(), False
        monkeypatch.setattr(collect_samples, "Thread", AtOnce)
        monkeypatch.setattr(collect_samples, "fetch_pages", self._pages)
        self.elect()

    def elect(self) -> None:
        """Has a new leader begin."""
        journal: Any = Journal("test")
        journal.emit = lambda text, *_: self.said.append(text)
        engine: Any = SimpleNamespace(
            services=self._list, tasks=self._list_tasks, update_service=self._update
        )
        events: Any = SimpleNamespace(wait=self._take_event)
        collector, log = SampleCollector(clock=lambda: self.now), DecisionLog(journal, lambda: self.now)
        self.scaler = ServiceScaler(engine, events, collector, log, lambda: self.now)

    def run(self, seconds: int, demand: float | None = None) -> int:
        """Lets time pass, under this steady demand if one is given; returns the replicas of `web` then."""
        if demand is not None:
            self.demand = lambda _: demand
        for _ in range(seconds):
            self.now += 1
            for one in self.services.values():
                self._serve(one)
            self.scaler.step([one.node for one in self._tasks.values()])
        return self.replicas

    @property
    def replicas(self) -> int:
        return self.services["web"].replicas or 0

    @property
    def reason(self) -> str:
        return self.scaler.reported[0].reason

    def change(self, spec: Any = None, *, replicas: int | None = None, update: str = "") -> None:
        """Writes `web` as somebody else would."""
        web = self.services["web"]
        spec = dict(spec or web.spec) | (
            {} if replicas is None else {"Mode": {"Replicated": {"Replicas": replicas}}}
        )
        self.services["web"] = replace(web, spec=spec, version=web.version + 1, update=update)
        self._updated(self.services["web"])

    def _updated(self, one: SwarmService) -> None:
        """Remove surplus tasks, unassigned ones first. Like Swarm, never schedule those that remain."""
        own = [it.task for (name, slot), it in self._tasks.items() if name == one.id and slot > 0]
        for task in sorted(own, key=lambda task: (not task.node, task.slot))[one.replicas :]:
            if not task.node:
                del self._tasks[one.id, task.slot]
        self._stranded |= {task.id for task in own if not task.node}
        self._event = True

    def start_beside(self, slot: int) -> None:
        """Gives a slot of `web` a second task, until `end` takes the slot below zero away."""
        self._tasks["web", -slot] = self._new_task(self.services["web"], slot)

    def end(self, slots: Iterable[int]) -> None:
        """Ends these tasks of `web`; Swarm starts others."""
        for slot in slots:
            del self._tasks["web", slot]

    def _new_task(self, one: SwarmService, slot: int) -> PlayedTask:
        name = f"t{next(self._ids)}"
        return PlayedTask(
            ServiceTask(name, one.id, name, slot, "starting", template=one.template),
            Node(name, name),
            self.now,
        )

    def _serve(self, one: SwarmService) -> None:
        slots = range(1, (one.replicas or 0) + 1)
        for key in [key for key in self._tasks if key[0] == one.id and key[1] > len(slots)]:
            del self._tasks[key]
        for slot in slots:
            played = self._tasks.get((one.id, slot)) or self._new_task(one, slot)
            if slot > self.room or played.task.id in self._stranded:
                task = replace(played.task, state="pending", node="", error="no suitable node")
                played = PlayedTask(task, played.node, self.now)
            elif not played.task.node:
                played.task = replace(played.task, state="starting", node=played.node.id, error="")
            elif played.task.state != "running" and self.now - played.born >= START_SECONDS:
                played = PlayedTask(replace(played.task, state="running"), played.node, self.now)
            self._tasks[one.id, slot] = played
        running = [it for slot in slots if (it := self._tasks[one.id, slot]).task.state == "running"]
        share = min(1.0, self.demand(self.now) / max(1, len(running)))
        for played in running:
            played.used.append(share)

    def _take_event(self, _seconds: float) -> bool:
        event, self._event = self._event, False
        return event

    def _list(self) -> list[SwarmService]:
        self.calls.append("services")
        return list(self.services.values())

    def _list_tasks(self, services: Iterable[str], wanted: str) -> list[ServiceTask]:
        self.calls.append("tasks")
        return [one.task for one in self._tasks.values() if one.task.service in services]

    def _update(self, one: SwarmService, spec: dict[str, Any]) -> None:
        if self.cut:
            raise Unknown("service update: the engine did not answer")
        if one.version != self.services[one.id].version:
            raise EngineRefused("service update", 500, "update out of sequence")
        before, after = (counted_spec(it, 0) for it in (self.services[one.id], replace(one, spec=spec)))
        assert before == after, "nothing but the count and its label is written"
        self.services[one.id] = replace(one, spec=spec, version=one.version + 1, update="")
        self.writes.append((self.now, one.id, spec["Mode"]["Replicated"]["Replicas"]))
        self._updated(self.services[one.id])

    def _pages(self, addresses: Sequence[Any], *_: object) -> list[SimpleNamespace]:
        self.calls.append("samples")
        on_node = {one.node.id: one for one in self._tasks.values()}
        return [self._page(on_node[address.host]) for address in addresses]

    def _page(self, played: PlayedTask) -> SimpleNamespace:
        used, played.used = played.used or [0.0], []
        cpu = self.says.get(played.task.slot, str(sum(used) / len(used)))
        series = {"cpu_cores": cpu, "age_seconds": self.now - played.born}
        text = "".join(
            f'quorate_task_{name}{{task="{played.task.id}"}} {it}\n' for name, it in series.items()
        )
        return SimpleNamespace(body=text.encode(), trouble="timed out" if cpu is None else "")
