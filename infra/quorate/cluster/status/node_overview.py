"""Combine the leader's node list with the current state in AWS. This needs no access to a node."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from typing import Any, TypeVar

from quorate.client.request_table import RequestTable
from quorate.cluster.status.group_instances import ClusterInstance, cluster_instances
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.node_list import LAG_SECONDS, ListedNode, NodeList, NodeLoad
from quorate.contract.plan import Plan
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.errors import QuorateError
from quorate.suggestions import suggest
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.volume_marks import matches

_T = TypeVar("_T")

_AVAILABILITY = {"drain": "drained", "pause": "paused"}


@dataclass(frozen=True)
class NodeData:
    """Data on a node. `storage` is local (the only copy), replicated or durable."""

    name: str
    storage: str


@dataclass(frozen=True)
class NodeRow:
    """A swarm node, an instance, or both. `id` is Swarm's. A value that is unknown is empty or None."""

    hostname: str
    instance: str
    id: str
    address: str
    zone: str
    role: str
    leader: bool
    slot: str
    pool: str
    state: str
    lifecycle: str
    instance_type: str
    load: NodeLoad | None
    disk_percent: int | None
    data: tuple[NodeData, ...] | None
    engine: str
    agent: str | None

    @property
    def selectors(self) -> frozenset[str]:
        """Its names, and the names of the sets that it belongs to."""
        names = [self.hostname, self.instance, self.id, self.address, self.slot]
        names += [self.zone, self.role, self.pool]
        if self.leader:
            names.append("leader")
        return frozenset(name for name in names if name)


@dataclass
class NodeOverview:
    """The rows of `quorate cluster nodes`.

    `unknown` explains why nodes or their states are missing, and `notes` why other details are.
    """

    nodes: list[NodeRow] = field(default_factory=list)
    report_age_seconds: float | None = None
    unknown: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def node_overview(table: RequestTable) -> NodeOverview:
    """Read every source that responds, because the list is needed most during an outage.

    Raises Unknown if there is neither a readable table nor an instance.
    """
    overview = NodeOverview()
    reads: Sequence[Callable[[], Any]] = (
        table.report,
        table.node_list,
        table.plan,
        lambda: table.read_item(INVENTORY_ITEM, decode),
    )
    with ThreadPoolExecutor(len(reads)) as threads:
        report, listed, plan, inventories = (threads.submit(read) for read in reads)
        instances, problems = cluster_instances(table.cluster, table.session, lambda: _members(report))
    if not instances:
        report.result()  # Raises if the table is unreadable too.
    overview.unknown += problems
    sources = _Sources(
        instances,
        _result(report, "the leader's report", overview.unknown),
        _result(listed, "the node list", overview.notes),
        _result(plan, "the plan", overview.notes),
        _result(inventories, "the nodes' local data", overview.notes) or {},
    )
    if sources.report:
        overview.report_age_seconds = round(sources.report.age(sources.now), 1)
    if not sources.is_current and not report.exception():
        overview.unknown.append(
            f"no leader has reported within {OLD_SECONDS:.0f} s, so the state of the swarm is unknown. Run "
            f"{suggest('cluster status')}"
        )
    elif sources.is_current and not listed.exception():
        overview.notes += sources.list_notes()
    overview.nodes = sorted(sources.rows(), key=_order)
    return overview


def _members(read: Future[Report | None]) -> list[str]:
    """Return the instances that the leader counts as nodes. Some may have left their groups since."""
    report = None if read.exception() else read.result()
    if report is None:
        return []
    workers = (instance for pool in report.pools for instance in pool.nodes)
    return [*(manager.instance for manager in report.managers), *workers]


def _result(read: Future[_T], source: str, problems: list[str]) -> _T | None:
    try:
        return read.result()
    except (QuorateError, ValueError) as error:
        problems.append(f"cannot read {source}: {error}")
        return None


def _order(row: NodeRow) -> tuple[object, ...]:
    # The length comes before the hostname, so that ip-10-0-0-9 sorts before ip-10-0-0-10.
    return (row.role, row.pool, row.zone, len(row.hostname), row.hostname, row.instance)


@dataclass(frozen=True)
class _Sources:
    """The responses from which the rows are built."""

    instances: Sequence[ClusterInstance]
    report: Report | None
    listed: NodeList | None
    plan: Plan | None
    inventories: Mapping[str, NodeInventory]
    now: float = field(default_factory=time.time)

    @property
    def is_current(self) -> bool:
        return self.report is not None and self.report.age(self.now) <= OLD_SECONDS

    @property
    def _current_list(self) -> NodeList | None:
        """The list, unless an older leader has taken over or the leader can no longer write it."""
        if self.report and self.listed and self.report.at - self.listed.at <= LAG_SECONDS:
            return self.listed
        return None

    def list_notes(self) -> list[str]:
        if (listed := self._current_list) is None:
            return [_no_list()]
        if listed.omitted:
            return [f"the node list is too long for the details of {listed.omitted} nodes"]
        return []

    def rows(self) -> Iterator[NodeRow]:
        by_id = {instance.id: instance for instance in self.instances}
        by_hostname = {instance.hostname: instance for instance in self.instances if instance.hostname}
        durable = defaultdict(list)
        volumes = self.report.volumes if self.report else ()
        for volume in volumes:
            durable[volume.instance].append(NodeData(volume.name, "durable"))
        without_node = dict(by_id)
        for node in self._nodes():
            instance = by_id.get(node.instance) if node.instance else by_hostname.get(node.hostname)
            if instance:
                without_node.pop(instance.id, None)
            # A stale list outlives its instances.
            if instance or self.is_current or not self.instances:
                yield self._row(node, instance or ClusterInstance(node.instance), durable)
        for instance in without_node.values():
            yield self._row(None, instance, durable)

    def _nodes(self) -> list[ListedNode]:
        listed = self._current_list
        nodes = list(listed.nodes) if listed else []
        if self.report and (listed is None or listed.omitted):
            known: set[str] = set()
            for node in nodes:
                known.update(key for key in (node.id, node.instance, node.hostname) if key)
            hostnames = {instance.id: instance.hostname for instance in self.instances}
            nodes += (
                node for node in _reported_nodes(self.report, hostnames) if known.isdisjoint(node.names)
            )
        if self.is_current:
            return nodes
        return [replace(node, state="unknown", manager="", load=None, disk_percent=None) for node in nodes]

    def _row(
        self, node: ListedNode | None, instance: ClusterInstance, durable: Mapping[str, Sequence[NodeData]]
    ) -> NodeRow:
        state = self._state(node, instance)
        node = node or ListedNode("")
        slot = node.slot or instance.slot
        pool = node.pool or instance.pool
        # A former manager that is kept for its data remains in its slot's group, as a worker.
        is_manager = node.manager or (slot and state != "retained")
        data = self._local_data(instance.id, pool)
        attached = durable.get(instance.id, ()) if instance.id else ()
        if attached:
            data = (data or []) + list(attached)
        return NodeRow(
            hostname=node.hostname or instance.hostname,
            instance=instance.id,
            id=node.id,
            address=instance.address or node.address,
            zone=node.zone or instance.zone,
            role="manager" if is_manager else "worker",
            leader=node.manager == "leader" and instance.may_run,
            slot=slot,
            pool=pool,
            state=state,
            lifecycle=instance.lifecycle,
            instance_type=instance.type,
            load=node.load,
            disk_percent=node.disk_percent,
            data=None if data is None else tuple(data),
            engine=node.engine,
            agent=node.agent,
        )

    def _state(self, node: ListedNode | None, instance: ClusterInstance) -> str:
        """Return the most important fact. AWS is asked directly, so it overrules the leader's list."""
        if state := _state_in_aws(instance):
            return state
        if not self.is_current:
            return "unknown"
        if node is None:
            return "not-joined"
        return self._state_in_swarm(node, instance)

    def _state_in_swarm(self, node: ListedNode, instance: ClusterInstance) -> str:
        if node.state != "ready":
            return node.state
        if node.manager in {"unreachable", "promoting"}:
            return node.manager
        is_unlabelled = node.id and not node.instance
        if is_unlabelled and instance.id:
            return "joining"
        if node.slot and not node.manager:
            return "promoting"
        # Unless the plan says otherwise, managers are always drained.
        managers_schedulable = self.plan is not None and self.plan.managers_schedulable
        takes_tasks = not node.manager or managers_schedulable
        if takes_tasks and node.availability != "active":
            return _AVAILABILITY.get(node.availability, "unknown")
        return "ready"

    def _local_data(self, instance: str, pool: str) -> list[NodeData] | None:
        if (inventory := self.inventories.get(instance)) is None:
            return None
        marks = self.plan.volumes_of(pool or None) if self.plan else None
        data = [NodeData(mount.name, "replicated") for mount in inventory.replicated]
        for mount in inventory.data:
            if marks and matches(mount.name, marks.replicated):
                data.append(NodeData(mount.name, "replicated"))
            elif not (marks and matches(mount.name, marks.disposable)):
                data.append(NodeData(mount.name, "local"))
        return sorted(data, key=lambda item: (item.storage, item.name))


def _state_in_aws(instance: ClusterInstance) -> str:
    """Return the state of an instance that is launching, leaving or not running, or an empty string."""
    if not instance.may_run:
        return instance.state
    if instance.lifecycle == "Terminating:Retained":
        return "retained"
    if instance.lifecycle.startswith("Terminat"):  # Terminating or Terminated
        return "terminating"
    if instance.lifecycle.startswith("Pending"):
        return "joining"
    return ""


def _reported_nodes(report: Report, hostnames: Mapping[str, str]) -> Iterator[ListedNode]:
    """Yield what the report says about each node, for a list that is missing, stale or truncated."""
    versions = {instance: entry for entry in report.versions for instance in entry.instances}

    def listed(instance: str, **known: Any) -> ListedNode:
        node = replace(ListedNode("", instance=instance, state="ready"), **known)
        version = versions.get(instance)
        return replace(node, engine=version.engine, agent=version.agent) if version else node

    for manager in report.managers:
        status = "reachable" if manager.reachable else "unreachable"
        if manager.name == report.leader:
            status = "leader"
        yield listed(
            manager.instance, hostname=manager.name, zone=manager.zone, slot=manager.slot, manager=status
        )
    for pool in report.pools:
        # A node without labels is reported by its node ID, and is listed as its instance instead.
        for instance in pool.nodes:
            if not instance.startswith("i-"):
                continue
            hostname = hostnames.get(instance, "")
            reason = "ready" if pool.nodes[instance] else report.resting.get(hostname, "unschedulable")
            if reason in _AVAILABILITY:
                yield listed(instance, hostname=hostname, pool=pool.name, availability=reason)
            else:
                yield listed(instance, hostname=hostname, pool=pool.name, state=reason)


def _no_list() -> str:
    return (
        "tasks, reservations and disks are unknown, because the leader writes no node list. Run `pulumi up`, "
        f"and {suggest('cluster upgrade')} if the managers are outdated"
    )
