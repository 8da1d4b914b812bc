"""The model's world: hosts in zones, their swarm, AWS, the agent's processes, and events.

Every external influence is an event, a small JSON object, so that a run can be recorded and replayed, both
here and, where the lab supports it, on real engines.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping
from typing import Any

from quorate.agent.join.boot import RECOVERY_HINT
from quorate.contract.user_data import read_user_data

from .cloud import CLUSTER, ZONES, Cloud, Group
from .elections import Elections
from .events import Events
from .gateways import installed
from .host import Host
from .processes import Clock, Process
from .raft import OLD_ENGINE, Node, Swarm
from .services import Services
from .units import BOOT_SECONDS, Units
from .witness import Witness

TICK_SECONDS = 1.0


class World:
    """A simulated cluster.

    `layout`: managers per zone of ZONES. `skews`: the instances' clock offsets, in launch order. `hold`: how
    many seconds a manager's termination can be delayed. `spot`: the pool uses spot capacity.
    `deregistration`: the load balancers' deregistration delay. `schedulable`: managers run tasks.
    """

    def __init__(
        self,
        layout: tuple[int, ...] = (2, 2, 1),
        workers: int = 1,
        *,
        skews: tuple[float, ...] = (0.0,),
        reuse: bool = False,
        linger: bool = False,
        retain: bool = False,
        blind: bool = False,
        survive: str = "zone",
        hold: float = 86_400.0,
        spot: bool = False,
        schedulable: bool = False,
        deregistration: float = 0.0,
    ) -> None:
        self.clock = Clock()
        self.cloud = Cloud(CLUSTER, reuse, linger, retain, deregistration)
        self.spot, self.schedulable = spot, schedulable
        self.image, self.engine = "works", OLD_ENGINE
        self.hosts: dict[str, Host] = {}
        self.swarms: dict[str, Swarm] = {}
        self.services: dict[str, Services] = defaultdict(Services)  # by the swarm's id
        self.to_be_drained: set[str] = set()  # instances whose nodes an operator has asked to drain
        self.down: set[str] = set()
        self.cut: dict[str, bool] = {}  # partitioned zones: whether AWS is reached from there
        self.faults: list[Mapping[str, str]] = []
        self.workload_faults: dict[str, str] = {}  # by listing: "services" or "tasks"
        self.workers_cut_off = False
        self.cuts_init = False
        self.nonces = 0
        self.destroyed = False
        self.blind = blind  # EC2 calls fail for instances in a zone that is down
        self.broken = False  # the last event did not finish
        self.trace: list[dict[str, Any]] = []
        self.witness = Witness(self)
        self.units, self._elections, self._events = Units(self), Elections(self), Events(self)
        self._skews = skews
        self.zones = ZONES[: len(layout)]
        self.survive = survive
        self.hold = hold
        self.workers = workers
        self.most = sum(layout)  # members, before the last change of the plan or after it
        self._write_plan(layout)
        self._installed = installed(self)

    def close(self) -> None:
        """Kill every process, and restore the agent's real gateways."""
        for host in self.hosts.values():
            for process in host.processes():
                process.kill()
        self._installed.close()

    def _write_plan(self, layout: tuple[int, ...]) -> None:
        self.slots = {
            f"manager-{zone}-{n}": zone
            for zone, count in zip(self.zones, layout, strict=True)
            for n in range(1, count + 1)
        }
        slots = [{"name": s, "zone": z, "group": f"{CLUSTER}-{s}"} for s, z in self.slots.items()]
        document = {
            "schema": 1,
            "cluster": CLUSTER,
            "survive": self.survive,
            "layout": list(layout),
            "zones": list(self.zones),
            "managers_schedulable": self.schedulable,
            "slots": slots,
            "pools": [
                {"name": "general", "group": f"{CLUSTER}-worker-general", "labels": {"tier": "general"}}
            ],
            "launch_hook": "quorate-launch",
            "termination_hook": "quorate-termination",
            "token_parameter": "/q/worker-token",
            "token_key": "arn:key",
            **({"spot_pools": ["general"]} if self.spot else {}),
        }
        self.cloud.table["plan"] = {"id": {"S": "plan"}, "document": {"S": json.dumps(document)}}
        for slot, zone in self.slots.items():
            name = f"{CLUSTER}-{slot}"
            self.cloud.groups.setdefault(name, Group(name, "manager", slot, (zone,), 0))
        name = f"{CLUSTER}-worker-general"
        self.cloud.groups.setdefault(name, Group(name, "worker", "general", self.zones, 0))

    # Connectivity

    def connected(self, first: Host, other: Host) -> bool:
        if not (first.on and other.on):
            return False
        if self.workers_cut_off and first.user_data.manages != other.user_data.manages:
            return False
        return first.zone == other.zone or not ({first.zone, other.zone} & self.cut.keys())

    def host_of(self, node: Node) -> Host | None:
        host = self.hosts.get(node.instance)
        return host if host is not None and host.node == node.id else None

    def hear(self, host: Host, node: Node) -> bool:
        """Whether the host reaches the node's engine."""
        other = self.host_of(node)
        return other is not None and not other.removed and self.connected(host, other)

    def running_host(self) -> Host:
        assert self.clock.running is not None
        return self.hosts[self.clock.running.name.split()[1]]

    def fault_of(self, instance: str, service: str) -> str | None:
        if self.cut.get(self.hosts[instance].zone, True) is False:
            return "cut"
        for fault in self.faults:
            if fault.get("host") in {None, instance} and fault["service"] in {"*", service}:
                return fault["kind"]
        return None

    # Time

    def pass_by(self, seconds: float) -> None:
        """Advance the clock by this many seconds, running each process when it is due."""
        end = self.clock.now + seconds
        self.tick()
        while True:
            due = [p for h in self.hosts.values() for p in h.processes() if not p.frozen]
            first = min(due, key=lambda p: (p.due, p.name), default=None)
            at = min(max(first.due, self.clock.now) if first else end, self._next_tick, end)
            self.clock.now = max(self.clock.now, at)
            if at >= self._next_tick:
                self.tick()
            elif first is not None and first.due <= self.clock.now:
                self.turn(first)
            if self.clock.now >= end and not (first and first.due <= self.clock.now):
                return

    def turn(self, process: Process, calls: int | None = None) -> None:
        process.turn(calls)
        self.units.reap()
        self.witness.check()

    def tick(self) -> None:
        """Advance AWS, Swarm and the units by one tick."""
        self._next_tick = self.clock.now + TICK_SECONDS
        self.cloud.zones_without_launches = set(self.down)
        for instance in self.cloud.tick(self.clock.now):
            self._born(instance.id)
        self._elections.tick()
        self._events.end_detached()
        for host in self.hosts.values():
            self.units.tick(host)
        self.witness.check()

    _next_tick = 0.0

    def _born(self, instance: str) -> None:
        machine = self.cloud.instances[instance]
        group = self.cloud.groups[machine.group]
        manages = group.role == "manager"
        document = {
            "schema": 1,
            "cluster": CLUSTER,
            "role": group.role,
            "region": "r",
            "table": CLUSTER,
            "token_parameter": "/q/worker-token",
            "token_key": "arn:key" if manages else None,
            "group": machine.group,
            "slot": group.assignment if manages else None,
            "pool": None if manages else group.assignment,
            "launch_hook": "quorate-launch",
            "termination_hook": "quorate-termination",
            "overlay_cidr": "10.128.0.0/12",
        }
        host = Host(
            self, instance, machine.address, machine.zone, read_user_data(json.dumps(document).encode())
        )
        host.skew = self._skews[len(self.hosts) % len(self._skews)]
        host.join_due, host.image = self.clock.now + BOOT_SECONDS, self.image
        host.engine = self.engine
        self.hosts[instance] = host

    # Events

    def do(self, **event: Any) -> None:
        """Apply one event, and record it in the trace."""
        self.trace.append(event)
        self.broken = True
        arguments = {key: value for key, value in event.items() if key != "do"}
        getattr(self._events, event["do"].replace(" ", "_"))(**arguments)
        self.units.reap()
        self.tick()
        self.broken = False

    def in_slot(self, where: str) -> Host | None:
        """Return the host of a slot (`manager-…`), of the leader, of the claim's owner, or of a worker."""
        claim = self.cloud.table.get("claim", {})
        running = [host for host in self.hosts.values() if not self.cloud.instances[host.instance].ended]
        for host in reversed(running):
            if where in {host.user_data.slot, host.instance}:
                return host
            if where == "owner" and claim.get("owner", {}).get("S") == host.instance:
                return host
            if where == "worker" and not host.user_data.manages:
                return host
            if where == "leader" and any(s.leader and s.leader == host.node for s in self.swarms.values()):
                return host
        return None

    # State queries

    def cluster(self) -> Swarm | None:
        """Return the swarm that was published."""
        return self.swarms[self.witness.published[0]] if self.witness.published else None

    def lost(self) -> bool:
        """Return whether a majority of the members is permanently gone."""
        swarm = self.cluster()
        if swarm is None:
            return False
        survivors = [
            n for n in swarm.members() if self.host_of(n) and not self.cloud.instances[n.instance].ended
        ]
        return len(survivors) < swarm.majority

    def reasons(self) -> list[str]:
        """Return the lines of joins and stewards about a swarm without a leader."""
        lines = [line for h in self.hosts.values() for j in h.journals.values() for line in j.lines]
        reasons = RECOVERY_HINT, "cannot reach a leader", "Refusing to create a second swarm"
        return [line for line in lines if any(reason in line for reason in reasons)]

    def managers_healthy(self) -> bool:
        """Return whether each slot has exactly one voter, which responds and whose instance is in service."""
        swarm = self.cluster()
        if swarm is None or swarm.leader is None:
            return False
        members = swarm.members()
        return sorted(n.labels.get("quorate.slot", "?") for n in members) == sorted(self.slots) and all(
            n.heard and self.cloud.instances[n.instance].stays for n in members
        )

    def troubles(self) -> list[str]:
        """List what keeps the cluster from being healthy, or from being gone if it was destroyed."""
        if self.destroyed:
            return [
                f"{instance.id} is {instance.lifecycle}"
                for instance in self.cloud.instances.values()
                if instance.lifecycle
            ]
        swarm = self.cluster()
        if swarm is None or swarm.leader is None:
            return ["there is no leader"]
        found = [
            f"{n.id} has not changed its role yet"
            for n in swarm.nodes.values()
            if (n.role == "manager") != n.raft
        ]
        found += [f"{n.id} is not Ready" for n in swarm.nodes.values() if not n.heard]
        found += [f"{n.id} lacks the log" for n in swarm.members() if not n.has_log]
        found += [f"the swarm has the label {label}" for label in swarm.spec["Labels"]]
        held = sorted(n.labels.get("quorate.slot", "?") for n in swarm.members())
        if held != sorted(self.slots):
            found.append(f"members hold {held}")
        workers = [n for n in swarm.nodes.values() if not n.raft]
        if len(workers) != self.workers or any(not self._is_as_asked(node) for node in workers):
            found.append(f"workers: {workers}")
        found += self.services[swarm.id].troubles()
        listed = [instance for instance in self.cloud.instances.values() if instance.lifecycle is not None]
        found += [
            f"{instance.id} is {instance.lifecycle}"
            for instance in listed
            if instance.lifecycle != "InService"
        ]
        for node in swarm.nodes.values():
            if self.cloud.instances[node.instance].lifecycle != "InService":
                found.append(f"{node.id} is {node.instance}")
        if self.cloud.parameter != swarm.token:
            found.append("the published token is not the swarm's")
        claim = self.cloud.table.get("claim", {})
        addresses = {address["S"] for address in claim["addresses"]["L"]} if "addresses" in claim else set()
        if addresses != {f"{n.address}:2377" for n in swarm.members() if n.heard}:
            found.append(f"published addresses are {addresses}")
        return found

    def _is_as_asked(self, node: Node) -> bool:
        """Return whether a worker is active, or was drained at an operator's request."""
        requested = node.drained or node.instance in self.to_be_drained
        return node.availability == "active" or (requested and node.availability == "drain")
