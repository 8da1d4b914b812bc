"""A fake table and pool for the operator's commands, served by the real steward on a simulated swarm."""

from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

from quorate import __version__
from quorate.client import follow_request, waiting
from quorate.cluster.pools import roll as roll_pool
from quorate.cluster.pools import roll_heartbeat, roll_record
from quorate.cluster.pools import scale as scale_pool
from quorate.cluster.pools.group import Launch, PoolInstance
from quorate.contract.forecasts import DrainForecast
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.reports import Report, ReportedPool, ReportedServices
from quorate.contract.requests import Request, StewardAnswer
from quorate.swarm.state.inventories import NodeInventory, Replicas
from quorate.swarm.state.pool_size import PoolSize

from ...agent.scenes import changed
from ...agent.steward.drain.fake_cluster import DrainCluster

OLD, NEW = Launch("ami-old", "1"), Launch("ami-new", "2")
ORIGINAL = ["i-w1", "i-w2", "i-w3", "i-w4"]


class SimulatedPool(DrainCluster):
    """Four outdated workers. Whenever a command sleeps, the steward and the swarm take a step."""

    def __init__(self, monkeypatch):
        super().__init__(1)
        self.inventories, self.lines = {}, []
        self.pool, self.table = Pool(self), JsonTable(self)
        self.on_step = lambda: None
        clock = SimpleNamespace(sleep=self.step, monotonic=lambda: self.now, time=lambda: 1000 + self.now)
        for module in (follow_request, roll_heartbeat, roll_pool, roll_record, scale_pool, waiting):
            monkeypatch.setattr(module, "time", clock)

    def step(self, seconds):
        if not seconds:
            return
        assert self.now < 600, self.lines
        self.on_step()
        self.pool.launch()
        self.look()

    def store(self, instance, name):
        self.inventories[instance] = NodeInventory((LocalMount(MountKind.VOLUME, name),))

    def snapshot(self):
        found = super().snapshot()
        replicas = {
            service.spec["Name"]: Replicas(
                service.replicas, tuple(task.node for task in service.tasks if task.runs)
            )
            for service in self.swarm.services.values()
        }
        known = replace(
            found.inventories, nodes=found.inventories.nodes | self.inventories, replicas=replicas
        )
        group = found.groups[Pool.name]
        listed = tuple(
            replace(instance, protected=instance.id in self.pool.protected) for instance in group.instances
        )
        if occupancy := found.occupancy:
            labels = {node.id: node.labels for node in found.nodes}
            occupancy = replace(
                occupancy, nodes=tuple(replace(node, labels=labels[node.id]) for node in occupancy.nodes)
            )
        groups = found.groups | {Pool.name: replace(group, instances=listed)}
        return replace(found, inventories=known, groups=groups, occupancy=occupancy)

    def say(self, about, text):
        self.lines.append(f"{about} {text}")

    def roll(self, *, surge=1, resume=False, **options):
        pace, request = roll_pool.Pace(surge, 0.0, resume=resume), Request("", "roll", seconds=20, **options)
        return roll_pool.roll_pool(self.table, self.pool, pace, request, self.say)

    def check_roll(self, **options):
        return roll_pool.plan_roll(self.table, self.pool, roll_pool.Pace(), Request("", "roll", **options))

    def scale(self, size, **options):
        request = Request("", "scale", seconds=20, **options)
        return scale_pool.scale_pool(self.table, self.pool, size, request, self.say)


class Pool:
    pool, cluster, name = "general", "q", "q-worker-general"

    def __init__(self, world):
        self.world, self.desired, self.largest, self.launched = world, 4, 9, 4
        self.members, self.protected = dict.fromkeys(ORIGINAL, OLD), set()
        self.joins, self.writes = True, []

    def launch(self):
        while len(self.members) < self.desired:
            self.launched += 1
            name = f"w{self.launched}"
            self.members[f"i-{name}"] = NEW
            if self.joins:
                host = {"assignment": "general", "zone": "a"}
                self.world.scene = changed(self.world.scene, {"hosts": {name: host}})
                self.world.swarm.available[f"n-{name}"] = "active"

    def size(self):
        states = dict.fromkeys(self.members, "InService")
        return PoolSize(self.desired, 1, self.largest, states, frozenset(self.protected))

    def instances(self):
        return tuple(
            PoolInstance(member, member[2:], "a", datetime.fromtimestamp(int(member[3:]), UTC), launch)
            for member, launch in self.members.items()
        )

    def next_launch(self):
        return NEW

    def warm_instances(self):
        return ()

    def launch_failure(self, since):
        return ""

    def set_desired(self, count):
        assert len(self.members) <= count <= self.largest, "AWS would refuse, or choose an instance itself"
        self.desired = count
        self.writes.append(count)

    def end(self, instance, *, replaced=False):
        name = instance[2:]
        assert not self.world.swarm.tasks_on(f"n-{name}")
        del self.members[instance]
        self.desired -= not replaced
        self.writes.append(instance)
        if self.world.swarm.available.pop(f"n-{name}", None):
            self.world.scene = changed(self.world.scene, {"hosts": {name: None}})


class JsonTable:
    """Documents pass through JSON, as they do in DynamoDB."""

    def __init__(self, world):
        self.world, self.record, self.drains = world, None, []

    def request(self):
        return self.world.request

    def answer(self):
        return self.world.answer and StewardAnswer.from_json(self.world.answer.to_json())

    def post(self, request, after):
        self.world.request = Request.from_json(request.to_json())
        self.drains += [request.nodes] if request.kind == "drain" else []
        return True

    def check(self):
        return self.world.check

    def post_check(self, request):
        self.world.check = Request.from_json(request.to_json())

    def withdraw_check(self, request):
        self.world.check = None

    def forecast(self):
        return self.world.forecast and DrainForecast.from_json(self.world.forecast.to_json())

    def report(self):
        nodes = {f"i-{node[2:]}": state == "active" for node, state in self.world.swarm.available.items()}
        pools = (ReportedPool("general", nodes),)
        return Report(
            1000 + self.world.now,
            "swarm",
            "a1",
            1,
            2,
            "zone",
            pools=pools,
            agent=__version__,
            services=ReportedServices(),
        )

    def node_report(self, instance):
        return None

    def roll(self):
        return self.record

    def begin_roll(self, record):
        self.record = self.record or record
        return self.record is record

    def renew_roll(self, record, previous=None):
        if self.record and self.record.id == (previous or record).id:
            self.record = record
        return self.record is record

    def end_roll(self, record):
        if self.record and self.record.id == record.id:
            self.record = None
