"""Immutable snapshots of nodes, groups and instances. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property

from quorate.contract.backups import BackupStatus
from quorate.contract.drills import DrillHold
from quorate.contract.durable_volumes import VolumeRegistry
from quorate.contract.labels import LABEL_INSTANCE, LABEL_SLOT
from quorate.contract.plan import Plan
from quorate.contract.reports import ReportedVolume
from quorate.contract.requests import Request, StewardAnswer
from quorate.contract.volume_requests import VolumeRequest
from quorate.contract.zone_types import NO_ZONE_ID, NO_ZONE_NAME, ZoneId, ZoneName
from quorate.placement.inputs import Occupancy
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.homes import PinState
from quorate.swarm.state.ingress import IngressState
from quorate.swarm.state.inventories import Inventories
from quorate.swarm.state.networks import AddressCount
from quorate.swarm.state.pool_size import PoolSize
from quorate.swarm.state.services import Workload
from quorate.swarm.state.swarm_spec import SwarmSpec


@dataclass(frozen=True)
class Node:
    """A swarm node, as listed by a manager.

    `role` is the desired role, and `reachability` is None unless the node is a Raft member. A manager without
    reachability is being promoted, and a worker with reachability is being demoted.
    """

    id: str
    address: str
    role: str = "worker"
    state: str = "ready"
    availability: str = "active"
    labels: Mapping[str, str] = field(default_factory=dict)
    reachability: str | None = None
    leader: bool = False
    version: int = 0
    name: str = ""
    hostname: str = ""
    engine: str = ""
    has_volume_plugin: bool = False

    @property
    def ready(self) -> bool:
        return self.state == "ready"

    @property
    def down(self) -> bool:
        return self.state == "down"

    @property
    def member(self) -> bool:
        """Whether the node is a Raft member or is being promoted."""
        return self.role == "manager" or self.reachability is not None

    @property
    def reachable(self) -> bool:
        return self.reachability == "reachable"

    @property
    def role_changing(self) -> bool:
        """Whether a promotion or demotion is in progress."""
        return (self.role == "manager") != (self.reachability is not None)

    @property
    def instance(self) -> str | None:
        """The instance ID from the node's label, or from its name if the label was removed."""
        return self.labels.get(LABEL_INSTANCE) or (self.name if self.name.startswith("i-") else None)

    @property
    def hostname_or_id(self) -> str:
        """The display name. An engine may not have reported its hostname yet."""
        return self.hostname or self.id

    @property
    def names(self) -> frozenset[str]:
        """The names that identify the node: hostname, instance ID, slot and node ID."""
        found = (self.id, self.hostname, self.instance, self.labels.get(LABEL_SLOT))
        return frozenset(name for name in found if name)


def raft_members(nodes: Iterable[Node], orphaned_voters: Iterable[str]) -> list[Node]:
    """Return Raft's members, and the nodes that are being promoted. Use this for all quorum arithmetic.

    The node list omits a voter whose node was removed. It appears here as an unreachable manager.
    """
    orphans = [
        Node(node_id, address="", role="manager", state="down", reachability="unreachable")
        for node_id in sorted(orphaned_voters)
    ]
    return [node for node in nodes if node.member] + orphans


@dataclass(frozen=True)
class Instance:
    """An EC2 instance. `address` is None once EC2 has released it.

    EC2 returns `zone_name`. `zone` is empty until the steward resolves the zone ID.
    """

    id: str
    state: str
    address: str | None
    zone: ZoneId = NO_ZONE_ID
    zone_name: ZoneName = NO_ZONE_NAME

    @property
    def terminated(self) -> bool:
        return self.state == "terminated"

    @property
    def ended(self) -> bool:
        """Whether the instance is shutting down or terminated, and so can never run again."""
        return self.state in {"shutting-down", "terminated"}


@dataclass(frozen=True)
class GroupInstance:
    """An instance as listed by its Auto Scaling group. See `Instance` for the zone fields.

    `protected` means that scale-in protection is enabled.
    """

    id: str
    lifecycle: str
    healthy: bool = True
    zone: ZoneId = NO_ZONE_ID
    zone_name: ZoneName = NO_ZONE_NAME
    protected: bool = False

    @property
    def stays(self) -> bool:
        """Whether the instance is launched, healthy and not leaving, as promotion requires."""
        return self.healthy and self.lifecycle in {"Pending:Wait", "InService"}

    @property
    def in_service(self) -> bool:
        """Whether the launch is complete, which implies that the node joined the swarm."""
        return self.lifecycle == "InService"

    @property
    def terminating_wait(self) -> bool:
        """Whether the instance is waiting on its termination hook."""
        return self.lifecycle == "Terminating:Wait"

    @property
    def ending(self) -> bool:
        """Whether the instance is terminating but still running, during deregistration or its hook."""
        return self.lifecycle in {"Terminating", "Terminating:Wait"}

    @property
    def terminating(self) -> bool:
        """Whether the instance is in any stage of termination."""
        return self.lifecycle.startswith("Terminat") and not self.retained

    @property
    def retained(self) -> bool:
        """Whether termination was abandoned. The instance keeps running until explicitly terminated."""
        return self.lifecycle == "Terminating:Retained"


@dataclass(frozen=True)
class Group:
    """An Auto Scaling group with its desired, maximum and minimum capacity.

    `deleting`: DeleteAutoScalingGroup was called.
    `retains`: the group keeps instances whose termination hook timed out.
    `launches_nothing`: why the Launch process is suspended, or None.
    `suspended`: the names of all suspended processes.
    """

    name: str
    desired: int
    instances: tuple[GroupInstance, ...] = ()
    deleting: bool = False
    largest: int = 1
    retains: bool = False
    launches_nothing: str | None = None
    smallest: int = 0
    suspended: frozenset[str] = frozenset()
    zone_names: tuple[ZoneName, ...] = ()
    zones: tuple[ZoneId, ...] = ()
    """The zones in which it launches; empty until the steward has looked up the IDs of `zone_names`."""

    @cached_property
    def size(self) -> PoolSize:
        """The group's capacity and instance states, for pool scaling."""
        states = {instance.id: instance.lifecycle for instance in self.instances}
        protected = frozenset(instance.id for instance in self.instances if instance.protected)
        return PoolSize(self.desired, self.smallest, self.largest, states, protected, self.suspended)

    @property
    def emptying(self) -> bool:
        """Whether the group is being deleted or scaled to zero."""
        return self.deleting or self.desired == 0

    @property
    def closing(self) -> bool:
        """Whether the group is being removed, rather than just scaled to zero.

        The Pulumi provider sets all of a group's sizes to 0 before deleting it.
        """
        return self.deleting or self.largest == 0


@dataclass(frozen=True)
class Claim:
    """The claim to initialize the swarm: CREATING with an owner and expiry, then permanently READY."""

    state: str
    owner: str = ""
    nonce: str = ""
    expiry: float = 0.0
    cluster_id: str = ""
    addresses: tuple[str, ...] = ()

    @property
    def ready(self) -> bool:
        return self.state == "READY"


@dataclass(frozen=True)
class Requests:
    """The latest operator request and steward response, if any.

    `check` is a dry run that awaits a response. `last_check` is the ID of the latest dry run.
    """

    request: Request | None = None
    answer: StewardAnswer | None = None
    check: Request | None = None
    last_check: str = ""

    @property
    def open(self) -> Request | None:
        """The request, unless it has a final response."""
        has_response = (
            self.answer is not None and self.request is not None and self.answer.request == self.request.id
        )
        finished = has_response and self.answer is not None and self.answer.finished
        return None if finished else self.request

    @property
    def progress(self) -> StewardAnswer | None:
        """The latest response to the open request."""
        wanted = self.open
        return self.answer if wanted and self.answer and self.answer.request == wanted.id else None

    @property
    def new(self) -> tuple[Request, ...]:
        """The requests with no response yet. Starting one requires reading every service."""
        return tuple(request for request in (None if self.progress else self.open, self.check) if request)

    @property
    def awaits_backup(self) -> bool:
        return self.progress is not None and self.progress.roll.awaits_backup

    @property
    def needs_occupancy(self) -> bool:
        """Whether every node, service and task has to be read."""
        return bool(self.new) or (self.open is not None and self.open.kind == "level")


@dataclass(frozen=True)
class Snapshot:
    """The state that the leader observed in one pass. None or a missing zone means unknown.

    `now`: monotonic time in seconds.
    `utc`: Unix time.
    `zones`: instances by zone ID and instance ID, if the response was complete and included the caller.
    `instances_at`: the IDs of live instances at each queried address.
    `tasks`: live task counts on drained nodes in Terminating:Wait.
    `claim`: valid only if `claim_known` is true.
    `dissolve`: the ID of the swarm that an operator asked to dissolve.
    `token_published`: whether the published worker token matches the swarm's.
    `powered`: the addresses of responding hosts, probed only in zones with no responsive node.
    `requests`: the latest operator request and its response.
    `occupancy`: all nodes, services and tasks, read only when a request needs them.
    `interrupted`: the IDs of running Spot instances with an interruption notice.
    `ingress`: targets and published ports.
    `demand`: the inputs for pool scaling, read only when needed and not on every pass.
    `unconfirmed`: the IDs of voters listed as reachable that have not yet proved that they hold the log.
    """

    now: float
    node_id: str
    instance_id: str
    cluster_id: str
    nodes: tuple[Node, ...]
    unconfirmed: frozenset[str] = frozenset()
    plan: Plan | None = None
    groups: Mapping[str, Group] | None = None
    zones: Mapping[ZoneId, Mapping[str, Instance]] = field(default_factory=dict)
    instances_at: Mapping[str, frozenset[str]] | None = None
    tasks: Mapping[str, int] = field(default_factory=dict)
    claim: Claim | None = None
    claim_known: bool = False
    dissolve: str | None = None
    token_published: bool | None = None
    powered: frozenset[str] = frozenset()
    workload: Workload = field(default_factory=Workload)
    requests: Requests | None = None
    occupancy: Occupancy | None = None
    demand: Demand | None = None
    utc: float = 0.0
    interrupted: frozenset[str] | None = frozenset()
    ingress: IngressState = field(default_factory=IngressState)
    workload_known: bool = True
    """False if `workload` was not read. It is then empty, which does not mean that any node is empty."""
    inventories: Inventories = field(default_factory=Inventories)
    swarm_spec: SwarmSpec = field(default_factory=SwarmSpec)
    backup: BackupStatus | None = None
    """Read only while a manager roll waits for its backup, and None until that backup has finished."""
    pins: PinState | None = None
    """None without `pinVolumes`, and until the homes have been read."""
    addresses: AddressCount | None = None
    """The latest count, which may be from an earlier pass."""
    volumes: VolumeRegistry | None = None
    """None without `durableVolumes`, and while the registry is missing or unreadable."""
    volume_request: VolumeRequest | None = None
    reported_volumes: tuple[ReportedVolume, ...] | None = None
    """The mover's latest findings, which are added for the report. None if there are none."""
    drill: DrillHold | None = None
    """Set while a drill may be the reason why nodes are silent."""
    spreading: frozenset[str] = frozenset()
    """The IDs of the services that `autoRebalance` may move in this pass."""
    orphaned_voters: Mapping[str, int | None] = field(default_factory=dict)
    """The IDs of removed nodes that are still Raft members, with the Raft IDs of those to evict."""

    @property
    def raft_members(self) -> list[Node]:
        return raft_members(self.nodes, self.orphaned_voters)

    @property
    def voters(self) -> list[Node]:
        """The members that count toward the quorum. A promoted node does so once it has joined."""
        return [node for node in self.raft_members if node.reachability is not None]

    def instance_state(self, node: Node) -> str | None:
        """Return the EC2 state of the node's instance, or None if EC2 did not report it."""
        instance = node.instance or ""
        return next((zone[instance].state for zone in self.zones.values() if instance in zone), None)

    def is_working(self, node: Node) -> bool:
        """Return whether Swarm reaches a voter, and EC2 does not report that it stops or terminates.

        An instance still votes while it shuts down, and Swarm lists it as reachable for seconds after that.
        """
        return node.reachable and self.instance_state(node) in {None, "running"}

    @property
    def working_voters(self) -> list[Node]:
        """The voters that a membership change may rely on."""
        return [node for node in self.nodes if self.is_working(node)]

    @property
    def own_node(self) -> Node | None:
        return next((node for node in self.nodes if node.id == self.node_id), None)

    def lacks_ingress(self, node: Node) -> bool:
        """Return whether the node is known to have no address on the ingress network."""
        return self.addresses is not None and node.id in self.addresses.without_ingress

    def named(self, word: str) -> list[Node]:
        """Return the nodes that match a hostname, instance ID, slot or node ID."""
        return [node for node in self.nodes if word in node.names]
