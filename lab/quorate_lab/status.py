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
from quorate.plurals import counted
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
"""A note for clusters with autolock. Nodes boot unattended, so no operator is there to unlock them."""

CERTIFICATE = Path("disk/var/lib/docker/swarm/certificates/swarm-node.crt")
"""The node certificate in a host's folder. Its subject's O is the cluster ID, which a worker's API omits."""


@dataclass(frozen=True)
class Status:
    """A snapshot of the lab's cluster, as returned by `Lab.status`.

    Attributes:
        desired: The plan and the desired worker count, or None if no cluster is provisioned.
        hosts: All hosts, including powered-off ones.
        nodes: The swarm's nodes. Empty if no manager could list them.
        cluster_ids: The distinct swarm IDs of the powered-on hosts. More than one means a split cluster.
        trouble: One line per problem. Empty if the cluster is healthy.
        notes: Remarks that do not affect the cluster's health.
    """

    desired: DesiredCluster | None
    hosts: tuple[HostState, ...]
    nodes: tuple[Node, ...]
    cluster_ids: tuple[str, ...]
    trouble: tuple[str, ...]
    notes: tuple[str, ...] = ()

    @property
    def healthy(self) -> bool:
        """Whether the cluster matches its desired state, with no outage or other problem."""
        return not self.trouble

    @property
    def cluster_id(self) -> str | None:
        """The swarm's ID, or None if the hosts belong to no swarm or to more than one."""
        return self.cluster_ids[0] if len(self.cluster_ids) == 1 else None

    @cached_property
    def managers(self) -> tuple[Node, ...]:
        """The manager nodes, reachable or not, sorted by zone and address."""
        return _by_zone(node for node in self.nodes if node.reachability is not None)

    @cached_property
    def workers(self) -> tuple[Node, ...]:
        """The worker nodes, ready or not, sorted by zone and address."""
        return _by_zone(node for node in self.nodes if node.reachability is None)

    @property
    def leader(self) -> Node | None:
        """The Raft leader, or None if there is no leader or no quorum.

        A leader that has lost quorum still lists itself for a while, so quorum is checked too.
        """
        if not self.managers or sum(node.reachable for node in self.managers) < quorum(len(self.managers)):
            return None
        return next((node for node in self.managers if node.leader), None)

    @property
    def milestones(self) -> dict[str, tuple[int, int]]:
        """The cluster's startup progress, as (actual, desired) counts by milestone name."""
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
        """The number of managers per zone ID, reachable or not. Unlabelled ones count under `?`."""
        return dict(sorted(Counter(zone_of(node) for node in self.managers).items()))

    @property
    def tolerates(self) -> dict[str, int]:
        """How many more managers (`nodes`) or `zones` can fail, in the worst case, without losing quorum."""
        members = [
            Member(node.hostname, node.labels.get(LABEL_ZONE, UNLABELLED), node.reachable)
            for node in self.managers
        ]
        tolerance = live_tolerance(members).tolerates if members else None
        return {"nodes": tolerance.nodes, "zones": tolerance.zones} if tolerance else {"nodes": 0, "zones": 0}

    def to_json(self) -> dict[str, Any]:
        """Return the status as `quorate lab status --json` prints it."""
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
    """Return the node's zone ID label, or `?` if the steward has not set it yet."""
    return node.labels.get(LABEL_ZONE, "?")


def _is_active(worker: Node) -> bool:
    return worker.ready and worker.availability == "active" and not worker.role_changing


def _by_zone(nodes: Iterable[Node]) -> tuple[Node, ...]:
    return tuple(sorted(nodes, key=lambda node: (zone_of(node), _octets(node.address), node.id)))


def _octets(address: str) -> tuple[int, ...]:
    return tuple(int(octet) for octet in re.findall(r"\d+", address))


def read_cluster_id(folder: Path) -> str | None:
    """Read the cluster ID from a host's node certificate. Return None if there is no certificate."""
    from cryptography import x509
    from cryptography.x509.oid import NameOID

    try:
        certificate = x509.load_pem_x509_certificate((folder / CERTIFICATE).read_bytes())
    except (OSError, ValueError):
        return None
    names = certificate.subject.get_attributes_for_oid(NameOID.ORGANIZATION_NAME)
    return str(names[0].value) if names else None


class StatusReader:
    """Reads a lab's status, reusing the connections to its engines between reads."""

    def __init__(self, hosts_folder: Path) -> None:
        self._folder = hosts_folder
        self._engines: dict[str, Engine] = {}

    def read(
        self, hosts: Sequence[HostState], desired: DesiredCluster | None, known_trouble: Sequence[str] = ()
    ) -> Status:
        """Query the Docker Engines for the cluster's status, skipping any that time out.

        `known_trouble` holds the problems that the daemon has found, which are listed first.
        """
        nodes, trouble = self._nodes(hosts)
        ids = {read_cluster_id(self._folder / host.instance_id) for host in hosts if host.docker_host}
        clusters = tuple(sorted(cluster for cluster in ids if cluster))
        if not nodes and desired is not None and any(host.state in {"off", CUT_OFF} for host in hosts):
            differences = [*several(clusters), *powerless(desired, hosts)]
        else:
            differences = missing(desired, nodes, clusters)
        trouble = [
            *known_trouble,
            *_unjoined(hosts),
            *trouble,
            *differences,
            *self._lost_managers(hosts, nodes),
        ]
        notes = (AUTOLOCK,) if nodes and self._locks_managers(hosts) else ()
        return Status(desired, tuple(hosts), nodes, clusters, tuple(dict.fromkeys(trouble)), notes)

    def _locks_managers(self, hosts: Sequence[HostState]) -> bool:
        """Return whether Swarm's autolock is on, or False if the queried manager does not respond."""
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
        """Return the node list from the first manager that can provide it, or no nodes and the reason.

        Queries one manager, and then the others in parallel. If any host is down, queries all in parallel
        from the start. Partitioned managers are the last resort, because a partitioned leader still lists
        itself as the leader for a while.
        """
        managers = [host for host in hosts if host.role == MANAGER and host.docker_host is not None]
        candidates = [host for host in managers if host.state != CUT_OFF] or managers
        candidates.sort(key=lambda host: host.state != "running")
        reasons: list[str] = []
        first_batch = len(candidates) if any(host.state in {"off", CUT_OFF} for host in hosts) else 1
        for batch in (candidates[:first_batch], candidates[first_batch:]):
            if not batch:
                continue
            with ThreadPoolExecutor(len(batch)) as pool:
                for nodes, reason in pool.map(self._list, batch):
                    if nodes:
                        return nodes, []
                    reasons.append(reason)
        return (), reasons[:1] or ["no manager's engine is responding yet"]

    def _lost_managers(self, hosts: Sequence[HostState], nodes: Sequence[Node]) -> list[str]:
        """Return the reasons that unreachable managers' engines give for being out of the swarm."""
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
        except Unknown as error:
            return (), f"{host.name}: {error}"
        except Failed as failure:
            return (), f"{host.name}: {self._reason(host) or _shorten_error(str(failure))}"

    def _engine(self, docker_host: str) -> Engine:
        from quorate.swarm.docker.client import Engine

        if docker_host not in self._engines:
            self._engines[docker_host] = Engine(docker_host, timeout=3.0)
        return self._engines[docker_host]


def missing(desired: DesiredCluster | None, nodes: Sequence[Node], clusters: Sequence[str]) -> list[str]:
    """Describe each difference between the actual swarm and the desired cluster."""
    if desired is None and nodes:
        return [
            f"the table has no plan for the {counted(len(nodes), 'node')}, so repairs are suspended; next: "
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
            trouble.append(f"{zone}: {reachable[zone]} of {counted(count, 'manager')} reachable")
    for node in members:
        if not node.reachable:
            trouble.append(f"{node.hostname}: manager {node.reachability}")
        elif zone_of(node) not in planned:
            trouble.append(f"{node.hostname}: a manager in zone {zone_of(node)}, which is not in the plan")
    responsive = sum(node.reachable for node in members)
    needed = quorum(len(members)) if members else 0
    if responsive < needed:
        trouble.append(
            f"no quorum: {responsive} of {counted(len(members), 'manager')} reachable, {needed} needed"
        )
    elif members and not any(node.leader for node in members):
        trouble.append("no leader")
    workers = [node for node in nodes if node.reachability is None]
    ready = [node for node in workers if _is_active(node)]
    if len(ready) != desired.workers or len(workers) != desired.workers:
        extra = len(workers) - len(ready)
        suffix = f", {extra} more not ready or not active" if extra else ""
        trouble.append(f"{len(ready)} of {counted(desired.workers, 'worker')} ready and active{suffix}")
    return trouble


def several(clusters: Sequence[str]) -> list[str]:
    """Return a status message if the hosts' certificates show that they belong to different swarms."""
    return [f"more than one cluster: {', '.join(clusters)}"] if len(clusters) > 1 else []


def powerless(desired: DesiredCluster, hosts: Sequence[HostState]) -> list[str]:
    """Describe how many managers are running and how many quorum needs, for when none can list nodes."""
    managers = [host for host in hosts if host.role == MANAGER]
    running = sum(host.state not in {"off", CUT_OFF} for host in managers)
    planned = len(desired.plan.slots)
    return [f"{running} of {planned} managers are running and connected; quorum requires {quorum(planned)}"]


def outage_lines(
    outages: Outages, hosts: Sequence[HostState], command: Callable[[str], str]
) -> Iterator[str]:
    """Describe each simulated outage, with the command that ends it."""
    for zone in sorted(outages.unpowered):
        yield f"zone {zone} has no power; restore it with `{command(f'zone up {zone}')}`"
    for zone in sorted(outages.cut_off):
        yield (
            f"zone {zone} is cut off from the others and from AWS; restore it with "
            f"`{command(f'zone up {zone}')}`"
        )
    for zone, percent in sorted(outages.lossy.items()):
        yield f"zone {zone} loses {percent}% of its packets; restore it with `{command(f'zone up {zone}')}`"
    for host in hosts:
        if host.instance_id in outages.switched_off:
            yield f"{host.name} is switched off; start it with `{command(f'host start {host.name}')}`"


def denial_lines(denials: Iterable[PacketDenial]) -> Iterator[str]:
    """Describe the packets that were recently blocked, each with the missing security group rule."""
    for denial in denials:
        if denial.recent:
            yield f"denied: {denial.text} ({counted(denial.count, 'packet')})"


def _unjoined(hosts: Sequence[HostState]) -> list[str]:
    return [f"{host.name}: join failed: {host.reason}" for host in hosts if host.state == "failed"]


def out_of_swarm(membership: Membership) -> str:
    """Return why an engine cannot rejoin its swarm and what to do, or an empty string if it can."""
    if membership.state == "locked":
        return "its engine is locked and waits for the key; next: `docker swarm unlock` on it"
    if membership.state == "error":
        return (
            f"its engine cannot rejoin the swarm: {membership.error}; next: if the other managers have "
            "quorum, terminate its instance"
        )
    return ""


def _shorten_error(error: str) -> str:
    """Shorten Docker's no-leader error, whose advice does not apply here."""
    return "the swarm has no leader" if "does not have a leader" in error else error
