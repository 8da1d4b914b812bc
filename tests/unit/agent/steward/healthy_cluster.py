"""A healthy model cluster with the real observer, whose AWS calls are recorded."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from quorate.agent.metadata import InstanceIdentity
from quorate.agent.steward.membership.check_voters import VoterCheck
from quorate.agent.steward.observe import Observer
from quorate.contract.user_data import read_user_data
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.state.snapshot import Node, Snapshot
from quorate.swarm.state.swarm_spec import SwarmSpec

from ..model.cloud import Refusal
from ..model.world import World

READY = {"state": {"S": "READY"}, "cluster_id": {"S": "c"}, "addresses": {"L": []}}
ME = "i-01"
USER_DATA = b"""{"schema": 1, "cluster": "q", "role": "manager", "region": "r", "table": "q",
"token_parameter": "/q/worker-token", "token_key": "arn:key", "group": "q-manager-use1-az1-1",
"slot": "manager-use1-az1-1",
"pool": null, "launch_hook": "quorate-launch", "termination_hook": "quorate-termination",
"overlay_cidr": "10.128.0.0/12"}"""


@dataclass
class RecordingAws(Aws):
    """The model's cloud, with a record of all calls.

    `silent`: zones for which EC2 does not respond. `failing`: operations for which AWS does not respond.
    """

    world: World
    silent: set[str] = field(default_factory=set)
    failing: set[str] = field(default_factory=set)
    calls: list[tuple[str, Mapping[str, Any]]] = field(default_factory=list)

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        self.calls.append((operation, arguments))
        if operation in self.failing:
            raise Unknown(f"{service} {operation}: AWS did not answer")
        if operation == "describe_instances":
            requested = set(arguments.get("InstanceIds") or arguments["Filters"][0]["Values"])
            instances = self.world.cloud.instances.values()
            if any(
                instance.zone in self.silent and {instance.id, instance.address} & requested
                for instance in instances
                if instance.id != ME
            ):
                raise Unknown("ec2 describe_instances: AWS did not answer")
        try:
            return getattr(self.world.cloud, operation)(**arguments)
        except Refusal as refusal:
            raise Unknown(f"{refusal.code}: {refusal.message}") from refusal

    def count_ec2_calls(self) -> int:
        """Return the number of `describe_instances` calls since the last count."""
        count = sum(operation == "describe_instances" for operation, _ in self.calls)
        self.calls.clear()
        return count


class HealthyCluster:
    """A healthy cluster of five managers and some workers, with an observer on one manager."""

    def __init__(self, workers: int = 2) -> None:
        self.world = World(workers=workers)
        self.world.close()
        cloud = self.world.cloud
        for group in cloud.groups.values():
            group.desired = workers if group.role == "worker" else 1
        while cloud.tick(0.0):
            pass
        for instance in cloud.instances.values():
            instance.lifecycle = "InService"
        cloud.table["claim"] = {"id": {"S": "claim"}, **READY}
        self.nodes = {instance.id: self._node(instance.id) for instance in cloud.instances.values()}
        self.aws = RecordingAws(self.world)
        self.now = 0.0
        self.observer = self.new_observer()

    def _node(self, instance: str) -> Node:
        machine = self.world.cloud.instances[instance]
        group = self.world.cloud.groups[machine.group]
        role, kind = group.role, "slot" if group.role == "manager" else "pool"
        labels = {"quorate.instance": machine.id, "quorate.zone": machine.zone, "quorate.role": role}
        labels[f"quorate.{kind}"] = group.assignment
        return Node(f"n-{machine.id}", machine.address, role=role, labels=labels, name=machine.id)

    def new_observer(self) -> Observer:
        engine: Any = SimpleNamespace(
            inspect_swarm=lambda: ("c", "token", SwarmSpec()),
            nodes=lambda: tuple(self.nodes.values()),
            tasks_alive=lambda node: 0,
            services=lambda label: [],
            tasks=lambda nodes: [],
        )
        metadata: Any = SimpleNamespace(vpc=lambda: "vpc-1")
        own = InstanceIdentity(ME, self.world.cloud.instances[ME].address)
        user_data = read_user_data(USER_DATA)
        voters, clock = VoterCheck(Path("no-root")), lambda: self.now
        return Observer(user_data, own, engine, self.aws, metadata, voters, clock=clock, wall_clock=clock)

    def look(self) -> Snapshot:
        return self.observer.look("n-i-01")

    def poll_by_zone(self) -> Snapshot:
        """Poll as a steward does after a zone has failed to respond."""
        observer = self.new_observer()
        observer._instances.zones_answered = False
        return observer.look("n-i-01")
