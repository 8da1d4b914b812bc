"""The real `quorate cluster volume` commands against the model. A wait advances the model's clock."""

from dataclasses import replace
from types import SimpleNamespace

from quorate.cli import output
from quorate.cli.cluster.volume import cancel, list_volumes, main, operation, snapshots
from quorate.cluster.volumes import client, listing, local_volume, ownership, repeated_restore
from quorate.cluster.volumes.operator_ebs import OperatorEbs
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import INVENTORY_ITEM
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.cloud.table import Table
from quorate.swarm.state.inventories import Inventories, NodeInventory

from .fake_aws import EPOCH, aws_error
from .world import VolumeWorld

LOCAL_ROWS = [-2.0, -1.0]


class Killed(BaseException):
    """The operator's process is killed."""


class _Ebs(OperatorEbs):
    def __init__(self, operator):
        self._operator = operator

    def _call(self, service, operation, **arguments):
        self._operator.act(operation)
        if operation in {"delete_volume", "create_tags"} and not self._operator.has_recovery_policy:
            raise aws_error("UnauthorizedOperation")
        if operation == "describe_instances":
            cluster = next(found for found in arguments["Filters"] if found["Name"] == "tag:quorate:cluster")
            return {"Reservations": [{}] if {*cluster["Values"]} & self._operator.running_clusters else []}
        return getattr(self._operator.world.aws, operation)(**arguments)


class _Table(Table):
    cluster = "prod"

    def __init__(self, ebs, world):
        super().__init__(ebs, "prod")
        self._world = world

    def plan(self):
        return self._world.plan

    def report(self):
        return SimpleNamespace(volumes=self._world.leader.mover.status.volumes)

    def caller(self):
        return "arn:aws:iam::123456789012:user/operator"


class VolumeOperator:
    """`on_action` is called with the name of each AWS call or login, before it takes effect."""

    def __init__(self, monkeypatch):
        self.world, self.has_recovery_policy = VolumeWorld(tick=0.5), True
        self.on_action, self.actions = lambda name: None, 0
        self.running_clusters = set()
        self.local = {}
        """The names of the local volumes, by instance."""
        for module in (operation, cancel, list_volumes, snapshots):
            monkeypatch.setattr(module, "open_client", self._open_client)
        for module in (client, ownership):
            monkeypatch.setattr(module, "polls", self._polls)
        clocks = SimpleNamespace(time=lambda: EPOCH + self.world.now, monotonic=lambda: self.world.now)
        for module in (client, repeated_restore):
            monkeypatch.setattr(module, "time", clocks)
        monkeypatch.setattr(listing, "running_nodes", lambda table: [])
        monkeypatch.setattr(local_volume, "measure", lambda client, request: 2**30)
        monkeypatch.setattr(local_volume, "stream", self._stream)
        monkeypatch.setattr(local_volume, "remove_local", self._remove_local)

    def run(self, command):
        return main.run(command.split())

    def act(self, name):
        self.actions += 1
        self.on_action(name)

    def deploy_local(self, name="db"):
        """Run a service on a local volume that has LOCAL_ROWS, and return its host."""
        world, mount = self.world, {"Type": "volume", "Source": name}
        template = {"ContainerSpec": {"Mounts": [mount]}, "Placement": {"Constraints": []}}
        world.update(name, {"Name": name, "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": template})
        world.run_until(lambda: world.host_of(name))
        world.committed[name] = list(LOCAL_ROWS)
        self.set_local(world.host_of(name).id, {name})
        return world.host_of(name)

    def set_local(self, instance, names):
        self.local[instance] = names
        nodes = {
            holder: NodeInventory(tuple(LocalMount(MountKind.VOLUME, name) for name in sorted(held)))
            for holder, held in self.local.items()
        }
        self.world.inventories = replace(Inventories(restored=True), nodes=nodes)
        self.world.aws.items[INVENTORY_ITEM] = {"id": {"S": INVENTORY_ITEM}, "document": {"S": encode(nodes)}}

    def _open_client(self, arguments):
        ebs = _Ebs(self)
        timeout = min(getattr(arguments, "timeout", 0), 900)
        return client.VolumeClient(_Table(ebs, self.world), ebs, output.print_event, timeout)

    def _polls(self, interval, timeout=float("inf")):
        began = self.world.now
        while self.world.now - began <= timeout:
            yield self.world.now - began
            self.world.run(interval)

    def _stream(self, client, request):
        self.act("stream")
        self.world.streamed.add(request.name)

    def _remove_local(self, client, request):
        self.act("remove")
        copies = [s["rows"] for s in self.world.aws.snapshots.values() if s["State"] == "completed"]
        assert LOCAL_ROWS in copies, "the local volume is removed before its snapshot has completed"
        self.set_local(request.node, self.local[request.node] - {request.name})
