"""Read everything that a drill's prediction and its refusals depend on."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from difflib import get_close_matches
from functools import cached_property

from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.plan import Plan
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.errors import Unknown, UsageError
from quorate.operations.aws_errors import translate_aws_errors
from quorate.operations.aws_session import CALLS
from quorate.operations.cluster.drill.vantage import Vantage
from quorate.operations.cluster.follow import find_open
from quorate.operations.cluster.pools.group_states import GroupState, group_states
from quorate.operations.cluster.request_table import RequestTable
from quorate.placement import Occupancy
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

LEADERS_ZONE = "leader"


@dataclass(frozen=True)
class Survey:
    """The cluster at the Unix time `now`, by a manager's clock.

    `inventories` has the unparsed documents of the managers and of the zone's nodes, by address. `operations`
    describes the operators' unfinished commands, and `drill` is the swarm's unparsed record of a drill.
    """

    zone: str
    now: float
    plan: Plan
    report: Report
    groups: Sequence[GroupState]
    nodes: Sequence[Node]
    services: Sequence[SwarmService]
    tasks: Sequence[ServiceTask]
    occupancy: Occupancy
    inventories: Mapping[str, str] = field(default_factory=dict)
    operations: Sequence[str] = ()
    drill: str | None = None

    @cached_property
    def cut_nodes(self) -> dict[str, Node]:
        """The zone's nodes by ID."""
        return {node.id: node for node in self.nodes if node.labels.get(LABEL_ZONE) == self.zone}

    def name_of(self, instance: str) -> str:
        """Return the hostname of an instance's node, or else the instance ID."""
        return next((node.hostname_or_id for node in self.nodes if node.instance == instance), instance)

    def tasks_of(self, service: SwarmService) -> list[ServiceTask]:
        """Return the service's tasks that run or wait to run on a node."""
        return self._live_tasks.get(service.id, [])

    @cached_property
    def _live_tasks(self) -> dict[str, list[ServiceTask]]:
        found: dict[str, list[ServiceTask]] = {}
        for task in self.tasks:
            if task.alive and task.wanted in {"ready", "running", "complete"}:
                found.setdefault(task.service, []).append(task)
        return found


def read_plan_and_report(table: RequestTable) -> tuple[Plan, Report]:
    """Raises Unknown unless a leader has reported recently."""
    plan = table.plan()
    report = table.report()
    if plan is None or report is None or report.age(time.time()) > OLD_SECONDS:
        raise Unknown(f"cluster {table.cluster} has no recent report. Check `quorate cluster status`")
    return plan, report


def find_zone(table: RequestTable, plan: Plan, report: Report, name: str) -> str:
    """Resolve a zone ID, a zone name or `leader` to one of the cluster's zone IDs, or raise UsageError."""
    zones: dict[str, str] = {zone: zone for zone in plan.zones}
    if leader := next((manager for manager in report.managers if manager.name == report.leader), None):
        zones[LEADERS_ZONE] = leader.zone
    if name not in zones:
        with translate_aws_errors("ec2 DescribeAvailabilityZones"):
            found = table.session.client("ec2", config=CALLS).describe_availability_zones()
        zones |= {
            zone["ZoneName"]: zone["ZoneId"] for zone in found["AvailabilityZones"] if zone["ZoneId"] in zones
        }
    if name not in zones:
        near = "".join(f" (did you mean {close!r}?)" for close in get_close_matches(name, zones, n=1))
        raise UsageError(f"invalid --zone {name!r:.60}{near}: expected one of {', '.join(zones)}")
    return zones[name]


def read_survey(table: RequestTable, vantage: Vantage, zone: str) -> Survey:
    """Raises Unknown if AWS or the swarm does not respond."""
    plan, report = read_plan_and_report(table)
    engine = vantage.engine()
    nodes = engine.nodes()
    services = engine.services()
    asked = [node for node in nodes if node.ready and (node.member or node.labels.get(LABEL_ZONE) == zone)]
    return Survey(
        zone=zone,
        now=vantage.now(),
        plan=plan,
        report=report,
        groups=group_states(table.cluster, table.session),
        nodes=nodes,
        services=services,
        tasks=engine.task_history([service.id for service in services]),
        occupancy=engine.occupancy(),
        inventories=vantage.inventories(node.address for node in asked),
        operations=_operations(table, plan),
        drill=engine.inspect_swarm()[2].drill,
    )


def _operations(table: RequestTable, plan: Plan) -> list[str]:
    requests = (find_open(table), table.active_roll())
    found = [f"{request.subject} by {request.by}" for request in requests if request]
    registry = table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json) if plan.durable_volumes else None
    if registry and registry.operation and not registry.operation.finished:
        request = registry.operation.request
        found.append(f"volume {request.kind} {request.name} by {request.by}")
    return found
