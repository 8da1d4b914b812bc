"""A cluster behind a load balancer that runs the real steward code, one second at a time.

The check for lost connections is independent of labels and drain steps: a connection is lost if the load
balancer has no target, or sends it to a node on which nothing listens.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

from quorate.agent.steward.apply import Applier
from quorate.agent.steward.decide import decide
from quorate.agent.steward.ingress.read_targets import read_ingress
from quorate.agent.steward.state.decision import Decision
from quorate.agent.steward.state.memory import Memory
from quorate.contract.forecasts import DrainForecast
from quorate.contract.listeners import PlannedListener
from quorate.contract.requests import Request, StewardAnswer
from quorate.errors import Failed
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node, Requests, Snapshot

from ...scenes import changed, right_labels, snapshot_of, whole
from ...scheduler import Scheduler
from .balancer_model import Balancer, Target

EPOCH = 1_000_000.0
POOL = "q-worker-general"
PROXY_START_SECONDS = 8
WAITING_SECONDS = 4.0
LISTENER = PlannedListener(
    name="http",
    port=80,
    protocol="tcp",
    target=80,
    target_group="arn:http",
    balancer="q",
    groups=(POOL,),
    sources=("0.0.0.0/0",),
    client_address="preserve",
    health_port=8404,
    health_path="/health",
    own_health=False,
)


def publishing(port: int) -> dict[str, Any]:
    return {"Ports": [{"Protocol": "tcp", "PublishedPort": port, "PublishMode": "host"}]}


GLOBAL = (
    SwarmService("s-proxy", 1, {"Name": "proxy", "Mode": {"Global": {}}, "EndpointSpec": publishing(80)}),
    SwarmService("s-health", 1, {"Name": "health", "Mode": {"Global": {}}, "EndpointSpec": publishing(8404)}),
)


class ServedCluster:
    """Workers w1, w2, … that run `web`, a proxy and the health service, and are healthy targets.

    `own_health`: health checks go to the proxy itself. `replicas`: the proxy is replicated, not global.
    `managers`: managers are also targets.
    """

    attach_managers = True

    def __init__(
        self,
        workers: int = 3,
        *,
        own_health: bool = False,
        replicas: int = 0,
        managers: bool = False,
        delay: int = 180,
        **scene: Any,
    ) -> None:
        self.scene = replace(whole((1, 1, 1), workers), schedulable=managers, **scene)
        serving = [line for line in self.scene.hosts.values() if managers or not line.manages]
        slots = tuple(f"q-{line.assignment}" for line in serving if line.manages)
        self.listener = replace(
            LISTENER, groups=(POOL, *slots), own_health=own_health, health_port=80 if own_health else 8404
        )
        self.swarm = Scheduler({f"n-{line.name}": "active" for line in serving}, seed=1)
        self.swarm.create("web", 5)
        self.replicated = bool(replicas)
        if replicas:
            self.swarm.create("proxy", replicas)
            self.swarm.services["s-proxy"].spec["EndpointSpec"] = publishing(80)
        self.labels = {
            f"n-{line.name}": right_labels(line, schedulable=managers) for line in self.scene.hosts.values()
        }
        self.versions: dict[str, int] = {}
        self.proxy_from = dict.fromkeys(self.swarm.available, 0.0)
        self.health = set(self.swarm.available)
        self.broken: set[str] = set()
        self.balancer = Balancer(delay)
        self.now, self.due, self.memory, self.decision = 0.0, 0.0, Memory(), Decision()
        for line in serving:
            self.labels[f"n-{line.name}"]["quorate.ingress"] = "in"
            state = "healthy" if self._passes_check(line.instance) else "unhealthy.draining"
            self.balancer.targets[line.instance] = Target(state, 0.0)
        self.requests: Requests | None = Requests()
        self.forecast: DrainForecast | None = None
        self.lost: list[str] = []
        self.done: list[tuple[float, str]] = []
        self.troubles: list[str] = []

    # Actions of operators and AWS

    def ask(self, kind: str, *nodes: str, **more: Any) -> None:
        assert self.requests is not None
        request = Request(f"r{self.now}{kind}", kind, nodes, **more)
        self.requests, self.due = replace(self.requests, request=request), 0.0

    def cancel(self) -> None:
        assert self.requests is not None and self.requests.request is not None
        self.requests = replace(self.requests, request=replace(self.requests.request, cancel=True))
        self.due = 0.0

    def check(self, kind: str, *nodes: str, **more: Any) -> DrainForecast:
        self.requests, self.due = Requests(check=Request("check", kind, nodes, **more)), 0.0
        self.step()
        self.requests = Requests()
        assert self.forecast is not None
        return self.forecast

    def set_host(self, name: str, **fields: Any) -> None:
        self.scene = changed(self.scene, {"hosts": {name: fields}})

    def terminate(self, name: str) -> None:
        """Auto Scaling deregisters the instance, and starts its termination hook after the delay."""
        self.set_host(name, lifecycle="Terminating")
        self.balancer.deregister(f"i-{name}")

    def launch(self, name: str, lifecycle: str = "InService") -> None:
        """Add an instance that has joined, drained and unlabelled, and that its group has registered."""
        self.set_host(name, assignment="general", zone="a", lifecycle=lifecycle)
        self.labels[f"n-{name}"], self.swarm.available[f"n-{name}"] = {}, "drain"
        self.balancer.register_target("", f"i-{name}")
        self.due = 0.0

    def set_availability(self, node: str, availability: str) -> None:
        """Apply a node update as Swarm does: only an active node stops tasks that violate constraints."""
        self.swarm.write_node(node, availability)
        labelled = self.labels[node].get("quorate.ingress") == "in"
        if availability == "drain":
            self.proxy_from.pop(node, None)
            self.health.discard(node)
        elif availability == "active":
            self.proxy_from.setdefault(node, self.now + PROXY_START_SECONDS)
            (self.health.add if labelled else self.health.discard)(node)

    # Time

    def step(self) -> None:
        if self.now >= self.due:
            self._make_pass()
        self.now += 1
        self.swarm.tick()
        self.balancer.tick(self.now, self._passes_check)
        for name, line in self.scene.hosts.items():
            if line.lifecycle == "Terminating" and line.instance not in self.balancer.targets:
                self.set_host(name, lifecycle="Terminating:Wait")
        receivers = self.balancer.receivers()
        self.lost += [f"{self.now} s: at {instance}" for instance in receivers if not self.listens(instance)]
        self.lost += [] if receivers else [f"{self.now} s: no target"]
        self.lost += [f"{self.now} s: web is short"] if self.swarm.services["s-web"].running() < 5 else []

    def run(self, seconds: int) -> None:
        for _ in range(seconds):
            self.step()

    def until(self, condition: Callable[[], object], seconds: float = 1200) -> float:
        """Run until the condition is true, and return the elapsed seconds."""
        began = self.now
        while not condition():
            assert self.now - began < seconds, (self.requests, self.decision.notes, self.done[-5:])
            self.step()
        return self.now - began

    def finish(self) -> StewardAnswer:
        self.until(lambda: self.requests and not self.requests.open)
        assert self.requests is not None and self.requests.answer is not None
        return self.requests.answer

    def when(self, text: str) -> float:
        """Return the time of the steward's first journal line that contains this text."""
        return next(at for at, line in self.done if text in line)

    def listens(self, instance: str) -> bool:
        node = f"n-{instance.removeprefix('i-')}"
        if self.replicated:
            return any(task.runs and task.node == node for task in self.swarm.services["s-proxy"].tasks)
        return self.proxy_from.get(node, float("inf")) <= self.now

    def _passes_check(self, instance: str) -> bool:
        if instance in self.broken:
            return False
        node = f"n-{instance.removeprefix('i-')}"
        return self.listens(instance) if self.listener.own_health else node in self.health

    # The steward

    def snapshot(self) -> Snapshot:
        hosts = {
            name: {
                "labels": dict(self.labels[f"n-{name}"]),
                "version": self.versions.get(f"n-{name}", 0),
                "availability": self.swarm.available.get(f"n-{name}", "drain"),
                "tasks": self.swarm.tasks_on(f"n-{name}"),
            }
            for name in self.scene.hosts
        }
        found = snapshot_of(changed(self.scene, {"at": self.now, "hosts": hosts}))
        assert found.plan is not None
        plan = replace(found.plan, listeners=(self.listener,), deregistration_seconds=self.balancer.delay)
        plan = replace(plan, attach_managers=self.attach_managers)
        workload = self.swarm.workload()
        services = [*workload.services, *GLOBAL[self.replicated :]]
        engine: Any = SimpleNamespace(config_data={}.get, services=lambda: services, tasks=self._proxy_tasks)
        aws: Any = self.balancer
        complain = self.troubles.append
        return replace(
            found,
            plan=plan,
            utc=EPOCH + self.now,
            workload=workload,
            requests=self.requests,
            occupancy=self.swarm.occupancy() if self.requests and self.requests.needs_occupancy else None,
            ingress=read_ingress(aws, engine, plan, found.nodes, requests=self.requests, complain=complain),
        )

    def _proxy_tasks(self, nodes: Iterable[str], services: Iterable[str]) -> list[ServiceTask]:
        assert list(services) == ["s-proxy"]
        return [
            ServiceTask("t", "s-proxy", node, state="running" if since <= self.now else "preparing")
            for node, since in self.proxy_from.items()
            if node in nodes and not self.replicated
        ]

    def _make_pass(self) -> None:
        snapshot = self.snapshot()
        self.decision = decide(snapshot, self.memory)
        # Passes dominate the run time, and most would only find that a target is still draining.
        pause = max(self.decision.look_again, 0.0 if self.decision.actions else WAITING_SECONDS)
        self.memory, self.due = self.decision.memory, self.now + pause
        engine = SimpleNamespace(
            update_node=self._update_node,
            update_service=lambda old, spec, _login: self.swarm.write_service(old.id, old.version, spec),
            remove_node=lambda node: self.set_host(node.removeprefix("n-"), node=None),
        )
        aws = SimpleNamespace(
            register_target=self.balancer.register_target,
            deregister_target=self.balancer.deregister_target,
            heartbeat=lambda *_: True,
            complete=lambda _hook, _group, instance, _result: self.set_host(
                instance.removeprefix("i-"), lifecycle=None, ec2="terminated"
            ),
        )
        table = SimpleNamespace(
            write_answer=self._write_answer, write_forecast=self._write_forecast, publish_addresses=bool
        )
        journal = SimpleNamespace(
            hostnames={},
            event=lambda *_, **__: None,
            **dict.fromkeys(("info", "warning", "error"), self._log),
            forget=lambda _key: None,
        )
        leadership = SimpleNamespace(prove=self._write, table=table, epoch=1)
        parts: Any = (None, engine, aws, None, journal, leadership)
        Applier(*parts).apply(snapshot, self.decision)

    def _log(self, line: str, once: str | None = None, **_fields: object) -> None:
        if once is None:
            self.done.append((self.now, line))
        else:
            self.troubles.append(line)

    def _write(self, node: str) -> None:
        self.versions[node] = self.versions.get(node, 0) + 1

    def _update_node(
        self,
        node: Node,
        *,
        availability: str | None = None,
        labels: Mapping[str, str] | None = None,
        without_labels: Iterable[str] = (),
        **_more: object,
    ) -> None:
        if node.version != self.versions.get(node.id, 0):
            raise Failed("update out of sequence")
        self._write(node.id)
        former = {key: value for key, value in node.labels.items() if key not in without_labels}
        self.labels[node.id] = {**former, **(labels or {})}
        self.set_availability(node.id, availability or node.availability)

    def _write_answer(self, answer: StewardAnswer) -> bool:
        assert self.requests is not None
        self.requests = replace(self.requests, answer=answer)
        return True

    def _write_forecast(self, forecast: DrainForecast) -> None:
        self.forecast = forecast
