"""Periodically writes the leader's view of the cluster to the table, where operators read it.

Reporting is best effort: a failed write is logged once and does not stop the steward.
"""

from __future__ import annotations

import time
from collections import Counter, defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate._version import __version__
from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Leadership
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.isolation import Isolation
from quorate.agent.steward.reporting.node_list import NodeListWriter, with_job_tasks
from quorate.agent.steward.reporting.role_warnings import role_warnings
from quorate.agent.steward.reporting.service_summary import summarize_services
from quorate.agent.steward.reporting.service_warnings import BELOW_COUNT, CRASH_LOOP, service_warnings
from quorate.agent.steward.reporting.service_watch import ServiceWatch
from quorate.agent.steward.state.decision import Decision
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.compatibility import READER
from quorate.contract.labels import LABEL_POOL, LABEL_SLOT, LABEL_ZONE
from quorate.contract.node_list import NodeLoad
from quorate.contract.reports import (
    MAX_NAMES,
    REPORT_SECONDS,
    FragileServices,
    Report,
    ReportedIngress,
    ReportedManager,
    ReportedPool,
    ReportedServices,
    ReportedVersions,
    ReportedWarning,
    bounded_warnings,
    shortened_texts,
)
from quorate.errors import Unknown
from quorate.placement.inputs import Occupancy
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.state.snapshot import Node, Snapshot

CHANGE_SECONDS = 1.0  # minimum interval between reports while the cluster is changing
SHORTEST_SECONDS = 0.1  # minimum delay before a poll that is scheduled for a report
SERVICES_SECONDS = 10.0  # minimum interval between two checks of all services
SHARE_OF_TIME = 0.01  # maximum share of the leader's time spent listing all tasks
_FAILED_CHECK_SECONDS = 3 * SERVICES_SECONDS  # the interval after a failed check of the services
_MAX_VERSION_CHARACTERS = 40


@dataclass
class Reporter:
    """Writes the report when its content changes, and at least every REPORT_SECONDS."""

    leadership: Leadership
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _last: Report | None = None
    _written_at: float = float("-inf")
    _fragile: FragileServices = field(default_factory=FragileServices)
    _services_due: float = float("-inf")
    _service_warnings: tuple[ReportedWarning, ...] = ()
    services_below_count: int | None = None
    writable: bool = True
    reports: bool = True
    _probed_at: float = float("-inf")
    crash_looping_services: int | None = None

    def __post_init__(self) -> None:
        self._reads = Isolation(self.clock)
        self._writes = Isolation(self.clock)
        self._watch = ServiceWatch(self.journal)
        self._node_list = NodeListWriter(self.leadership, self.journal, self.clock)
        self._services: ReportedServices | None = None
        self._loads: Mapping[str, NodeLoad] = {}

    def report(self, snapshot: Snapshot, decision: Decision, troubles: Sequence[str]) -> float:
        """Write the report if it is due, and return the number of seconds until the next one.

        Like other AWS writes, this requires a proof of leadership, except to report that the swarm
        cannot commit one. The epoch keeps such a report from overwriting that of a later leader.
        """
        # The metrics use these results, which need no AWS access and must stay current without it.
        if self.clock() >= self._services_due:
            self._reads.run("service checks", lambda: self._check_services(snapshot))
        if snapshot.plan is None:
            self._writes.run("the Raft write check", lambda: self._check_writable(snapshot))
            return REPORT_SECONDS
        warnings = (*decision.warnings, *self._service_warnings, *self._reads.warnings)
        decision = replace(decision, warnings=warnings)
        written_at = self._written_at
        due = self._writes.run("the report", lambda: self._write(snapshot, decision, troubles))
        self.reports = due is not None
        for warning in self._writes.warnings:
            self.journal.warning(warning.message, once="report")
        if due is None:
            return REPORT_SECONDS
        nodes_due = self._node_list.write(snapshot, self._loads, proved=self._written_at != written_at)
        return min(due, max(nodes_due, SHORTEST_SECONDS))

    def _write(self, snapshot: Snapshot, decision: Decision, problems: Sequence[str]) -> float:
        new = replace(compose(snapshot, decision, problems, self._fragile), services=self._services)
        # Without their timestamps, two reports are equal if nothing has changed.
        content = replace(new, at=0.0, fragile=replace(new.fragile, at=0.0))
        interval = REPORT_SECONDS if content == self._last else CHANGE_SECONDS
        left = interval - (self.clock() - self._written_at)
        # `scale` and `roll` are waiting for a node that has become schedulable.
        if left > 0 and not self._has_newly_schedulable_node(new):
            return max(left, SHORTEST_SECONDS)
        try:
            self.leadership.prove(snapshot.node_id)
        except (Unknown, EngineRefused):
            self.writable = not self._is_frozen(snapshot)
            if not self.writable:
                self._last = None
                frozen = replace(new, epoch=self.leadership.epoch or 0, writable=False)
                self.leadership.table.write_report(frozen)
            raise
        self.writable = True
        self.leadership.table.write_report(replace(new, epoch=self.leadership.epoch or 0))
        self.journal.forget("report")
        self._last = content
        self._written_at = self.clock()
        return REPORT_SECONDS

    def _has_newly_schedulable_node(self, report: Report) -> bool:
        return self._last is not None and bool(_schedulable(report) - _schedulable(self._last))

    def _check_writable(self, snapshot: Snapshot) -> None:
        if self.clock() - self._probed_at >= REPORT_SECONDS:
            self._probed_at = self.clock()
            self.writable = not self._is_frozen(snapshot)

    def _is_frozen(self, snapshot: Snapshot) -> bool:
        """Try only the Raft write of a proof, which rules out AWS errors and version conflicts."""
        try:
            self.leadership.engine.prove_leadership(snapshot.node_id)
        except Unknown:
            return True
        except EngineRefused as refusal:
            return not refusal.collided
        return False

    def _check_services(self, snapshot: Snapshot) -> None:
        began = self.clock()
        # If the read fails, it is not repeated at once and its old findings are not reported as current.
        self._services_due = began + _FAILED_CHECK_SECONDS
        self._service_warnings = ()
        self.services_below_count = None
        self._fragile = FragileServices()
        self.crash_looping_services = None
        self._services = None
        self._loads = {}
        demand = snapshot.demand or self.leadership.engine.demand()
        self._fragile = find_fragile(demand.occupancy, snapshot.utc)
        states = self._watch.states(self.leadership.engine, demand, snapshot.utc)
        self._service_warnings = (*service_warnings(demand, states), *role_warnings(demand, snapshot.plan))
        self.services_below_count = sum(warning.code == BELOW_COUNT for warning in self._service_warnings)
        self.crash_looping_services = sum(warning.code == CRASH_LOOP for warning in self._service_warnings)
        self._services = summarize_services(demand, states)
        self._loads = with_job_tasks(demand.loads, states.values())
        self._services_due = began + max(SERVICES_SECONDS, (self.clock() - began) / SHARE_OF_TIME)


def compose(
    snapshot: Snapshot, decision: Decision, troubles: Sequence[str], fragile: FragileServices
) -> Report:
    """Build the report for one snapshot. The caller fills in the epoch."""
    plan = snapshot.plan
    nodes = snapshot.nodes
    assert plan is not None
    workers: dict[str, list[Node]] = defaultdict(list)
    for node in nodes:
        if not node.member:
            workers[node.labels.get(LABEL_POOL, "")].append(node)
    pools = []
    resting = []
    for pool, pool_nodes in sorted(workers.items()):
        schedulable = {}
        for node in pool_nodes:
            reason = _unschedulable_reason(snapshot, node)
            schedulable[node.instance or node.id] = not reason
            if reason:
                resting.append((node.hostname_or_id, reason))
        pools.append(ReportedPool(pool, schedulable))
    slots_by_zone = Counter(str(slot.zone) for slot in plan.slots)
    return Report(
        at=snapshot.utc,
        cluster_id=snapshot.cluster_id,
        leader=next((node.hostname_or_id for node in nodes if node.id == snapshot.node_id), ""),
        epoch=0,
        reader=READER,
        survive=plan.survive,
        planned=dict(sorted(slots_by_zone.items())),
        managers=_managers(snapshot),
        pools=tuple(pools),
        resting=dict(sorted(resting)[:MAX_NAMES]),
        notes=shortened_texts(note.text for note in decision.notes),
        troubles=shortened_texts(troubles),
        fragile=fragile,
        awaited=_awaited(snapshot),
        warnings=bounded_warnings(decision.warnings),
        agent=__version__,
        writable=True,
        versions=_versions(snapshot),
        ingress=_ingress(snapshot),
        volumes=snapshot.reported_volumes or (),
        note_codes=shortened_texts(note.code for note in decision.notes),
        runs_jobs=True,
        limits_jobs=True,
    )


def _managers(snapshot: Snapshot) -> tuple[ReportedManager, ...]:
    """List voters without a node as unreachable managers, so that readers of any version count them."""
    return tuple(
        ReportedManager(
            node.hostname_or_id,
            node.labels.get(LABEL_SLOT, ""),
            node.labels.get(LABEL_ZONE, ""),
            node.reachable,
            node.instance or "",
        )
        for node in sorted(snapshot.raft_members, key=lambda node: (node.labels.get(LABEL_SLOT, ""), node.id))
    )


def _schedulable(report: Report) -> set[str]:
    instances: set[str] = set()
    for pool in report.pools:
        instances.update(instance for instance, active in pool.nodes.items() if active)
    return instances


def _ingress(snapshot: Snapshot) -> ReportedIngress:
    network = snapshot.addresses.ingress if snapshot.addresses else None
    if network is None:
        return ReportedIngress()
    # The node list is newer than the count.
    return ReportedIngress(network.size, len(network.tasks) + len(network.virtual_ips), len(snapshot.nodes))


def _versions(snapshot: Snapshot) -> tuple[ReportedVersions, ...]:
    agents = {**snapshot.inventories.agents, snapshot.instance_id: __version__}
    instances: dict[tuple[str, str | None], list[str]] = defaultdict(list)
    engines = {node.instance: node.engine for node in snapshot.nodes if node.instance}
    for instance, engine in sorted(engines.items()):
        versions = (engine[:_MAX_VERSION_CHARACTERS], agents.get(instance))
        instances[versions].append(instance)
    return tuple(ReportedVersions(engine, agent, tuple(ids)) for (engine, agent), ids in instances.items())


def _awaited(snapshot: Snapshot) -> dict[str, str]:
    """Return the instances that are not yet healthy load balancer targets, or all of them if unknown."""
    plan = snapshot.plan
    if plan is None or not plan.listeners:
        return {}
    if snapshot.groups is None:
        return {node.instance: "AWS does not list its group" for node in snapshot.nodes if node.instance}
    targets = TargetsView(ClusterView(snapshot, plan, snapshot.groups))
    return dict(sorted(targets.awaited.items()))


def find_fragile(now: Occupancy, utc: float) -> FragileServices:
    """Return the services that the loss of one node or of one zone would stop."""
    zone_of = {node.id: node.zone for node in now.nodes}
    tasks: dict[str, list[str]] = defaultdict(list)
    for task in now.tasks:
        tasks[task.service].append(zone_of.get(task.node, ""))
    one_replica = []
    one_zone = []
    for service in sorted(now.services, key=lambda service: service.name):
        zones = tasks[service.id]
        if service.replicas == 1:
            one_replica.append(service.name)
        elif service.replicas and len(set(zones)) == 1 and zones[0]:
            one_zone.append(service.name)
    usable = {node.zone for node in now.nodes if node.ready and node.active and node.zone}
    return FragileServices(utc, shortened_texts(one_replica), shortened_texts(one_zone), len(usable))


def _unschedulable_reason(snapshot: Snapshot, node: Node) -> str:
    if not node.ready:
        return node.state
    if node.availability != "active":
        return node.availability
    return "no ingress network" if snapshot.lacks_ingress(node) else ""
