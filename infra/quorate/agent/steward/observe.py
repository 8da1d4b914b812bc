"""Builds the leader's snapshot from the Docker engine and AWS.

A failed or incomplete AWS response leaves that part of the snapshot unknown and adds a line to `troubles`.

The leader polls continuously, and calls recorded by CloudTrail cost money. In a healthy cluster, a poll makes
two such calls (one for all groups, one for instances) and one table read.
"""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Generic, TypeVar

from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.agent.steward.addresses.counter import AddressCounter
from quorate.agent.steward.drill.watch import DrillWatch
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.isolation import Isolation
from quorate.agent.steward.membership.check_voters import VoterCheck
from quorate.agent.steward.read_instances import InstanceReader, find_data_holders
from quorate.agent.steward.read_workload import WorkloadReader
from quorate.agent.steward.state.view import ClusterView, labelled_assignments
from quorate.contract.durable_volumes import VOLUMES_ITEM
from quorate.contract.items import PLAN_ITEM
from quorate.contract.labels import LABEL_MOVING
from quorate.contract.plan import Plan
from quorate.contract.port_numbers import GOSSIP_PORT
from quorate.contract.user_data import UserData
from quorate.contract.volume_requests import VOLUME_REQUEST_ITEM
from quorate.contract.zone_types import ZoneId, ZoneName
from quorate.errors import Unknown
from quorate.swarm.backup.requests import BackupRequests
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import RECOVERY_HINT, CoordinationTable, TableItems
from quorate.swarm.cloud.errors import Absent, Denied
from quorate.swarm.cloud.table import Item
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.local_socket import powered
from quorate.swarm.docker.networks import Networks
from quorate.swarm.state.snapshot import Claim, Group, Instance, Node, Requests, Snapshot

T = TypeVar("T")

TOKEN_CACHE_SECONDS = 300.0
TAGGED_CACHE_SECONDS = 60.0
FIRST_POLLS_SECONDS = 5.0  # defer non-urgent reads this long after cluster creation or an election
CHECK_EXPIRY_SECONDS = 60.0  # longer than the CLI waits for the response to a check
REUSE_SECONDS = 2.0  # while only tasks move, AWS is polled at most this often
CONNECT_SECONDS = 0.5  # probe timeout for hosts in an unresponsive zone; typical latency is a few ms


@dataclass
class CachedResponse(Generic[T]):
    """A cached response and its monotonic timestamp."""

    value: T | None = None
    at: float = float("-inf")


@dataclass
class Observer:
    """Reads the cluster state and caches values that rarely change.

    `troubles` lists the errors of the last poll. `unlisted` is True if the groups listed instances, but not
    this one.
    """

    user_data: UserData
    identity: InstanceIdentity
    engine: Engine
    aws: Aws
    metadata: Metadata
    voters: VoterCheck
    clock: Callable[[], float] = time.monotonic
    wall_clock: Callable[[], float] = time.time
    troubles: list[str] = field(default_factory=list)
    unlisted: bool = False
    _zone_ids: dict[ZoneName, ZoneId] = field(default_factory=dict)
    _token_digest: CachedResponse[str] = field(default_factory=CachedResponse)
    _tagged_groups: CachedResponse[frozenset[str]] = field(default_factory=CachedResponse)
    _labelled_groups: set[str] = field(default_factory=set)
    _vpc: str | None = None
    _zones_answered: bool = True
    _requests: Requests | None = None
    _interrupted: frozenset[str] = frozenset()
    _nodes_during_move: tuple[Node, ...] | None = None
    _has_volumes: bool = False
    _volume_request: Item | None = None
    """The item as last polled: empty if there is none, and None if it was not read."""

    def __post_init__(self) -> None:
        self._table = CoordinationTable(self.aws, self.user_data.table)
        self._began = self.clock()
        self._check_seen = CachedResponse[str]()
        self._drills = DrillWatch()
        self.isolation = Isolation(self.clock)
        self._instances = InstanceReader(
            self.aws, self.identity.instance, self._zone_id, self._report_problem, self._zones_answered
        )
        self._workload = WorkloadReader(self.engine, self.aws, self.isolation)
        self._addresses = AddressCounter(Networks(self.engine), self.clock)

    @property
    def _past_first_polls(self) -> bool:
        return self.clock() - self._began >= FIRST_POLLS_SECONDS

    def look(self, node_id: str) -> Snapshot:
        """Return a complete snapshot: `poll`, then `with_workload`."""
        return self.with_workload(self.poll(node_id))

    def with_workload(self, snapshot: Snapshot) -> Snapshot:
        """Add services, tasks, addresses and load balancer targets. An unreadable part stays unknown."""
        if snapshot.requests and snapshot.requests.awaits_backup:
            backup = self._or_none("backup", BackupRequests(self.aws, self.user_data.table).progress)
            status = backup.status if backup and not backup.pending else None
            snapshot = replace(snapshot, backup=status)
        snapshot = self._workload.read(snapshot, self.troubles.append)
        if any(LABEL_MOVING in service.labels for service in snapshot.workload.services):
            self._nodes_during_move = snapshot.nodes
        return self._with_addresses(snapshot) if snapshot.workload_known else snapshot

    def _with_addresses(self, snapshot: Snapshot) -> Snapshot:
        """Refresh the address count if it is due. The forecast of a new request needs a current one."""
        occupancy = snapshot.occupancy
        force = bool(occupancy and snapshot.requests and snapshot.requests.new)
        self.isolation.run("address counts", lambda: self._addresses.refresh(snapshot.nodes, force=force))
        count = self._addresses.count
        if occupancy and count:
            occupancy = replace(occupancy, networks=count.networks)
        return replace(snapshot, addresses=count, occupancy=occupancy)

    def poll(self, node_id: str) -> Snapshot:
        """Read what membership depends on: nodes, the table, groups and instances.

        Raises Unknown or EngineRefused if the swarm itself does not respond.
        """
        self.troubles = []
        self.unlisted = False
        cluster_id, token, swarm_spec = self.engine.inspect_swarm()
        checked = self.voters.check(self.engine.nodes(), node_id)
        nodes = checked.nodes
        now = self.clock()
        self.troubles += checked.troubles
        items = self._or_none("table", self._read_items)
        # Store the requests before any early return, because an unseen request triggers an immediate poll.
        requests = self._or_none("requests", items.requests) if items else None
        self._requests = requests
        self._reuse_during_move(nodes, requests)
        claim_known, claim = self._read_claim(items)
        plan = self._read_plan(items)
        if plan is not None:
            self._has_volumes = plan.durable_volumes is not None
        bare = Snapshot(
            now=now,
            utc=self.wall_clock(),
            node_id=node_id,
            instance_id=self.identity.instance,
            cluster_id=cluster_id,
            nodes=nodes,
            unconfirmed=checked.unconfirmed,
            plan=plan,
            claim=claim,
            claim_known=claim_known,
            dissolve=self._or_none("dissolve", items.dissolve) if items else None,
            token_published=self._token_published(token),
            workload_known=False,
            swarm_spec=swarm_spec,
            drill=self._drills.hold(swarm_spec.drill, now, self.wall_clock()),
            addresses=self._addresses.count,
            volumes=self._or_none("volumes", items.volumes) if items else None,
            volume_request=self._or_none("volume request", items.volume_request) if items else None,
        )
        groups = self._read_groups(plan, nodes) if plan else None
        if plan is None or groups is None:
            return bare
        serving = _in_service(groups)
        if not serving <= {node.instance for node in nodes}:
            # An in-service instance has already joined, possibly after the node list was read.
            checked = self.voters.check(self.engine.nodes(), node_id)
            nodes = checked.nodes
        snapshot = replace(
            bare,
            nodes=nodes,
            unconfirmed=checked.unconfirmed,
            requests=self._without_expired_check(requests),
            interrupted=self._interrupted,
            groups=groups,
        )
        zones = self._instances.read(ClusterView(snapshot, plan, groups))
        if ending := self._read_interrupted(plan, groups, zones):
            # A worker that a user has terminated has such a status too, which a reused description hides.
            zones = self._instances.refresh(zones, ending)
            described = (instance for zone in zones.values() for instance in zone.values())
            not_running = {instance.id for instance in described if instance.state != "running"}
            # Accumulate the results: an interruption is final, and a later response may be missing.
            self._interrupted |= ending - not_running
        return replace(
            snapshot,
            interrupted=None if ending is None else self._interrupted,
            zones=zones,
            powered=_powered_in_silent_zones(groups, zones, nodes),
            instances_at=self._read_addresses(nodes),
        )

    def with_current_replicas(self, snapshot: Snapshot) -> Snapshot:
        """Ensure that no reused description counts as a volume's copy or home. Call this with inventories.

        Later polls describe the same instances, so this calls EC2 only when data has moved.
        """
        if snapshot.plan is None or snapshot.groups is None:
            return snapshot
        holders = self._or_none("data holders", partial(find_data_holders, snapshot))
        if holders is None:
            holders = frozenset(instance for zone in snapshot.zones.values() for instance in zone)
        self._instances.data_holders = holders
        return replace(snapshot, zones=self._instances.refresh(snapshot.zones, holders))

    def token_was_published(self, token: str) -> None:
        """Cache a token that was just published, to avoid reading it back."""
        self._token_digest = CachedResponse(_digest(token), self.clock())

    def asked(self) -> bool:
        """Return whether a request has arrived since the last poll. Raises Unknown if the read fails."""
        if self._requests is None:
            return False
        extra_items = () if self._volume_request is None else [VOLUME_REQUEST_ITEM]
        items = self._table.read_request_items(extra_items)
        polled_volume_request = self._volume_request or {}
        if items.by_id.get(VOLUME_REQUEST_ITEM, {}) != polled_volume_request:
            return True
        latest = items.requests()
        return latest.request != self._requests.request or latest.last_check != self._requests.last_check

    def _read_items(self) -> TableItems:
        """Include the volume items if the last plan needs them, unless that would cost the other items."""
        self._volume_request = None
        if self._has_volumes:
            try:
                items = self._table.read_items((VOLUMES_ITEM, VOLUME_REQUEST_ITEM))
            except Denied as error:
                self.troubles.append(f"volumes: {error}")
            else:
                self._volume_request = items.by_id.get(VOLUME_REQUEST_ITEM, {})
                return items
        return self._table.read_items()

    def _reuse_during_move(self, nodes: tuple[Node, ...], requests: Requests | None) -> None:
        """Reuse AWS responses if only tasks are changing. Membership changes and checks need fresh ones."""
        before = self._nodes_during_move
        steady = before == nodes and all(
            node.ready and node.instance and node.reachability != "unreachable" for node in nodes
        )
        has_check = bool(requests and requests.check)
        self.aws.reuse_seconds = REUSE_SECONDS if steady and not has_check else 0.0
        self._nodes_during_move = None

    def _report_problem(self, line: str) -> None:
        self.troubles.append(line)

    def _or_none(self, action: str, call: Callable[[], T]) -> T | None:
        try:
            return call()
        except Exception as error:  # noqa: BLE001 - an unreadable response is an unknown one
            self.troubles.append(f"{action}: {describe_error(error)}")
            return None

    def _without_expired_check(self, requests: Requests | None) -> Requests | None:
        """Drop a check that the CLI has stopped waiting for. The operator's clock is not trusted."""
        if requests is None or requests.check is None:
            return requests
        if self._check_seen.value != requests.check.id:
            self._check_seen = CachedResponse(requests.check.id, self.clock())
        expired = self.clock() - self._check_seen.at > CHECK_EXPIRY_SECONDS
        return replace(requests, check=None) if expired else requests

    def _token_published(self, token: str) -> bool | None:
        """Return whether the published token matches the swarm's, or None if unknown."""
        if self.clock() - self._token_digest.at < TOKEN_CACHE_SECONDS:
            return self._token_digest.value == _digest(token)
        if not self._past_first_polls:
            return None
        try:
            published = self.aws.get_parameter(self.user_data.token_parameter)
        except Absent:
            return False
        except Unknown as error:
            self.troubles.append(f"worker token: {error}")
            return None
        self._token_digest = CachedResponse(_digest(published), self.clock())
        return self._token_digest.value == _digest(token)

    def _read_plan(self, items: TableItems | None) -> Plan | None:
        if items is None:
            return None
        if PLAN_ITEM not in items.by_id:
            self.troubles.append(f"plan: not found in the table: {RECOVERY_HINT}")
            return None
        plan = self._or_none("plan", items.plan)
        if plan is not None and plan.warning:
            self.troubles.append(f"plan: {plan.warning}")
        return plan

    def _read_claim(self, items: TableItems | None) -> tuple[bool, Claim | None]:
        """Return whether the claim item could be read, and the claim if it exists."""
        if items is None:
            return False, None
        try:
            return True, items.claim()
        except Unknown as error:
            self.troubles.append(f"claim: {error}")
            return False, None

    def _read_groups(self, plan: Plan, nodes: tuple[Node, ...]) -> dict[str, Group] | None:
        """Return the groups with zone IDs, or None if the response may be incomplete.

        A response is complete if it lists this instance. If this instance was detached from its group, the
        response must instead include the group of every planned slot.
        """
        names = {slot.group for slot in plan.slots} | {pool.group for pool in plan.pools}
        self._labelled_groups |= {plan.group_of(slot, pool) for slot, pool in labelled_assignments(nodes)}
        names |= self._labelled_groups | self._read_tagged_groups(plan)
        groups = self._or_none("groups", lambda: self.aws.groups(sorted(names)))
        if groups is None:
            return None
        listed = {instance.id for group in groups.values() for instance in group.instances}
        detached = bool(listed) and all(slot.group in groups for slot in plan.slots)
        if self.identity.instance not in listed and not detached:
            self.unlisted = bool(listed)
            self.troubles.append(f"groups: incomplete response: no group lists {self.identity.instance}")
            return None
        self._read_zone_ids({instance.zone_name for group in groups.values() for instance in group.instances})
        return {
            name: replace(
                group,
                zones=tuple(map(self._zone_id, group.zone_names)),
                instances=tuple(
                    replace(instance, zone=self._zone_id(instance.zone_name)) for instance in group.instances
                ),
            )
            for name, group in groups.items()
        }

    def _read_tagged_groups(self, plan: Plan) -> frozenset[str]:
        """Find groups by tag: one missing from the plan and labels may still have terminating instances."""
        if self._past_first_polls and self.clock() - self._tagged_groups.at >= TAGGED_CACHE_SECONDS:
            names = self._or_none("tagged groups", lambda: self.aws.group_names_tagged(plan.cluster))
            if names is not None:
                self._tagged_groups = CachedResponse(names, self.clock())
        return self._tagged_groups.value or frozenset()

    def _read_zone_ids(self, names: Iterable[ZoneName]) -> None:
        """Refresh the zone ID cache if any of the names is missing from it."""
        if not set(names) <= self._zone_ids.keys():
            self._zone_ids |= self._or_none("zones", self.aws.zone_ids) or {}

    def _zone_id(self, name: ZoneName) -> ZoneId:
        # Fall back to the name until the ID is known. A name never matches a zone in the plan.
        return self._zone_ids.get(name, ZoneId(name))

    def _read_interrupted(
        self, plan: Plan, groups: Mapping[str, Group], zones: Mapping[ZoneId, Mapping[str, Instance]]
    ) -> frozenset[str] | None:
        """Return the Spot Instances that EC2 is reclaiming, or None if the query fails.

        No call is made without a Spot pool. Unresponsive zones are excluded so that the query succeeds for
        the others.
        """
        described = (instance for zone in zones.values() for instance in zone.values())
        running = {instance.id for instance in described if instance.state == "running"}
        spot = [
            groups[pool.group] for pool in plan.pools if pool.name in plan.spot_pools and pool.group in groups
        ]
        wanted = {instance.id for group in spot for instance in group.instances} & running
        if not wanted:
            return frozenset()
        return self._or_none("spot requests", partial(self.aws.interrupted, wanted))

    def _read_addresses(self, nodes: tuple[Node, ...]) -> dict[str, frozenset[str]] | None:
        """Return the instance IDs at the addresses of Down nodes that were never labelled."""
        down_workers = (node for node in nodes if node.down and not node.member)
        wanted = {node.address for node in down_workers if node.instance is None and node.address}
        if not wanted:
            return {}
        own = self.identity.address
        instances = self._or_none(
            "addresses",
            lambda: self.aws.instances_at(self.identity.instance, own, self._read_vpc(), wanted - {own}),
        )
        if instances is None:
            return None
        ids_at: dict[str, set[str]] = {address: set() for address in wanted}
        for instance in instances.values():
            if instance.address in ids_at:
                ids_at[instance.address].add(instance.id)
        return {address: frozenset(ids) for address, ids in ids_at.items()}

    def _read_vpc(self) -> str:
        self._vpc = self._vpc or self.metadata.vpc()
        return self._vpc


def _in_service(groups: Mapping[str, Group]) -> set[str]:
    listed = (instance for group in groups.values() for instance in group.instances)
    return {instance.id for instance in listed if instance.in_service}


def _powered_in_silent_zones(
    groups: Mapping[str, Group], zones: Mapping[ZoneId, Mapping[str, Instance]], nodes: Iterable[Node]
) -> frozenset[str]:
    """Return the addresses of reachable hosts in zones where no node responds.

    In a zone with one instance, an engine that hangs or leaves the swarm resembles a zone outage. Its host,
    however, still accepts or refuses connections on a port that is open between all nodes.
    """
    serving = _in_service(groups)
    answering = {node.address for node in nodes if node.ready or node.reachable}
    wanted: list[str] = []
    for instances in zones.values():
        addresses = [
            instance.address for instance in instances.values() if instance.id in serving and instance.address
        ]
        if not answering & set(addresses):
            wanted += [f"{address}:{GOSSIP_PORT}" for address in addresses]
    endpoints = powered(wanted, CONNECT_SECONDS)
    return frozenset(endpoint.removesuffix(f":{GOSSIP_PORT}") for endpoint in endpoints)


def _digest(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()
