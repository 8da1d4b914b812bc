"""Nodes, groups and instances at one moment, as plain values: nothing here asks anybody anything."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

from quorate.contract.labels import LABEL_INSTANCE, LABEL_SLOT
from quorate.contract.plan import Plan
from quorate.contract.requests import Request, StewardAnswer
from quorate.contract.zone_types import NO_ZONE_ID, NO_ZONE_NAME, ZoneId, ZoneName
from quorate.placement import Occupancy
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.ingress import IngressState
from quorate.swarm.state.inventories import Inventories
from quorate.swarm.state.pool_size import PoolSize
from quorate.swarm.state.services import Workload


@dataclass(frozen=True)
class Node:
    """One node of the swarm as a manager lists it.

    `role` is what it shall be; `reachability` is None unless it is a member of raft, so a node whose role is
    manager and whose reachability is None has been promoted and has not arrived yet, and the other way round.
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

    @property
    def ready(self) -> bool:
        return self.state == "ready"

    @property
    def down(self) -> bool:
        return self.state == "down"

    @property
    def member(self) -> bool:
        """Whether it counts in raft, now or as soon as what was asked for is done."""
        return self.role == "manager" or self.reachability is not None

    @property
    def reachable(self) -> bool:
        return self.reachability == "reachable"

    @property
    def role_changing(self) -> bool:
        """Whether a promotion or a demotion was asked for and is not done."""
        return (self.role == "manager") != (self.reachability is not None)

    @property
    def instance(self) -> str | None:
        """The id of its instance, by its label; if somebody removed that, by the name that came with it."""
        return self.labels.get(LABEL_INSTANCE) or (self.name if self.name.startswith("i-") else None)

    @property
    def hostname_or_id(self) -> str:
        """The name that messages use: an engine may not have given its host name yet."""
        return self.hostname or self.id

    @property
    def names(self) -> frozenset[str]:
        """The names by which a person may call it: host name, instance id, slot, node id."""
        found = (self.id, self.hostname, self.instance, self.labels.get(LABEL_SLOT))
        return frozenset(name for name in found if name)


@dataclass(frozen=True)
class Instance:
    """An EC2 instance; the address is None once EC2 has dropped it.

    EC2 answers with `zone_name`; `zone` is empty until the steward has looked up the id.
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
        """Whether EC2 ends it or has ended it: it never runs again (EC2 User Guide, instance life cycle)."""
        return self.state in {"shutting-down", "terminated"}


@dataclass(frozen=True)
class GroupInstance:
    """An instance as its Auto Scaling group lists it; its zone is as in `Instance`.

    `protected`: somebody protects it from scale-in.
    """

    id: str
    lifecycle: str
    healthy: bool = True
    zone: ZoneId = NO_ZONE_ID
    zone_name: ZoneName = NO_ZONE_NAME
    protected: bool = False

    @property
    def stays(self) -> bool:
        """Whether it has been launched and is to stay: only then may a manager be promoted."""
        return self.healthy and self.lifecycle in {"Pending:Wait", "InService"}

    @property
    def in_service(self) -> bool:
        """Whether its launch is complete: it had joined the swarm by then."""
        return self.lifecycle == "InService"

    @property
    def terminating_wait(self) -> bool:
        """Whether its termination hook holds it."""
        return self.lifecycle == "Terminating:Wait"

    @property
    def ending(self) -> bool:
        """Whether AWS ends it and it still runs: first its load balancers let go of it, then its hook."""
        return self.lifecycle in {"Terminating", "Terminating:Wait"}

    @property
    def terminating(self) -> bool:
        """Whether AWS has begun to end it, before, at or after its hook."""
        return self.lifecycle.startswith("Terminat") and not self.retained

    @property
    def retained(self) -> bool:
        """Whether its termination was abandoned: it runs on beside its successor until a call ends it."""
        return self.lifecycle == "Terminating:Retained"


@dataclass(frozen=True)
class Group:
    """An Auto Scaling group with its desired, its largest and its smallest capacity.

    `deleting`: DeleteAutoScalingGroup was called. `retains`: whether it keeps an instance whose termination
    hook ran out. `launches_nothing`: AWS's reason why its process Launch is suspended; None while it is not.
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
        """The group as whoever scales a pool sees it."""
        states = {one.id: one.lifecycle for one in self.instances}
        protected = frozenset(one.id for one in self.instances if one.protected)
        return PoolSize(self.desired, self.smallest, self.largest, states, protected, self.suspended)

    @property
    def emptying(self) -> bool:
        """Whether it is to end all its instances and launch no more."""
        return self.deleting or self.desired == 0

    @property
    def closing(self) -> bool:
        """Whether it can never hold an instance again. A pool that was scaled to none can.

        Pulumi's provider sets all sizes of a group to 0 before it deletes it.
        """
        return self.deleting or self.largest == 0


@dataclass(frozen=True)
class Claim:
    """The claim on the cluster's only init: CREATING by an owner until an expiry, then READY for ever."""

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
    """The last change that an operator asked for, and the steward's last answer, if there are any.

    `check`: a drain whose outcome is asked for, without an answer. `last_check`: the id of the last one.
    """

    request: Request | None = None
    answer: StewardAnswer | None = None
    check: Request | None = None
    last_check: str = ""

    @property
    def open(self) -> Request | None:
        """The request that is not answered for good."""
        answered = (
            self.answer is not None and self.request is not None and self.answer.request == self.request.id
        )
        finished = answered and self.answer is not None and self.answer.finished
        return None if finished else self.request

    @property
    def progress(self) -> StewardAnswer | None:
        """The answer to the open request so far."""
        asked = self.open
        return self.answer if asked and self.answer and self.answer.request == asked.id else None

    @property
    def new(self) -> tuple[Request, ...]:
        """The requests that no steward has answered yet: each begins with a look at every service."""
        return tuple(one for one in (None if self.progress else self.open, self.check) if one)

    @property
    def needs_occupancy(self) -> bool:
        """Whether every node, service and task has to be read."""
        return bool(self.new) or (self.open is not None and self.open.kind == "level")


@dataclass(frozen=True)
class Snapshot:
    """One look of the leader. None, and a zone that is missing, mean: no complete answer; unknown.

    `now` is a monotonic clock in seconds. `zones` maps a zone id to its instances by id, only where the
    answer was complete and included the asker. `instances_at` maps the addresses that were asked for to the
    ids of instances there that have not ended. `tasks` counts live tasks on drained nodes whose instance is
    in Terminating:Wait. `claim` means something only if `claim_known`. `dissolve`: the id of the swarm that
    an operator has asked to end. `token_published`: whether the published worker token is the swarm's.
    `powered`: addresses of instances whose host answers, asked for only where no node of a zone does.
    `requests`: what an operator asked last, and its answer. `utc`: the wall clock, in seconds since 1970.
    `occupancy`: every node, service and task, read only where a request needs them. `interrupted`: the ids of
    spot instances that run and whose capacity EC2 takes back. `ingress`: targets and published ports.
    `demand`: what asks for room, read only where the leader scales pools, and not at every look.
    `unconfirmed`: the ids of voters that are listed as reachable and have not yet answered this leader.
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

    @property
    def own_node(self) -> Node | None:
        return next((node for node in self.nodes if node.id == self.node_id), None)

    def named(self, word: str) -> list[Node]:
        """Return the nodes that a person may mean: by host name, instance id, slot or node id."""
        return [node for node in self.nodes if word in node.names]
