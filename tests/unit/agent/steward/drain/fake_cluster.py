"""A simulated cluster whose leader runs the real drain code."""

from __future__ import annotations

from copy import deepcopy
from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import (
    Activate,
    CompleteHook,
    Drain,
    Heartbeat,
    MoveService,
    Pause,
    Remove,
    RestoreService,
    WidenService,
    WriteAnswer,
    WriteForecast,
)
from quorate.agent.steward.state.memory import Memory
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import Request, StewardAnswer
from quorate.swarm.state.snapshot import Requests, Snapshot
from quorate.swarm.state.start_first import moved_spec, restored_spec, widened_spec

from ...scenes import changed, snapshot_of, whole
from ...scheduler import Scheduler

WORKERS = 4
UPDATES = (
    None,
    {"Parallelism": 1, "Order": "stop-first"},
    {"Parallelism": 0},
    {"Parallelism": 2, "Delay": 1},
)
VOLUME = {"Type": "volume", "Source": "pgdata", "Target": "/data"}


class DrainCluster:
    """A leader and four workers that run services."""

    def __init__(self, seed: int) -> None:
        self.scene = whole((1, 1, 1), WORKERS)
        self.swarm = Scheduler({f"n-w{number}": "active" for number in range(1, WORKERS + 1)}, seed)
        for number, update in enumerate(UPDATES):
            self.swarm.create(f"web{number}", self.swarm.random.randint(2, 9), update)
        self.wanted = {service.id: deepcopy(service.spec) for service in self.swarm.services.values()}
        self.labels: dict[str, dict[str, str]] = {}
        self.memory, self.now = Memory(), 0.0
        self.request: Request | None = None
        self.answer: StewardAnswer | None = None
        self.check: Request | None = None
        self.forecast: DrainForecast | None = None
        self.instances: dict[str, dict[str, object]] = {}
        self.ended: list[str] = []

    def ask(self, kind: str, *nodes: str, **more: object) -> None:
        self.request = Request(f"r{self.now}", kind, nodes, **more)  # type: ignore[arg-type]

    def snapshot(self) -> Snapshot:
        hosts = {
            (name := node.removeprefix("n-")): {
                "availability": availability,
                "tasks": self.swarm.tasks_on(node) if availability == "drain" else None,
                **self.instances.get(name, {}),
            }
            for node, availability in self.swarm.available.items()
        }
        found = snapshot_of(changed(self.scene, {"at": self.now, "hosts": hosts}))
        nodes = tuple(replace(n, labels={**n.labels, **self.labels.get(n.id, {})}) for n in found.nodes)
        requests = Requests(self.request, self.answer, self.check)
        return replace(
            found,
            nodes=nodes,
            workload=self.swarm.workload(),
            occupancy=self.swarm.occupancy() if requests.needs_occupancy else None,
            requests=requests,
            utc=1000 + self.now,
        )

    def look(self) -> None:
        """Run one pass of the leader, then advance the swarm by one tick."""
        snapshot = self.snapshot()
        decision = decide(snapshot, self.memory)
        self.memory = decision.memory
        for action in decision.actions:
            match action:
                case Pause(node, until):
                    self.labels[node] = {"quorate.drain-until": str(until)}
                    self.swarm.write_node(node, "pause")
                case Drain(node):
                    self.swarm.write_node(node, "drain")
                case Activate(node):
                    self.labels.pop(node, None)
                    self.swarm.write_node(node, "active")
                case MoveService(service, nodes, tasks, at_once, mode):
                    seen = snapshot.workload.service(service)
                    spec = moved_spec(seen, nodes, tasks, at_once=at_once, mode=mode)
                    self.swarm.write_service(service, seen.version, spec)
                case WidenService(service):
                    seen = snapshot.workload.service(service)
                    self.swarm.write_service(service, seen.version, widened_spec(seen))
                case RestoreService(service):
                    seen = snapshot.workload.service(service)
                    self.swarm.write_service(service, seen.version, restored_spec(seen))
                case WriteAnswer(answer):
                    self.answer = answer
                case WriteForecast(found):
                    self.forecast, self.check = found, None
                case Remove(node):
                    assert self.swarm.tasks_on(node) == 0
                    self.instances[node.removeprefix("n-")]["node"] = None
                case CompleteHook(_, instance):
                    self.instances[instance.removeprefix("i-")] |= {"lifecycle": None, "ec2": "terminated"}
                    self.ended.append(instance)
                case _:
                    assert isinstance(action, Heartbeat), f"a drain is no reason for {action}"
        self.now += 0.5
        self.swarm.tick()

    def short(self) -> list[str]:
        """Return the services that run fewer tasks than the user specified."""
        wanted = {name: spec["Mode"]["Replicated"]["Replicas"] for name, spec in self.wanted.items()}
        return [
            service.id for service in self.swarm.services.values() if service.running() < wanted[service.id]
        ]

    def finish(self, seconds: float = 200.0) -> StewardAnswer:
        """Run passes until the request finishes and all specs are restored. No service may lose a task."""
        end = self.now + seconds
        while self.now < end:
            self.look()
            assert not self.short(), f"at {self.now} s: {self.answer}"
            finished = self.answer is not None and self.request and self.answer.request == self.request.id
            specs = {service.id: service.spec for service in self.swarm.services.values()}
            if finished and self.answer and self.answer.finished and specs == self.wanted:
                return self.answer
        pytest.fail(f"not finished after {seconds} s: {self.answer}")


def forecast(cluster: DrainCluster, *nodes: str, **more: object) -> DrainForecast:
    """Return the steward's forecast for a drain, and assert that it takes no other action."""
    cluster.check = Request("a check", "drain", nodes, **more)  # type: ignore[arg-type]
    (action,) = decide(cluster.snapshot(), cluster.memory).actions
    assert isinstance(action, WriteForecast)
    return action.forecast


def add_service(cluster, replicas=1, labels=None, **template):
    """Add the service `db` with its first task on w1."""
    cluster.swarm.create("db", replicas)
    service = cluster.swarm.services["s-db"]
    service.spec["TaskTemplate"] |= template
    service.spec["Labels"] |= labels or {}
    service.tasks[0].node = "n-w1"
    cluster.wanted[service.id] = deepcopy(service.spec)
    return service


def run_to_end(cluster):
    while not (cluster.answer and cluster.answer.finished):
        cluster.look()
        assert cluster.now < 100, cluster.answer
    return cluster.answer
