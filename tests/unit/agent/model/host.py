"""A host: an engine with a disk, and the units that start join and steward on it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.contract.inventory import LocalMount
from quorate.contract.user_data import UserData
from quorate.swarm.state.proof import PROOF_CONFIG

from .processes import InjectedBug
from .raft import OLD_ENGINE, Node, Swarm

if TYPE_CHECKING:
    from .processes import Process
    from .world import World


class EngineError(Exception):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status = status


class EngineTimeout(Exception):
    """Raised where the engine does not respond within `seconds`."""

    def __init__(self, seconds: float = 5.0) -> None:
        super().__init__(seconds)
        self.seconds = seconds


@dataclass
class Lines(Journal):
    """A journal that stores its lines."""

    lines: list[str] = field(default_factory=list)

    def emit(self, text: str, *_: object) -> None:
        self.lines.append(text)


@dataclass
class Host:
    """A host with its disk, engine and agent processes.

    `swarm` and `node`: the membership on its disk. `heard_leader`: it has reached a leader since it started.
    `removed`: the swarm no longer has its node, which the engine, like a real one, does not report. `served`:
    its disk records that AWS put it in service. `image`: "works", "engine fails" or "no agent".
    """

    world: World
    instance: str
    address: str
    zone: str
    user_data: UserData
    skew: float = 0.0
    powered: bool = True
    swarm: str | None = None
    node: str | None = None
    manages: bool = False
    removed: bool = False
    pending: bool = False
    heard_leader: bool = True
    join: Process | None = None
    steward: Process | None = None
    join_due: float | None = None
    steward_due: float | None = None
    journals: dict[str, Lines] = field(default_factory=dict)
    lose_answer: bool = False
    served: bool = False
    image: str = "works"
    engine: str = OLD_ENGINE
    boots: int = 0
    mounts: tuple[LocalMount, ...] = ()
    runs_until: float = 0.0
    """When a host loses power whose instance EC2 already reports as terminated."""

    @property
    def identity(self) -> InstanceIdentity:
        return InstanceIdentity(self.instance, self.address)

    @property
    def on(self) -> bool:
        ended = self.world.cloud.instances[self.instance].ended and self.world.clock.now >= self.runs_until
        return self.powered and not ended and self.zone not in self.world.down

    @property
    def state(self) -> str:
        if self.pending:
            return "pending"
        if self.swarm is None:
            return "inactive"
        return "active" if self.heard_leader else "pending"

    def processes(self) -> list[Process]:
        return [p for p in (self.join, self.steward) if p is not None and not p.ended]

    def journal(self, unit: str) -> Lines:
        return self.journals.setdefault(unit, Lines(unit, quiet=True))

    # The engine API

    def info(self) -> dict[str, Any]:
        active = self.state == "active"
        return {
            "Swarm": {
                "LocalNodeState": self.state,
                "NodeID": self.node or "",
                "ControlAvailable": active and self.manages,
                "Cluster": {"ID": self.swarm} if active and self.manages else None,
                "Error": "",
                "RemoteManagers": self._peers() if active else None,
            }
        }

    def _peers(self) -> list[dict[str, str]]:
        swarm = self.world.swarms[self.swarm]
        addresses = {node.id: node.address for node in swarm.members()}
        addresses |= dict.fromkeys(swarm.orphans, "192.0.2.1")
        return [{"NodeID": node, "Addr": f"{address}:2377"} for node, address in addresses.items()]

    def _led(self) -> tuple[Swarm, dict[str, Node], str | None]:
        """Return the swarm, its nodes and its leader, which is None for a stale, partitioned leader."""
        if self.swarm is None or self.state != "active" or not self.manages:
            raise EngineError(503, "This node is not a swarm manager")
        swarm = self.world.swarms[self.swarm]
        if swarm.leader is not None and self.world.hear(self, swarm.nodes[swarm.leader]):
            return swarm, swarm.nodes, swarm.leader
        for believer, belief in swarm.beliefs.items():
            if self.world.hear(self, belief.nodes[believer]):
                return swarm, belief.nodes, None
        raise EngineError(503, "The swarm does not have a leader")

    def _believer(self, swarm: Swarm) -> str:
        return next(b for b, belief in swarm.beliefs.items() if self.world.hear(self, belief.nodes[b]))

    def inspect_swarm(self) -> dict[str, Any]:
        swarm, _, _ = self._led()
        return {
            "ID": swarm.id,
            "JoinTokens": {"Worker": swarm.token},
            "Spec": swarm.spec,
            "Version": {"Index": swarm.spec_version},
        }

    def _update_swarm(self, version: int, spec: dict[str, Any]) -> None:
        swarm, _, leader = self._led()
        if leader is None or swarm.frozen:
            raise EngineTimeout
        if version != swarm.spec_version:
            raise EngineError(500, "rpc error: update out of sequence")
        swarm.spec, swarm.spec_version = spec, version + 1

    def nodes(self) -> list[dict[str, Any]]:
        swarm, nodes, leader = self._led()
        raws = [node.raw(leader or self._believer(swarm)) for node in nodes.values()]
        self.world.witness.heard_nodes(raws)
        return raws

    def inspect_node(self, node: str) -> dict[str, Any]:
        swarm, nodes, leader = self._led()
        if node not in nodes:
            raise EngineError(404, f"node {node} not found")
        return nodes[node].raw(leader or self._believer(swarm))

    def update_node(self, node: str, version: int, spec: dict[str, Any]) -> None:
        swarm, nodes, leader = self._led()
        if leader is None or swarm.frozen:
            raise EngineTimeout
        if node not in nodes:
            raise EngineError(404, f"node {node} not found")
        stored = nodes[node]
        if stored.version != version:
            raise EngineError(500, "rpc error: update out of sequence")
        if stored.role == "manager" and spec["Role"] == "worker" and not stored.raft:
            raise EngineError(404, "can't find manager in raft memberlist")
        self.world.witness.committed(swarm, stored, spec)
        if stored.role == "manager" and spec["Role"] == "worker" and not swarm.may_remove(stored):
            raise EngineError(400, "can't remove member from the raft: this would result in a loss of quorum")
        with self.world.witness.checking_tasks(swarm, stored):
            self.world.services[swarm.id].write_node(node, spec["Availability"])
        if spec["Role"] != stored.role:
            stored.role, stored.since = spec["Role"], self.world.clock.now
        stored.availability, stored.labels = spec["Availability"], dict(spec["Labels"])
        stored.name = spec["Name"]
        stored.version += 1

    def inspect_config(self, name: str) -> dict[str, Any]:
        swarm, _, _ = self._led()
        if swarm.proof is None or swarm.proof["Spec"]["Name"] != name:
            raise EngineError(404, f"config {name} not found")
        return swarm.proof

    def _write_proof(self, path: str, spec: dict[str, Any]) -> None:
        swarm, _, leader = self._led()
        if leader is None or swarm.frozen:
            raise EngineTimeout
        version = swarm.proof["Version"]["Index"] if swarm.proof else 0
        if path == "/configs/create":
            if swarm.proof:
                raise EngineError(409, f"config {spec['Name']} already exists")
        elif path != f"/configs/proof/update?version={version}":
            raise EngineError(500, "rpc error: update out of sequence")
        self.world.witness.proved()
        swarm.proof = {"ID": "proof", "Version": {"Index": version + 1}, "Spec": spec}

    def remove_node(self, node: str, force: bool = False) -> None:
        swarm, nodes, leader = self._led()
        if leader is None or swarm.frozen:
            raise EngineTimeout
        if node not in nodes:
            raise EngineError(404, f"node {node} not found")
        if nodes[node].raft:
            raise EngineError(400, "node is a cluster manager and is a member of the raft cluster")
        self.world.witness.removed(swarm, nodes[node])
        del nodes[node]

    def _read_workload(self, listing: str) -> None:
        self.world.witness.read_workload(listing)
        match self.world.workload_faults.get(listing):
            case "error":
                raise EngineError(500, "rpc error: received message larger than max")
            case "timeout":
                raise EngineTimeout
            case "bug":
                raise InjectedBug

    def services(self, filters: Any = None) -> list[dict[str, Any]]:
        swarm, _, _ = self._led()
        self._read_workload("services")
        return self.world.services[swarm.id].services(filters)

    def tasks(self, filters: dict[str, Any]) -> list[dict[str, Any]]:
        swarm, nodes, _ = self._led()
        self._read_workload("tasks")
        services = self.world.services[swarm.id]
        filters = {key: [value] if isinstance(value, str) else value for key, value in filters.items()}
        for kind, existing in (("node", nodes), ("service", services.wanted)):
            for name in filters.get(kind, ()):
                if name not in existing:
                    raise EngineError(404, f"{kind} {name} not found")
        if "service" in filters:
            self.world.witness.heard_tasks(swarm)
        return services.tasks(filters)

    def inspect_task(self, task_id: str) -> dict[str, Any]:
        swarm, _, _ = self._led()
        self._read_workload("tasks")
        for task in self.world.services[swarm.id].tasks({}):
            if task["ID"] == task_id:
                return task
        raise EngineError(404, f"task {task_id} not found")

    def iter_tasks(self, filters: dict[str, Any]) -> Iterator[dict[str, Any]]:
        return iter(self.tasks(filters))

    def _update_service(self, service: str, version: int, spec: dict[str, Any]) -> None:
        swarm, _, leader = self._led()
        if leader is None or swarm.frozen:
            raise EngineTimeout
        if service not in self.world.services[swarm.id].wanted:
            raise EngineError(404, f"service {service} not found")
        self.world.witness.wrote_service(service)
        with self.world.witness.checking_tasks(swarm):
            if not self.world.services[swarm.id].update(service, version, spec):
                raise EngineError(500, "rpc error: update out of sequence")

    def networks(self) -> list[dict[str, Any]]:
        swarm, _, _ = self._led()
        ingress = {"Name": "ingress", "Scope": "swarm", "Driver": "overlay", "Ingress": True}
        pools = {"Config": [{"Subnet": swarm.ingress}]}
        return [{**ingress, "Id": swarm.ingress, "IPAM": pools}] if swarm.ingress else []

    def inspect_network(self, network: str) -> dict[str, Any]:
        swarm, _, _ = self._led()
        if network != swarm.ingress:
            raise EngineError(404, f"network {network} not found")
        return {"Peers": [{"IP": "10.0.0.1"}]}

    def remove_network(self, network: str) -> None:
        swarm, _, _ = self._led()
        if network != swarm.ingress:
            raise EngineError(404, f"network {network} not found")
        swarm.ingress = None

    def _create_ingress(self, spec: dict[str, Any]) -> None:
        swarm, _, _ = self._led()
        if swarm.ingress:
            raise EngineError(409, "network with name ingress already exists")
        swarm.ingress = spec["IPAM"]["Config"][0]["Subnet"]

    def _leave(self) -> None:
        if self.swarm is not None and self.manages:
            swarm = self.world.swarms[self.swarm]
            if swarm.leader == self.node:
                swarm.leader, swarm.leaderless_since = None, self.world.clock.now
        self.swarm = self.node = None
        self.manages = self.removed = self.pending = False
        self.heard_leader = True

    def post(self, path: str, body: dict[str, Any] | None) -> Any:  # noqa: PLR0911 - one per path
        if path.startswith("/swarm/leave"):
            return self._leave()
        assert body is not None
        if path.startswith("/swarm/update"):
            return self._update_swarm(int(path.partition("=")[2]), body)
        if path.startswith("/configs/") and body["Name"] == PROOF_CONFIG:
            return self._write_proof(path, body)
        if path == "/networks/create":
            return self._create_ingress(body)
        if path.startswith("/services/"):
            _, _, service, update = path.split("/")
            return self._update_service(service, int(update.partition("=")[2]), body)
        if self.swarm is not None or self.pending:
            raise EngineError(503, "This node is already part of a swarm")
        if path == "/swarm/init":
            return self._init()
        self._join(body["RemoteAddrs"], body["JoinToken"])
        return None

    def _init(self) -> str:
        world = self.world
        swarm = Swarm(f"s{len(world.swarms) + 1}", "")
        swarm.rotate()
        world.swarms[swarm.id] = swarm
        node = swarm.add(self.instance, self.address, self.engine)
        node.role, node.raft, swarm.leader = "manager", True, node.id
        self.swarm, self.node, self.manages, self.heard_leader = swarm.id, node.id, True, True
        if world.cuts_init:
            world.cuts_init, swarm.signs, self.powered = False, False, False
            raise EngineTimeout
        return node.id

    def _join(self, addresses: list[str], token: str) -> None:
        for other in self.world.hosts.values():
            if f"{other.address}:2377" not in addresses or not self.world.connected(self, other):
                continue
            try:
                swarm, _, leader = other._led()
            except EngineError:
                continue
            if leader is None:
                continue
            if token != swarm.token:
                raise EngineError(400, "invalid join token")
            if not swarm.signs:
                break
            node = swarm.add(self.instance, self.address, self.engine)
            self.swarm, self.node, self.manages, self.heard_leader = swarm.id, node.id, False, True
            return
        self.pending = True
        raise EngineError(500, "Timeout was reached before node joined")
