"""A swarm with three workers for tests of pins. Tests place the tasks; the engine checks every version."""

from copy import deepcopy
from dataclasses import replace

from quorate.agent.journal import Journal
from quorate.agent.steward.decide import decide
from quorate.agent.steward.pins.keeper import PinKeeper
from quorate.agent.steward.state.actions import Drain, WriteAnswer, WriteForecast
from quorate.agent.steward.state.memory import Memory
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.requests import Request
from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.home_store import HomeStore
from quorate.swarm.docker.stack_client import SwarmConfig
from quorate.swarm.state.inventories import NodeInventory, Replicas
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload
from quorate.swarm.state.snapshot import Requests

from ...scenes import changed, snapshot_of, whole

ROWS = {"Type": "volume", "Source": "rows", "Target": "/data"}


def spec_of(name="db", *, mounts=(ROWS,), replicas=1, mode=None, labels=None, version="1", **template):
    container = {"Image": f"db:{version}", "Mounts": list(mounts)}
    return {
        "Name": name,
        "Labels": labels or {},
        "Mode": mode or {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": container, "Placement": {}, **template},
    }


class PinnedSwarm:
    def __init__(self, **plan):
        self.scene, self.plan = whole((1, 1, 1), workers=3), {"pin_volumes": True, **plan}
        self.listed, self.all_tasks, self.stored, self.copies = {}, [], {}, {}
        self.requests, self.forecast, self.memory = Requests(), None, Memory()
        self.now, self.event, self.updates, self.calls = 0.0, False, [], 0
        self.elect()

    def elect(self):
        self.keeper = PinKeeper(self, self, Journal("test", quiet=True), lambda: self.now)

    # Users and Swarm

    def deploy(self, spec, on=None, **task):
        """Store a spec as any client would. With `on`, replace the task with one on that worker."""
        name = spec["Name"]
        old, self.event = self.listed.get(name, SwarmService(name, 0)), True
        self.listed[name] = SwarmService(name, old.version + 1, deepcopy(spec), former_spec=old.spec)
        if on is not None:
            self.start(on, name, **task)

    def start(self, worker, service="db", **fields):
        """Replace the service's task. An empty `worker` leaves it pending."""
        fields = {
            "state": "running" if worker else "pending",
            "template": self.listed[service].template,
        } | fields
        task = ServiceTask(f"t{self.now}{worker}", service, worker and f"n-{worker}", 1, **fields)
        self.all_tasks = [*(other for other in self.all_tasks if other.service != service), task]

    def remove(self, service="db"):
        del self.listed[service]
        self.event = True

    def store_copy(self, worker, name="rows", services=("db",), kind=MountKind.VOLUME):
        self.copies[f"i-{worker}"] = NodeInventory((LocalMount(kind, name, services),))

    def change(self, worker, **fields):
        self.scene = changed(self.scene, {"hosts": {worker: fields}})

    def terminate(self, worker):
        self.scene = changed(self.scene, {"hosts": {worker: None}})

    def submit(self, kind, *nodes, **options):
        self.requests = replace(self.requests, request=Request(f"r{self.now}", kind, nodes, **options))
        for _ in range(4):
            self.run_pass()
        return self.requests.answer

    def check(self, kind, *nodes, **options):
        self.requests = replace(self.requests, check=Request(f"c{self.now}", kind, nodes, **options))
        self.run_pass()
        return self.forecast

    # The leader

    def snapshot(self):
        found = snapshot_of(self.scene)
        tasks = self.tasks(services=self.listed)
        replicas = {
            name: Replicas(
                service.replicas or 1,
                tuple(task.node for task in tasks if task.service == name and task.state == "running"),
                service.replicas is None,
            )
            for name, service in self.listed.items()
        }
        inventories = {key: self.copies.get(key, empty) for key, empty in found.inventories.nodes.items()}
        return replace(
            found,
            now=self.now,
            utc=1000 + self.now,
            plan=replace(found.plan, **self.plan),
            requests=self.requests,
            inventories=replace(found.inventories, nodes=inventories, replicas=replicas),
            workload=Workload(tuple(self.listed.values()), tuple(tasks)),
            occupancy=self.occupancy() if self.requests.needs_occupancy else None,
        )

    def run_pass(self, after=1.0):
        """Run the keeper and the rules as the leader does, and return the warnings by code."""
        self.now += after
        self.keeper.step(self.snapshot())
        decision = decide(self.keeper.attach(self.snapshot()), self.memory)
        self.memory = decision.memory
        for action in decision.actions:
            match action:
                case WriteAnswer(answer):
                    self.requests = replace(self.requests, answer=answer)
                case WriteForecast(forecast):
                    self.forecast, self.requests = forecast, replace(self.requests, check=None)
                case Drain(node):
                    self.change(node.removeprefix("n-"), availability="drain")
                    for task in [task for task in self.all_tasks if task.node == node]:
                        self.start("", task.service)
        warnings = {warning.code: warning.message for warning in (*decision.warnings, *self.keeper.warnings)}
        assert "skipped" not in warnings
        assert all(len(message) <= 300 for message in warnings.values())
        return warnings

    def pinned_to(self, service="db"):
        pin = pin_of(self.listed[service].spec)
        return pin and pin.value.removeprefix("i-")

    def homes(self):
        return {name: home.place for name, home in HomeStore(self, "quorate.instance").load().items()}

    # The engine and its events

    def wait(self, _seconds):
        happened, self.event = self.event, False
        return happened

    def nodes(self):
        return snapshot_of(self.scene).nodes

    def services(self):
        self.calls += 1
        return deepcopy(list(self.listed.values()))

    def tasks(self, services):
        return [task for task in self.all_tasks if task.service in services]

    def occupancy(self):
        return Occupancy(
            tuple(
                NodeInfo(
                    node.id,
                    node.hostname,
                    zone=node.labels["quorate.zone"],
                    ready=node.ready,
                    active=node.availability == "active",
                    labels=node.labels,
                )
                for node in self.nodes()
            ),
            tuple(read_service({"ID": service.id, "Spec": service.spec}) for service in self.listed.values()),
            tuple(
                Task(task.service, task.node) for task in self.tasks(self.listed) if task.stays and task.node
            ),
        )

    def update_service(self, service, spec, _login=None):
        if service.version != self.listed[service.id].version:
            raise EngineRefused("service update", 500, "update out of sequence")
        self.updates.append(service.id)
        self.deploy(spec)

    def configs(self, label, value):
        self.calls += 1
        return [config for config in self.stored.values() if config.labels.get(label) == value]

    def create_config(self, name, labels, data):
        assert data and len(name) <= 64
        if name in self.stored:
            raise EngineRefused("config create", 409, "name conflicts with an existing object")
        self.stored[name] = SwarmConfig(name, 1, "", name, labels, data)

    def label_config(self, config, labels):
        if config != self.stored[config.name]:
            raise EngineRefused("config update", 500, "update out of sequence")
        self.stored[config.name] = replace(config, version=config.version + 1, labels=config.labels | labels)

    def remove_config(self, config):
        del self.stored[config.name]


def pinned_swarm():
    """Return a swarm whose service `db` is pinned to its rows on w1."""
    swarm = PinnedSwarm()
    swarm.deploy(spec_of(), on="w1")
    swarm.store_copy("w1")
    swarm.run_pass()
    swarm.run_pass()
    assert swarm.pinned_to() == "w1"
    swarm.updates.clear()
    return swarm
