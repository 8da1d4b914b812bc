"""Scenes for `decide`: a compact description of a cluster, expanded into the snapshot of one poll.

A host has an instance in a group, and usually a node; any field can change between polls. Hosts are named by
zone and number ("a1"), with the instance "i-a1", the node "n-a1" and an address derived from both.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, assert_never

from quorate.agent.steward.state.actions import (
    AbandonLaunch,
    Action,
    CompleteHook,
    CompleteLaunch,
    Demote,
    Drain,
    EndRetained,
    Evict,
    HandOver,
    Heartbeat,
    Label,
    MarkUnhealthy,
    Promote,
    PublishAddresses,
    PublishToken,
    Remove,
)
from quorate.contract.plan import Plan, PlannedPool, PlannedSlot
from quorate.swarm.state.inventories import Inventories, NodeInventory
from quorate.swarm.state.snapshot import Claim, Group, GroupInstance, Instance, Node, Snapshot

ZONES = "abcdefghij"


@dataclass(frozen=True)
class SceneHost:
    """An instance and its node.

    `assignment` is its slot or pool. `lifecycle` is None if no group lists it, and `ec2` is None if EC2 does
    not describe it.
    """

    name: str
    assignment: str
    zone: str
    address: str
    lifecycle: str | None = "InService"
    healthy: bool = True
    ec2: str | None = "running"
    node: str | None = ""
    state: str = "ready"
    role: str = "worker"
    reach: str | None = None
    availability: str = "active"
    labels: Mapping[str, str] | None = None  # None: the correct labels
    labels_lost: bool = False  # its labels were deleted, but the node name set with them remains
    tasks: int | None = None
    interrupted: bool = False  # EC2 is reclaiming its spot capacity
    version: int = 0  # the Raft index of the last write to its node
    engine: str = ""

    @property
    def instance(self) -> str:
        return f"i-{self.name}"

    @property
    def node_id(self) -> str | None:
        return f"n-{self.name}" if self.node == "" else self.node

    @property
    def manages(self) -> bool:
        return self.assignment.startswith("manager-")


@dataclass(frozen=True)
class Scene:
    """The cluster at one poll, `at` seconds on the monotonic clock. `me` and `leader` are host names."""

    layout: tuple[int, ...] = (2, 2, 1)
    survive: str = "zone"
    schedulable: bool = False
    hosts: Mapping[str, SceneHost] = field(default_factory=dict)
    at: float = 0.0
    me: str = "a1"
    leader: str = "a1"
    unknown_zones: tuple[str, ...] = ()
    groups_known: bool = True
    plan_known: bool = True
    addresses_known: bool = True
    desired: Mapping[str, int] = field(default_factory=dict)
    deleting: tuple[str, ...] = ()
    retaining: tuple[str, ...] = ()
    launching_nothing: Mapping[str, str] = field(default_factory=dict)
    without_groups: tuple[str, ...] = ()
    claim: Mapping[str, Any] | None = None  # None: READY with the correct addresses
    claim_known: bool = True
    token_published: bool | None = True
    dissolve: str | None = None
    powered: tuple[str, ...] = ()  # hosts that still respond in unresponsive zones
    unconfirmed: tuple[str, ...] = ()  # voters that have not passed the leader's probe yet
    spot: bool = False  # pool "general" runs on spot capacity
    spot_known: bool = True
    drain_seconds: int = 900
    orphans: tuple[str, ...] = ()  # voters without a node


def whole(layout: Sequence[int] = (2, 2, 1), workers: int = 2) -> Scene:
    """Return a healthy cluster: a labelled, drained manager per slot, and workers in pool "general"."""
    hosts: dict[str, SceneHost] = {}
    for zone, count in zip(ZONES, layout, strict=False):
        for number in range(1, count + 1):
            hosts[f"{zone}{number}"] = host(
                f"{zone}{number}", f"manager-{zone}-{number}", zone, role="manager", reach="reachable"
            )
    for number in range(workers):
        zone = ZONES[number % len(layout)]
        hosts[f"w{number + 1}"] = host(f"w{number + 1}", "general", zone)
    return Scene(layout=tuple(layout), hosts=hosts)


def host(name: str, assignment: str, zone: str, **fields: Any) -> SceneHost:
    """Return one host. Managers are drained by default."""
    digits = int("".join(c for c in name if c.isdigit()) or "0")
    number = digits + (100 if name.startswith("w") else 0) + (10 if name.endswith("x") else 0)
    defaults: dict[str, Any] = {"availability": "drain"} if assignment.startswith("manager-") else {}
    address = f"10.0.{ord(zone) - ord('a')}.{number}"
    return SceneHost(
        **{"name": name, "assignment": assignment, "zone": zone, "address": address, **defaults, **fields}
    )


def changed(scene: Scene, change: Mapping[str, Any]) -> Scene:
    """Return the scene with fields replaced. "hosts" changes, adds or (with None) removes hosts."""
    hosts = dict(scene.hosts)
    for name, fields in change.get("hosts", {}).items():
        if fields is None:
            del hosts[name]
        elif name in hosts:
            hosts[name] = replace(hosts[name], **fields)
        else:
            hosts[name] = host(name, **fields)
    rest = {key: tuple(v) if isinstance(v, list) else v for key, v in change.items() if key != "hosts"}
    return replace(scene, **{**rest, "hosts": hosts})


def plan_of(scene: Scene) -> Plan:
    zones = tuple(ZONES[: len(scene.layout)])
    return Plan(
        cluster="q",
        survive=scene.survive,
        zones=zones,
        slots=tuple(
            PlannedSlot(name, zone, f"q-{name}")
            for zone, count in zip(zones, scene.layout, strict=True)
            for name in (f"manager-{zone}-{number}" for number in range(1, count + 1))
        ),
        pools=(PlannedPool("general", "q-worker-general", {"tier": "general"}),),
        launch_hook="quorate-launch",
        termination_hook="quorate-termination",
        token_parameter="/q/worker-token",
        token_key="arn:key",
        managers_schedulable=scene.schedulable,
        drain_seconds=scene.drain_seconds,
        spot_pools=("general",) if scene.spot else (),
    )


def right_labels(line: SceneHost, *, schedulable: bool = False) -> dict[str, str]:
    common = {"quorate.instance": line.instance, "quorate.zone": line.zone}
    if line.manages:
        return common | {
            "quorate.role": "manager",
            "quorate.slot": line.assignment,
            "quorate.schedulable": str(schedulable).lower(),
        }
    return common | {"quorate.role": "worker", "quorate.pool": line.assignment, "tier": line.assignment}


def snapshot_of(scene: Scene) -> Snapshot:
    nodes = tuple(_node(line, scene) for line in scene.hosts.values() if line.node_id is not None)
    inventories = {f"i-{name}": NodeInventory() for name in scene.hosts}
    return Snapshot(
        inventories=Inventories(nodes=inventories, fresh=frozenset(inventories), restored=True),
        now=scene.at,
        node_id=f"n-{scene.me}",
        instance_id=f"i-{scene.me}",
        cluster_id="cluster",
        nodes=nodes,
        unconfirmed=frozenset(f"n-{name}" for name in scene.unconfirmed),
        orphaned_voters={node: number for number, node in enumerate(scene.orphans, 1)},
        plan=plan_of(scene) if scene.plan_known else None,
        groups=_groups(scene) if scene.groups_known else None,
        zones=_zones(scene),
        instances_at=_instances_at(scene),
        tasks={
            line.node_id: line.tasks
            for line in scene.hosts.values()
            if line.node_id and line.tasks is not None
        },
        claim=_claim(scene, nodes),
        claim_known=scene.claim_known,
        token_published=scene.token_published,
        dissolve=scene.dissolve,
        powered=frozenset(scene.hosts[name].address for name in scene.powered),
        interrupted=frozenset(line.instance for line in scene.hosts.values() if line.interrupted)
        if scene.spot_known
        else None,
    )


def _node(line: SceneHost, scene: Scene) -> Node:
    assert line.node_id is not None
    labels = right_labels(line) if line.labels is None else line.labels
    named = line.instance if labels or line.labels_lost else ""
    return Node(
        id=line.node_id,
        address=line.address,
        role=line.role,
        state=line.state,
        availability=line.availability,
        labels=labels,
        reachability=line.reach,
        leader=line.name == scene.leader and line.reach == "reachable",
        version=line.version,
        engine=line.engine,
        name=labels.get("quorate.instance", named),
        hostname=line.name if line.address else "",
    )


def _groups(scene: Scene) -> dict[str, Group]:
    names = {slot.name: slot.group for slot in plan_of(scene).slots} | {"general": "q-worker-general"}
    for line in scene.hosts.values():
        names.setdefault(line.assignment, f"q-{line.assignment}")
    groups = {}
    for assignment, name in names.items():
        listed = tuple(
            GroupInstance(line.instance, line.lifecycle, line.healthy, line.zone)
            for line in scene.hosts.values()
            if line.assignment == assignment and line.lifecycle is not None
        )
        if assignment not in scene.without_groups:
            deleting = assignment in scene.deleting
            groups[name] = Group(
                name,
                scene.desired.get(assignment, 1),
                listed,
                deleting,
                largest=0 if deleting else 5,
                retains=assignment in scene.retaining,
                launches_nothing=scene.launching_nothing.get(assignment),
            )
    return groups


def _zones(scene: Scene) -> dict[str, dict[str, Instance]]:
    all_zones = ZONES[: len(scene.layout)]
    zones: dict[str, dict[str, Instance]] = {z: {} for z in all_zones if z not in scene.unknown_zones}
    for line in scene.hosts.values():
        if line.zone in scene.unknown_zones:
            continue
        instances = zones.setdefault(line.zone, {})
        if line.ec2 is not None:
            address = line.address if line.ec2 not in {"terminated", "shutting-down"} else None
            instances[line.instance] = Instance(line.instance, line.ec2, address, line.zone)
    return zones


def _instances_at(scene: Scene) -> dict[str, frozenset[str]] | None:
    if not scene.addresses_known:
        return None
    known = [i for zone in _zones(replace(scene, unknown_zones=())).values() for i in zone.values()]
    return {
        line.address: frozenset(i.id for i in known if i.address == line.address)
        for line in scene.hosts.values()
        if line.labels is not None and not line.labels and line.state == "down"
    }


def _claim(scene: Scene, nodes: tuple[Node, ...]) -> Claim | None:
    if scene.claim is not None:
        fields = {**scene.claim, "addresses": tuple(scene.claim.get("addresses", ()))}
        return Claim(**fields) if scene.claim else None
    addresses = tuple(sorted(f"{n.address}:2377" for n in nodes if n.role == "manager" and n.reachable))
    return Claim("READY", cluster_id="cluster", addresses=addresses)


def words(action: Action) -> str:
    """Format an action as it appears in case files."""
    match action:
        case Label(node, labels, availability):
            place = f"{labels.get('quorate.slot') or labels.get('quorate.pool')} {labels['quorate.zone']}"
            text = f"label {node} {place}{f' {availability}' if availability else ''}"
        case Promote(node) | Demote(node) | Drain(node) | Remove(node) | Evict(node):
            text = f"{type(action).__name__.lower()} {node}"
        case HandOver(node, at):
            text = f"hand over {node} at {at}"
        case PublishAddresses(addresses):
            text = f"addresses {' '.join(a.removesuffix(':2377') for a in addresses)}"
        case PublishToken():
            text = "token"
        case CompleteHook(group, instance):
            text = f"complete {group} {instance}"
        case CompleteLaunch(group, instance):
            text = f"launched {group} {instance}"
        case AbandonLaunch(group, instance):
            text = f"abandon {group} {instance}"
        case Heartbeat(group, instance):
            text = f"heartbeat {group} {instance}"
        case MarkUnhealthy(instance):
            text = f"unhealthy {instance}"
        case EndRetained(instance):
            text = f"end {instance}"
        case _:
            assert_never(action)
    return text
