"""Simulated Auto Scaling groups and swarm on a virtual clock, driven by the real leader code.

`decide`, the applier and the pool scaler run unmodified; `PlayedPools` fakes the engine, AWS and the table.
It rejects what AWS rejects, and fails the test on any harmful call.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Applier, Leadership
from quorate.agent.steward.autoscale.pool_scaler import PoolScaler
from quorate.agent.steward.autoscale.scaling_report import DecisionLog
from quorate.agent.steward.data.collector import InventoryCollector
from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.memory import Memory
from quorate.contract.inventory import LocalMount, MountKind, write_inventory
from quorate.contract.listeners import PlannedListener
from quorate.contract.plan import Plan, PlannedPool, PlannedSlot, PoolVolumes
from quorate.contract.pool_scaling import AutoscaledPool, NodeType, PoolHold
from quorate.contract.requests import Request, StewardAnswer
from quorate.errors import Unknown
from quorate.swarm.docker.client import read_node
from quorate.swarm.metrics.pages import FetchedPage
from quorate.swarm.state.demand import Demand, PendingTask, TaskSummary, read_pending
from quorate.swarm.state.ingress import IngressState
from quorate.swarm.state.services import SwarmService, Workload, read_service, read_task
from quorate.swarm.state.snapshot import Group, GroupInstance, Instance, Node, Requests, Snapshot

from .reservation_swarm import GIB, Member, ReservationSwarm

ZONES = ("a", "b", "c")
EPOCH = 1_800_000_000.0
BOOT_SECONDS = 90
WAKE_SECONDS = 2
LISTENER = PlannedListener(
    name="http", port=80, protocol="tcp", target=80, target_group="targets", balancer="q", sources=(),
    groups=("q-worker-web",), client_address="none", health_port=81, health_path="/", own_health=False,
)  # fmt: skip


@dataclass
class Fleet:
    """A pool and its group. `fault`: `no capacity`, `no join` (its hook abandons it) or `no label`."""

    name: str = "web"
    desired: int = 2
    least: int = 0
    most: int = 20
    cpus: int = 2
    memory: int = 8
    price: float = 0.1
    zones: tuple[str, ...] = ZONES
    labels: Mapping[str, str] = field(default_factory=dict)
    autoscale: bool = True
    headroom: bool = False
    zone_headroom: bool = False
    unneeded: int = 600
    fault: str = ""
    suspended: frozenset[str] = frozenset()
    failed_at: float = -1.0
    disposable: tuple[str, ...] = ()
    replicated: tuple[str, ...] = ()

    @property
    def group(self) -> str:
        return f"q-worker-{self.name}"

    def planned(self) -> AutoscaledPool:
        types = (NodeType(f"{self.name}.large", self.cpus, self.memory * GIB, self.price),)
        return AutoscaledPool(
            self.name,
            self.least,
            self.most,
            self.zones,
            types,
            self.headroom,
            self.zone_headroom,
            self.unneeded,
        )


@dataclass
class Machine:
    id: str
    group: str
    zone: str
    address: str
    launched: float
    lifecycle: str = "Pending:Wait"
    protected: bool = False
    fault: str = ""


class PlayedPools:
    """`calls` records each resize as (time, pool, desired capacity or terminated instance)."""

    def __init__(self, *fleets: Fleet, seed: int = 1) -> None:
        self.fleets = {fleet.name: fleet for fleet in fleets or (Fleet(),)}
        self.swarm = ReservationSwarm(seed)
        self.machines: dict[str, Machine] = {}
        self.now = 0.0
        self.calls: list[tuple[float, str, int | str]] = []
        self.machine_seconds = 0.0
        self.zones_down: set[str] = set()
        self.holds: dict[str, PoolHold] = {}
        self.roll: Request | None = None
        self.requests = Requests()
        self.aws_answers, self.cut_off = True, False
        self.stale_groups: dict[str, Group] | None = None
        self.passes_check: Callable[[Member], bool] | None = None  # None: there is no load balancer
        self.stored = {}
        self.deleted: list[str] = []  # the volumes of the instances that the leader terminated
        self._numbers, self._news = count(1), False
        for zone in ZONES:
            self._join(self._launch(f"q-manager-{zone}-1", zone), Fleet()).manager = True
        for fleet in self.fleets.values():
            while len(self.staying(fleet.name)) < fleet.desired:
                self._join(self._launch(fleet.group, self._next_zone(fleet)), fleet)
        self.elect()
        self.run(1)

    # Test controls and queries

    def elect(self) -> None:
        """Start the term of a new leader with no remembered state."""
        fake: Any = self
        journal, clock = Journal("steward", quiet=True), lambda: self.now
        self.log, self.memory = DecisionLog(journal), Memory()
        self.scaler = PoolScaler(fake, fake, fake, self.log, clock)
        self.collector = InventoryCollector(fake, fake, journal, clock, self._fetch, lambda work: work())
        self._applier = Applier(fake, fake, fake, fake, journal, Leadership(fake, fake, journal), clock)
        self._next_look = self._next_wake = self.now

    def run(self, seconds: float, each_second: Callable[[], object] = lambda: None) -> None:
        end = self.now + seconds
        while self.now < end:
            each_second()
            self._auto_scale()
            self.swarm.schedule(EPOCH + self.now)
            if self._news or self.now >= self._next_look or self._woken():
                self._news = False
                self._make_pass()
            self.machine_seconds += len(self.machines) - len(ZONES)
            self.now += 1

    def until(self, condition: Callable[[], object], seconds: float = 3600) -> float:
        """Run until the condition is true, and return the elapsed seconds."""
        began = self.now
        while not condition():
            assert self.now - began < seconds, (self.calls, self.scaler.reported, self.scaler.notes)
            self.run(1)
        return self.now - began

    def staying(self, pool: str = "web") -> list[Machine]:
        members = (machine for machine in self.machines.values() if machine.group == self.fleets[pool].group)
        return [machine for machine in members if machine.lifecycle != "Terminating:Wait"]

    def workers(self, availability: str = "active") -> list[Member]:
        return [n for n in self.swarm.nodes.values() if not n.manager and n.availability == availability]

    def sizes(self) -> dict[str, int]:
        return {name: fleet.desired for name, fleet in self.fleets.items()}

    def said(self) -> str:
        """Return the current scaling report, one entry per line."""
        reasons = (pool.reason for pool in self.scaler.reported)
        return "\n".join((*(decision.text for decision in self.log.decisions), *reasons, *self.scaler.notes))

    def silence(self, nodes: Iterable[Member], *, ready: bool = False) -> None:
        for node in nodes:
            node.ready = ready
        self.swarm.changed = self._news = True

    def lose_zone(self, zone: str) -> None:
        """Fail a zone. Its instances still report `running`, and launches go to other zones."""
        self.zones_down.add(zone)
        self.silence(node for node in self.swarm.nodes.values() if self.machines[node.id].zone == zone)

    # Auto Scaling

    def _next_zone(self, fleet: Fleet) -> str:
        counts = Counter(machine.zone for machine in self.staying(fleet.name))
        # AWS does not document how it breaks a tie between zones, so differ from the leader's guess.
        return min(sorted(set(fleet.zones) - self.zones_down, reverse=True), key=counts.__getitem__)

    def _launch(self, group: str, zone: str, fault: str = "") -> Machine:
        number = next(self._numbers)
        address = f"10.0.{number // 250}.{number % 250}"
        machine = Machine(f"i-{number:04}", group, zone, address, self.now, fault=fault)
        self.machines[machine.id] = machine
        return machine

    def _join(self, machine: Machine, fleet: Fleet) -> Member:
        machine.lifecycle, self._news = "InService", True
        # The kernel takes some of the memory.
        self.swarm.nodes[machine.id] = Member(machine.id, machine.address, fleet.cpus, fleet.memory * 0.95)
        return self.swarm.nodes[machine.id]

    def _auto_scale(self) -> None:
        for fleet in self.fleets.values():
            staying = self.staying(fleet.name)
            for machine in (machine for machine in staying if machine.lifecycle == "Pending:Wait"):
                if machine.fault != "no join" and self.now - machine.launched >= BOOT_SECONDS:
                    self._join(machine, fleet)
                elif self.now - machine.launched >= 3 * BOOT_SECONDS:
                    machine.lifecycle = "Terminating:Wait"
            for _ in range(fleet.desired - len(staying)):
                if fleet.fault == "no capacity" or set(fleet.zones) <= self.zones_down:
                    fleet.failed_at = EPOCH + self.now
                elif "Launch" not in fleet.suspended:
                    self._launch(fleet.group, self._next_zone(fleet), fleet.fault)

    def groups(self) -> dict[str, Group]:
        def listed(group: str) -> tuple[GroupInstance, ...]:
            members = (machine for machine in self.machines.values() if machine.group == group)
            return tuple(
                GroupInstance(m.id, m.lifecycle, zone=m.zone, protected=m.protected) for m in members
            )

        groups = [Group(name, 1, listed(name)) for name in (f"q-manager-{zone}-1" for zone in ZONES)]
        for fleet in self.fleets.values():
            group = Group(
                fleet.group, fleet.desired, listed(fleet.group), largest=fleet.most, smallest=fleet.least
            )
            stopped = "by a user" if "Launch" in fleet.suspended else None
            groups.append(
                replace(
                    group,
                    suspended=fleet.suspended | {"AZRebalance"},
                    zones=fleet.zones,
                    launches_nothing=stopped,
                )
            )
        return {group.name: group for group in groups}

    # The leader's loop

    def snapshot(self) -> Snapshot:
        zones: dict[Any, dict[str, Instance]] = {zone: {} for zone in ZONES}
        for machine in self.machines.values():
            # The steward matches a node to its instance by the EC2 address.
            address = None if machine.fault == "no label" else machine.address
            zones[machine.zone][machine.id] = Instance(machine.id, "running", address, machine.zone)
        leader = next(node.id for node in self.swarm.nodes.values() if node.manager and node.ready)
        nodes = tuple(
            replace(read_node(node.raw()), leader=node.id == leader) for node in self.swarm.nodes.values()
        )
        return Snapshot(
            now=self.now,
            utc=EPOCH + self.now,
            node_id=leader,
            instance_id=leader,
            cluster_id="cluster",
            nodes=nodes,
            plan=self._plan(),
            groups=(self.stale_groups or self.groups()) if self.aws_answers else None,
            zones=zones,
            tasks={node.id: len(node.tasks) for node in self.swarm.nodes.values()},
            requests=self.requests,
            ingress=self._ingress(),
            workload=self._workload(),
            occupancy=self.demand().occupancy if self.requests.needs_occupancy else None,
        )

    def _plan(self) -> Plan:
        return Plan(
            cluster="q",
            survive="zone",
            zones=ZONES,
            slots=tuple(PlannedSlot(f"manager-{zone}-1", zone, f"q-manager-{zone}-1") for zone in ZONES),
            pools=tuple(PlannedPool(fleet.name, fleet.group, fleet.labels) for fleet in self.fleets.values()),
            autoscaled=tuple(fleet.planned() for fleet in self.fleets.values() if fleet.autoscale),
            pool_volumes=tuple(PoolVolumes(f.name, f.disposable, f.replicated) for f in self.fleets.values()),
            drain_seconds=120,
            listeners=(LISTENER,) if self.passes_check else (),
            launch_hook="launch",
            termination_hook="termination",
            token_parameter="/q/worker-token",
            token_key="key",
        )

    def _ingress(self) -> IngressState:
        """Return the labelled nodes as targets; the others have been deregistered."""
        if (passes := self.passes_check) is None:
            return IngressState()
        labelled = (node for node in self.swarm.nodes.values() if "quorate.ingress" in node.labels)
        return IngressState(
            {"targets": {node.id: "healthy" if passes(node) else "unhealthy" for node in labelled}}
        )

    def _workload(self) -> Workload:
        """Return all services if any is affected, which is more than the observer reads."""
        marked = any("quorate.unneeded" in node.labels for node in self.swarm.nodes.values())
        moving = any("quorate.moving" in app.spec["Labels"] for app in self.swarm.apps.values())
        terminating = any(machine.lifecycle == "Terminating:Wait" for machine in self.machines.values())
        apps = self.swarm.apps.values() if marked or moving or terminating or self.requests.open else ()
        tasks = (read_task(task.raw()) for app in apps for task in app.tasks)
        return Workload(tuple(read_service(app.raw()) for app in apps), tuple(tasks))

    def _make_pass(self) -> None:
        self._last = self.scaler.with_demand(self.collector.attach(self.snapshot()))
        decision = decide(self._last, self.memory)
        self._applier.apply(self._last, decision)
        self.scaler.record(decision, self._applier.applied)
        self.collector.step(self._last, decision.refresh_inventories, 1)
        self.warnings = "\n".join(warning.message for warning in decision.warnings)
        assert "skipped" not in self.warnings, self.warnings
        self.memory = decision.memory
        self._next_look, self._next_wake = self.now + decision.look_again, self.now + WAKE_SECONDS

    def _woken(self) -> bool:
        if self.now < self._next_wake:
            return False
        self._next_wake = self.now + WAKE_SECONDS
        return self.scaler.step(self._last)

    # The nodes' inventories, and their store

    def _fetch(self, addresses):
        pages = {}
        for node in self.swarm.nodes.values():
            mounts = [LocalMount(MountKind.VOLUME, name, (user,)) for name, user in node.volumes.items()]
            trouble = node.sampler if node.ready else "timed out"
            pages[node.address] = FetchedPage(
                b"" if trouble else write_inventory(mounts).encode(),
                trouble=trouble,
            )
        return [pages.get(address, FetchedPage(trouble="timed out")) for address in addresses]

    def load(self):
        return dict(self.stored)

    def save(self, nodes, epoch):
        self.stored = dict(nodes)

    # The engine, as the leader calls it

    def services(self):
        return [read_service(app.raw()) for app in self.swarm.apps.values()]

    def tasks(self, *, services):
        return [read_task(task.raw()) for name in services for task in self.swarm.apps[name].tasks]

    def demand(self) -> Demand:
        apps = self.swarm.apps.values()
        tasks = [task.raw() for app in apps for task in app.tasks]
        nodes = [node.raw() for node in self.swarm.nodes.values()]
        return TaskSummary(tasks).demand(nodes, [app.raw() for app in apps])

    def pending_tasks(self) -> tuple[PendingTask, ...]:
        return read_pending(t.raw() for app in self.swarm.apps.values() for t in app.tasks if t.node is None)

    def prove_leadership(self, node: str) -> None:
        if self.cut_off:
            raise Unknown("the swarm has no leader")

    def update_node(
        self,
        node: Node,
        *,
        availability: str | None = None,
        labels: Mapping[str, str] | None = None,
        name: str | None = None,
        without_labels: Sequence[str] = (),
    ) -> None:
        self.prove_leadership(node.id)
        member = self.swarm.nodes[node.id]
        member.labels = {k: v for k, v in member.labels.items() if k not in without_labels} | {
            **(labels or {})
        }
        member.availability, self.swarm.changed = availability or member.availability, True
        if member.availability == "active":
            assert all(task.app.suits(member) for task in member.tasks), "the write ends tasks at once"

    def update_service(self, service: SwarmService, spec: dict[str, Any], _login: None = None) -> None:
        self.prove_leadership(service.id)
        self.swarm.apps[service.id].spec, self.swarm.changed = spec, True

    def remove_node(self, node: str) -> None:
        assert not self.swarm.nodes.pop(node).tasks

    # AWS and the table, as the leader calls them

    def set_desired(self, group: str, desired: int) -> None:
        (fleet,) = (fleet for fleet in self.fleets.values() if fleet.group == group)
        assert fleet.least <= desired <= fleet.most
        assert desired >= len(self.staying(fleet.name)), "AWS would choose an instance that ends"
        fleet.desired = desired
        self.calls.append((self.now, fleet.name, desired))

    def end_instance(self, instance: str, *, replaced: bool) -> None:
        machine, node = self.machines[instance], self.swarm.nodes.get(instance)
        (fleet,) = (fleet for fleet in self.fleets.values() if fleet.group == machine.group)
        assert machine.lifecycle != "Terminating:Wait" and not machine.protected
        assert "Terminate" not in fleet.suspended and (replaced or fleet.desired > fleet.least)
        if node is not None:
            assert not node.tasks and (node.availability == "drain" or not node.ready), "it was not drained"
            self.deleted += node.volumes
        machine.lifecycle, machine.fault = "Terminating:Wait", ""
        fleet.desired -= not replaced
        self.calls.append((self.now, fleet.name, instance))

    def launch_failure(self, group: str, since: float) -> str:
        (fleet,) = (fleet for fleet in self.fleets.values() if fleet.group == group)
        return "We currently do not have sufficient capacity" if fleet.failed_at >= since else ""

    def complete(self, hook: str, group: str, instance: str, result: str) -> None:
        assert hook == "termination" and instance not in self.swarm.nodes
        self.machines.pop(instance, None)

    def heartbeat(self, hook: str, group: str, instance: str) -> None: ...

    def mark_unhealthy(self, instance: str) -> None:
        assert not self.machines[instance].protected
        self.deleted += self.swarm.nodes[instance].volumes if instance in self.swarm.nodes else ()
        self.machines[instance].lifecycle = "Terminating:Wait"

    def read_holds(self, pools: Sequence[str]) -> tuple[dict[str, PoolHold], Request | None]:
        return dict(self.holds), self.roll

    def take_epoch(self, holder: str) -> int:
        return 1

    def hold_epoch(self, holder: str, number: int) -> bool:
        return True

    def write_answer(self, answer: StewardAnswer) -> bool:
        self.requests = replace(self.requests, answer=answer)
        return True
