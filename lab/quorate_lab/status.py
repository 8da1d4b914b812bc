"""Compare the cluster state that the engines report with the desired state."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cached_property
from http import HTTPStatus
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.contract.labels import LABEL_ZONE
from quorate.errors import Failed, Unknown
from quorate.layout import quorum
from quorate.layout.live_tolerance import UNLABELLED, Member, live_tolerance
from quorate.swarm.state.snapshot import Node
from quorate_lab.hosts.states import CUT_OFF, MANAGER, HostState, Outages
from quorate_lab.packet_filter.denied_packets import PacketDenial

if TYPE_CHECKING:
    from quorate.swarm.docker.client import Engine, Membership
    from quorate_lab.desired import DesiredCluster

AUTOLOCK = (
    "autolock is on: a restarted manager waits for `docker swarm unlock`, and is replaced unless it is "
    "unlocked in time"
)
"""Nodes boot and are replaced by themselves, and nobody is there with a key."""

CERTIFICATE = Path("disk/var/lib/docker/swarm/certificates/swarm-node.crt")
"""Below a host's folder. Its subject's O is the cluster id, also on workers, whose API does not tell it."""


@dataclass(frozen=True)
class Status:
    """The cluster at one moment.

    `nodes` is empty when no manager could list them; `trouble` says line by line what is not well yet, and
    the cluster is healthy when there is none. `notes` are worth knowing and no trouble.
    """

    desired: DesiredCluster | None
    hosts: tuple[HostState, ...]
    nodes: tuple[Node, ...]
    cluster_ids: tuple[str, ...]
    trouble: tuple[str, ...]
    notes: tuple[str, ...] = ()

    @property
    def healthy(self) -> bool:
        return not self.trouble

    @property
    def cluster_id(self) -> str | None:
        """The cluster's id; None unless all hosts that are in a swarm are in the same one."""
        return self.cluster_ids[0] if len(self.cluster_ids) == 1 else None

    @cached_property
    def managers(self) -> tuple[Node, ...]:
        return _by_zone(node for node in self.nodes if node.reachability is not None)

    @cached_property
    def workers(self) -> tuple[Node, ...]:
        return _by_zone(node for node in self.nodes if node.reachability is None)

    @property
    def leader(self) -> Node | None:
        """The leader; None without a quorum, too: a leader that lost it still lists itself for a while."""
        if not self.managers or sum(node.reachable for node in self.managers) < quorum(len(self.managers)):
            return None
        return next((node for node in self.managers if node.leader), None)

    @property
    def milestones(self) -> dict[str, tuple[int, int]]:
        """The cluster's progress: milestone -> how many there are, and how many are wanted."""
        managers = len(self.desired.plan.slots) if self.desired else 0
        workers = self.desired.workers if self.desired else 0
        return {
            "engines": (sum(host.engine for host in self.hosts), managers + workers),
            "joined": (sum(host.state == "running" for host in self.hosts), managers + workers),
            "managers reachable": (sum(node.reachable for node in self.managers), managers),
            "workers active": (sum(_is_active(node) for node in self.workers), workers),
        }

    @property
    def spread(self) -> dict[str, int]:
        """Members of raft by zone, reachable or not; a node without its label counts in zone `?`."""
        return dict(sorted(Counter(zone_of(node) for node in self.managers).items()))

    @property
    def tolerates(self) -> dict[str, int]:
        """The number of reachable managers, and of whole zones, that may still fail, whichever they are."""
        members = [
            Member(node.hostname, node.labels.get(LABEL_ZONE, UNLABELLED), node.reachable)
            for node in self.managers
        ]
        found = live_tolerance(members).tolerates if members else None
        return {"nodes": found.nodes, "zones": found.zones} if found else {"nodes": 0, "zones": 0}

    def to_json(self) -> dict[str, Any]:
        return {
            "schema": 1,
            "healthy": self.healthy,
            "cluster_id": self.cluster_id,
            "leader": self.leader.hostname if self.leader else None,
            "managers": [
                {"node": node.hostname, "zone": zone_of(node), "reachability": node.reachability}
                for node in self.managers
            ],
            "workers": [
                {"node": node.hostname, "zone": zone_of(node), "state": node.state} for node in self.workers
            ],
            "spread": self.spread,
            "tolerates": self.tolerates,
        }


def zone_of(node: Node) -> str:
    """Returns the zone id of the node's label; `?` while the steward has not set it."""
    return node.labels.get(LABEL_ZONE, "?")


def _is_active(worker: Node) -> bool:
    return worker.ready and worker.availability == "active" and not worker.role_changing


def _by_zone(nodes: Iterable[Node]) -> tuple[Node, ...]:
    return tuple(sorted(nodes, key=lambda node: (zone_of(node), _octets(node.address), node.id)))


def _octets(address: str) -> tuple[int, ...]:
    return tuple(int(word) for word in re.findall(r"\d+", address))


def read_cluster_id(folder: Path) -> str | None:
    """Reads the cluster id from a host's node certificate; None while it has none."""
    from cryptography import x509
    from cryptography.x509.oid import NameOID

    try:
        certificate = x509.load_pem_x509_certificate((folder / CERTIFICATE).read_bytes())
    except (OSError, ValueError):
        return None
    names = certificate.subject.get_attributes_for_oid(NameOID.ORGANIZATION_NAME)
    return str(names[0].value) if names else None


class StatusReader:
    """Reads the status of one lab again and again, over the same connections to its engines."""

    def __init__(self, hosts_folder: Path) -> None:
        self._folder = hosts_folder
        self._engines: dict[str, Engine] = {}

    def read(
        self, hosts: Sequence[HostState], desired: DesiredCluster | None, known_trouble: Sequence[str] = ()
    ) -> Status:
        """Asks the engines what is there now; one that does not answer is left out after a few seconds.

        `known_trouble` is what the daemon has found to be wrong, and comes first.
        """
        nodes, trouble = self._nodes(hosts)
        found = {read_cluster_id(self._folder / host.instance_id) for host in hosts if host.docker_host}
        clusters = tuple(sorted(cluster for cluster in found if cluster))
        if not nodes and desired is not None and any(host.state in {"off", CUT_OFF} for host in hosts):
            lacking = [*several(clusters), *powerless(desired, hosts)]
        else:
            lacking = missing(desired, nodes, clusters)
        trouble = [*known_trouble, *_unjoined(hosts), *trouble, *lacking, *self._lost_managers(hosts, nodes)]
        notes = (AUTOLOCK,) if nodes and self._locks_managers(hosts) else ()
        return Status(desired, tuple(hosts), nodes, clusters, tuple(dict.fromkeys(trouble)), notes)

    def _locks_managers(self, hosts: Sequence[HostState]) -> bool:
        """Says whether autolock is on; False when the manager that is asked does not answer."""
        from quorate.swarm.docker.local_socket import ask

        manager = next((host for host in hosts if host.role == MANAGER and host.state == "running"), None)
        if manager is None or manager.docker_host is None:
            return False
        try:
            status, swarm = ask(manager.docker_host, "/swarm", timeout=3.0)
        except Unknown:
            return False
        return status == HTTPStatus.OK and bool(swarm["Spec"]["EncryptionConfig"]["AutoLockManagers"])

    def _nodes(self, hosts: Sequence[HostState]) -> tuple[tuple[Node, ...], list[str]]:
        """Returns the nodes as the first manager that can list them does; else none, and the reason.

        One manager is asked, and when it has no list the others all at once; all at once from the start when
        some host is down. Managers that are cut off are asked only when there are no others: a leader that
        was cut off still lists itself as the leader for a while.
        """
        managers = [host for host in hosts if host.role == MANAGER and host.docker_host is not None]
        candidates = [host for host in managers if host.state != CUT_OFF] or managers
        candidates.sort(key=lambda host: host.state != "running")
        reasons: list[str] = []
        at_first = len(candidates) if any(host.state in {"off", CUT_OFF} for host in hosts) else 1
        for some in (candidates[:at_first], candidates[at_first:]):
            if not some:
                continue
            with ThreadPoolExecutor(len(some)) as together:
                for nodes, reason in together.map(self._list, some):
                    if nodes:
                        return nodes, []
                    reasons.append(reason)
        return (), reasons[:1] or ["no manager's engine is responding yet"]

    def _lost_managers(self, hosts: Sequence[HostState], nodes: Sequence[Node]) -> list[str]:
        """Says of each manager that the others do not reach why its engine is out of the swarm, if it is."""
        lost = {node.address for node in nodes if node.reachability is not None and not node.reachable}
        reasons = [(host.name, self._reason(host)) for host in hosts if host.engine and host.address in lost]
        return [f"{name}: {reason}" for name, reason in reasons if reason]

    def _reason(self, host: HostState) -> str:
        if host.docker_host is None:
            return ""
        try:
            return out_of_swarm(self._engine(host.docker_host).membership())
        except (Failed, Unknown):
            return ""

    def _list(self, host: HostState) -> tuple[tuple[Node, ...], str]:
        assert host.docker_host is not None
        try:
            return self._engine(host.docker_host).nodes(), ""
        except Unknown as silence:
            return (), f"{host.name}: {silence}"
        except Failed as refusal:
            return (), f"{host.name}: {self._reason(host) or _plain(str(refusal))}"

    def _engine(self, docker_host: str) -> Engine:
        from quorate.swarm.docker.client import Engine

        if docker_host not in self._engines:
            self._engines[docker_host] = Engine(docker_host, timeout=3.0)
        return self._engines[docker_host]


def missing(desired: DesiredCluster | None, nodes: Sequence[Node], clusters: Sequence[str]) -> list[str]:
    """Lists in words how the swarm that is there differs from the cluster that was asked for."""
    if desired is None and nodes:
        return [
            f"the table has no plan for the {len(nodes)} nodes, so repairs are suspended; next: "
            "`quorate lab deploy --refresh`"
        ]
    if desired is None:
        return ["nothing is provisioned; next: `quorate lab deploy`"]
    trouble = several(clusters)
    members = [node for node in nodes if node.reachability is not None]
    reachable = Counter(zone_of(node) for node in members if node.reachable)
    planned = Counter(slot.zone for slot in desired.plan.slots)
    for zone, count in sorted(planned.items()):
        if reachable[zone] != count:
            trouble.append(f"{zone}: {reachable[zone]} of {count} managers reachable")
    for node in members:
        if not node.reachable:
            trouble.append(f"{node.hostname}: manager {node.reachability}")
        elif zone_of(node) not in planned:
            trouble.append(f"{node.hostname}: a manager in zone {zone_of(node)}, which is not in the plan")
    answering, needed = sum(node.reachable for node in members), quorum(len(members)) if members else 0
    if answering < needed:
        trouble.append(f"no quorum: {answering} of {len(members)} managers reachable, {needed} needed")
    elif members and not any(node.leader for node in members):
        trouble.append("no leader")
    workers = [node for node in nodes if node.reachability is None]
    ready = [node for node in workers if _is_active(node)]
    if len(ready) != desired.workers or len(workers) != desired.workers:
        extra = len(workers) - len(ready)
        beside = f", {extra} more not ready or not active" if extra else ""
        trouble.append(f"{len(ready)} of {desired.workers} workers ready and active{beside}")
    return trouble


def several(clusters: Sequence[str]) -> list[str]:
    """Says so when the hosts' certificates name more than one cluster."""
    return [f"more than one cluster: {', '.join(clusters)}"] if len(clusters) > 1 else []


def powerless(desired: DesiredCluster, hosts: Sequence[HostState]) -> list[str]:
    """Describes from its hosts alone a cluster in which no manager can list the nodes."""
    managers = [host for host in hosts if host.role == MANAGER]
    running = sum(host.state not in {"off", CUT_OFF} for host in managers)
    planned = len(desired.plan.slots)
    return [f"{running} of {planned} managers are running and connected; quorum requires {quorum(planned)}"]


def outage_lines(
    outages: Outages, hosts: Sequence[HostState], command: Callable[[str], str]
) -> Iterator[str]:
    """Names what was taken down by hand, each with the command that brings it back."""
    for zone in sorted(outages.unpowered):
        yield f"zone {zone} has no power; restore it with `{command(f'zone up {zone}')}`"
    for zone in sorted(outages.cut_off):
        yield (
            f"zone {zone} is cut off from the others and from AWS; restore it with "
            f"`{command(f'zone up {zone}')}`"
        )
    for host in hosts:
        if host.instance_id in outages.switched_off:
            yield f"{host.name} is switched off; start it with `{command(f'host start {host.name}')}`"


def denial_lines(denials: Iterable[PacketDenial]) -> Iterator[str]:
    """Names the packets that were denied lately, each with the rule that it lacked."""
    for denial in denials:
        if denial.recent:
            yield f"denied: {denial.text} ({denial.count} packets)"


def _unjoined(hosts: Sequence[HostState]) -> list[str]:
    return [f"{host.name}: join failed: {host.reason}" for host in hosts if host.state == "failed"]


def out_of_swarm(membership: Membership) -> str:
    """Says why an engine has no part in the swarm of its disk, and what helps; empty if that is not so."""
    if membership.state == "locked":
        return "its engine is locked and waits for the key; next: `docker swarm unlock` on it"
    if membership.state == "error":
        return (
            f"its engine cannot rejoin the swarm: {membership.error}; next: if the other managers have "
            "quorum, terminate its instance"
        )
    return ""


def _plain(refusal: str) -> str:
    """Shortens Docker's sentences, whose advice is for another situation."""
    return "the swarm has no leader" if "does not have a leader" in refusal else refusal
