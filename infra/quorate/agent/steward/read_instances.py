"""Describes the cluster's instances by zone, and reuses the descriptions of steady workers.

Parsing takes about 2 ms per instance, which is too slow for every poll of a large cluster. A worker is steady
while Swarm and Auto Scaling, which every poll reads in full, both agree with its last description: it runs,
stays, and has one Ready, active node at its address. A rule that terminates an instance or changes its
membership needs one of these conditions to be false, so it always sees a current description.
"""

from __future__ import annotations

import zlib
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace

from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.inventory import MountKind
from quorate.contract.labels import LABEL_DRAIN_UNTIL, LABEL_UNNEEDED, LABEL_ZONE
from quorate.contract.zone_types import NO_ZONE_ID, ZoneId, ZoneName
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.state.snapshot import GroupInstance, Instance, Node, Snapshot

STEADY_SECONDS = 900  # each steady worker is described again this often

Zones = Mapping[ZoneId, Mapping[str, Instance]]


@dataclass
class InstanceReader:
    """Reads instances for one leader. `complain` receives a line for each zone that fails."""

    aws: Aws
    own_instance: str
    zone_id: Callable[[ZoneName], ZoneId]
    complain: Callable[[str], None]
    zones_answered: bool = True
    """Whether EC2 responded for every zone in the last read."""
    data_holders: frozenset[str] = frozenset()
    """Workers that are never steady, because a pin or another instance's termination may rely on them."""
    reused: frozenset[str] = frozenset()
    """The instances that the last read did not describe."""
    _known: Mapping[str, Instance] = field(default_factory=dict)
    _read_at: float = 0.0

    def read(self, view: ClusterView) -> Zones:
        """Return the instances of each zone for which EC2 returned a complete response."""
        wanted = _instances_by_zone(view)
        steady = self._find_steady(view)
        # One steady worker in each zone shows whether EC2 responds for that zone, and whether it still runs.
        probes = {min(ids & steady) for ids in wanted.values() if ids & steady}
        sample = probes | {instance for instance in steady if self._is_due(instance, view.snapshot.now)}
        reused = steady - sample
        due = {zone: ids - reused for zone, ids in wanted.items()}
        together = self._describe_together(view, {instance for ids in due.values() for instance in ids})
        zones = self._describe(due, together)
        self.zones_answered = wanted.keys() <= zones.keys()
        has_changed = any(
            described.get(instance) != self._known[instance]
            for zone, described in zones.items()
            for instance in wanted[zone] & sample
        )
        for zone, described in zones.items():
            described.update((instance, self._known[instance]) for instance in sorted(wanted[zone] & reused))
        empty_zones = [zone for zone in view.plan.zones if zone not in wanted]
        zones = {zone: {} for zone in empty_zones} | zones
        self._known = _by_id(zones)
        self.reused = frozenset(reused)
        self._read_at = view.snapshot.now
        # If EC2 is ahead of Swarm and Auto Scaling for one worker, it may be for others too.
        return self.refresh(zones, reused) if has_changed else zones

    def refresh(self, zones: Zones, instances: Iterable[str]) -> Zones:
        """Replace the reused descriptions of these instances. A zone for which that fails becomes unknown.

        A zone that is already unknown is not queried again, because each attempt can take two timeouts.
        """
        stale = self.reused.intersection(instances)
        wanted = {}
        for zone, described in zones.items():
            if ids := described.keys() & stale:
                wanted[zone] = ids
        if not wanted:
            return zones
        current = self._describe(wanted)
        failed = wanted.keys() - current.keys()
        refreshed = {}
        for zone, described in zones.items():
            if zone not in failed:
                kept = {key: instance for key, instance in described.items() if key not in stale}
                refreshed[zone] = kept | current.get(zone, {})
        self._known = _by_id(refreshed)
        self.reused = self.reused - stale
        if failed:
            self.zones_answered = False
        return refreshed

    def _find_steady(self, view: ClusterView) -> set[str]:
        snapshot = view.snapshot
        requests = view.snapshot.requests
        open_requests = (requests.open, requests.check) if requests else ()
        named: set[str] = set()
        for request in open_requests:
            if request:
                named.update(request.nodes)
        excluded = self.data_holders | (snapshot.interrupted or frozenset())
        addresses = Counter(node.address for node in snapshot.nodes)
        steady = set()
        for pool in view.plan.pools:
            group = view.groups.get(pool.group)
            if group is None or group.emptying:
                continue
            for listed in group.instances:
                known = self._known.get(listed.id)
                nodes = view.nodes_labelled.get(listed.id, [])
                if known is None or len(nodes) != 1:
                    continue
                (node,) = nodes
                alone_at_address = addresses[known.address or ""] == 1
                requested = bool(named and named & node.names)
                if alone_at_address and not requested and _is_steady(known, listed, node):
                    steady.add(listed.id)
        return steady - excluded

    def _is_due(self, instance: str, now: float) -> bool:
        """Return whether the instance's turn has come. Turns are spread evenly, so no poll is slow."""
        offset = zlib.crc32(instance.encode()) % STEADY_SECONDS
        period = (now + offset) // STEADY_SECONDS
        period_of_last_read = (self._read_at + offset) // STEADY_SECONDS
        return period != period_of_last_read

    def _describe(
        self, wanted: Mapping[ZoneId, set[str]], together: Mapping[str, Instance] | None = None
    ) -> dict[ZoneId, dict[str, Instance]]:
        zones = {}
        for zone, ids in sorted(wanted.items()):
            try:
                # Query per zone, so that one failing zone does not affect the others.
                described = self.aws.instances(self.own_instance, ids) if together is None else together
            except Exception as error:  # noqa: BLE001 - an unreadable response is an unknown one
                self.complain(f"zone {zone or 'unknown'}: {describe_error(error)}")
                continue
            zones[zone] = {
                instance.id: replace(instance, zone=self.zone_id(instance.zone_name))
                for instance in described.values()
                if instance.id in ids
            }
        return zones

    def _describe_together(self, view: ClusterView, ids: Collection[str]) -> dict[str, Instance] | None:
        """Query all zones in one EC2 call, or return None if each zone must be queried separately.

        One call is enough if every group instance is in service, running and has a Ready node, and no node is
        down. Only then does no decision depend on per-zone results.
        """
        if not self.zones_answered or not all(node.ready for node in view.snapshot.nodes):
            return None
        for listed in _listed(view):
            if not (listed.healthy and listed.in_service and listed.id in view.nodes_labelled):
                return None
        try:
            described = self.aws.instances(self.own_instance, ids)
        except Unknown:
            # A single zone may be the cause. The per-zone queries identify and report it.
            return None
        running = all(instance in described and described[instance].state == "running" for instance in ids)
        return described if running else None


def find_data_holders(snapshot: Snapshot) -> frozenset[str]:
    """Return the instances whose data a rule may count on: as a copy of a volume, or as a service's home."""
    known = snapshot.inventories
    plan = snapshot.plan
    if plan is None or snapshot.groups is None:
        return frozenset()
    if not known.replicas and not plan.pin_volumes:
        return frozenset()
    checker = TerminationChecker(ClusterView(snapshot, plan, snapshot.groups), Draft(snapshot.now, Memory()))
    holdings = {instance: checker.holdings(instance) for instance in known.nodes}
    replicated = [mount for _, mounts in holdings.values() for mount in mounts]
    services = {name for mount in replicated for name in mount.services}
    copies = {node for service in services for node in known.replicas[service].running_on}
    holders = {node.instance for node in snapshot.nodes if node.instance and node.id in copies}
    if plan.pin_volumes:
        unpinnable = {
            name for name, replicas in known.replicas.items() if replicas.is_global or replicas.desired > 1
        }
        for instance, (data, _) in holdings.items():
            for mount in data:
                only_unpinnable = bool(mount.services) and unpinnable.issuperset(mount.services)
                if mount.kind is not MountKind.ANONYMOUS and not only_unpinnable:
                    holders.add(instance)
    return frozenset(holders)


def _by_id(zones: Zones) -> dict[str, Instance]:
    return {instance.id: instance for zone in zones.values() for instance in zone.values()}


def _is_steady(known: Instance, listed: GroupInstance, node: Node) -> bool:
    return (
        known.state == "running"
        and listed.in_service
        and listed.healthy
        and node.ready
        and not node.member
        and node.availability == "active"
        and LABEL_DRAIN_UNTIL not in node.labels
        and LABEL_UNNEEDED not in node.labels
        and node.address == known.address
        and node.labels.get(LABEL_ZONE) == listed.zone == known.zone
    )


def _listed(view: ClusterView) -> Iterable[GroupInstance]:
    return (instance for group in view.groups.values() for instance in group.instances)


def _instances_by_zone(view: ClusterView) -> dict[ZoneId, set[str]]:
    wanted: dict[ZoneId, set[str]] = defaultdict(set)
    for instance in _listed(view):
        wanted[instance.zone].add(instance.id)
    listed = {instance.id for instance in _listed(view)}
    for node in view.snapshot.nodes:
        zone = node.labels.get(LABEL_ZONE)
        if node.instance and (zone or node.instance not in listed):
            # An instance with no zone label and no group is queried separately.
            wanted[ZoneId(zone) if zone else NO_ZONE_ID].add(node.instance)
    return dict(wanted)
