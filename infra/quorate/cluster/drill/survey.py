"""Read everything that a drill's prediction and its refusals depend on."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from difflib import get_close_matches
from functools import cached_property

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.follow_request import find_open
from quorate.client.request_table import RequestTable
from quorate.cluster.drill.vantage import Vantage
from quorate.cluster.pools.group_states import GroupState, group_states
from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.plan import Plan
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.errors import Unknown, UsageError
from quorate.placement.inputs import Occupancy
from quorate.suggestions import suggest
from quorate.swarm.docker.client import Engine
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
        by_service: dict[str, list[ServiceTask]] = {}
        for task in self.tasks:
            if task.alive and task.wanted in {"ready", "running", "complete"}:
                by_service.setdefault(task.service, []).append(task)
        return by_service


def read_plan_and_report(table: RequestTable) -> tuple[Plan, Report]:
    """Raises Unknown unless a leader has reported recently."""
    plan = table.plan()
    report = table.report()
    if plan is None or report is None or report.age(time.time()) > OLD_SECONDS:
        raise Unknown(f"cluster {table.cluster} has no recent report. Check {suggest('cluster status')}")
    return plan, report


def find_zone(table: RequestTable, plan: Plan, report: Report, name: str) -> str:
    """Resolve a zone ID, a zone name or `leader` to one of the cluster's zone IDs, or raise UsageError."""
    zones: dict[str, str] = {zone: zone for zone in plan.zones}
    leader = next((manager for manager in report.managers if manager.name == report.leader), None)
    if leader:
        zones[LEADERS_ZONE] = leader.zone
    if name not in zones:
        with translate_aws_errors("ec2 DescribeAvailabilityZones"):
            response = table.session.client("ec2", config=CALLS).describe_availability_zones()
        zones |= {
            zone["ZoneName"]: zone["ZoneId"]
            for zone in response["AvailabilityZones"]
            if zone["ZoneId"] in zones
        }
    if name not in zones:
        similar = get_close_matches(name, zones, n=1)
        hint = f" (did you mean {similar[0]!r}?)" if similar else ""
        raise UsageError(f"invalid --zone {name!r:.60}{hint}: expected one of {', '.join(zones)}")
    return zones[name]


def read_survey(table: RequestTable, vantage: Vantage, zone: str) -> Survey:
    """Read the cluster's state. Raises Unknown if AWS or the swarm does not respond."""
    plan, report = read_plan_and_report(table)
    engine = vantage.engine()
    nodes = engine.nodes()
    services = engine.services()
    relevant = [node for node in nodes if node.member or node.labels.get(LABEL_ZONE) == zone]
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
        inventories=vantage.inventories(node.address for node in relevant if node.ready),
        operations=_operations(table, plan),
        drill=_drill_record(engine),
    )


def _drill_record(engine: Engine) -> str | None:
    _, _, spec = engine.inspect_swarm()
    return spec.drill


def _operations(table: RequestTable, plan: Plan) -> list[str]:
    requests = (find_open(table), table.active_roll())
    operations = [f"{request.subject} by {request.by}" for request in requests if request]
    registry = table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json) if plan.durable_volumes else None
    if registry and registry.operation and not registry.operation.finished:
        request = registry.operation.request
        operations.append(f"volume {request.kind} {request.name} by {request.by}")
    return operations
