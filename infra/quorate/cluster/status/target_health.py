"""Find the unhealthy load balancer targets, the zone that they single out, and listeners that are down."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import groupby
from operator import itemgetter
from typing import Any

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.background import for_each
from quorate.client.request_table import RequestTable
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.listeners import PlannedListener
from quorate.contract.node_list import ListedNode
from quorate.contract.reports import Report
from quorate.contract.request_log import INGRESS_STACK
from quorate.errors import QuorateError

_CHECKED_STATES = {"healthy", "unhealthy", "unhealthy.draining"}
_SHIFTED_STATES = {"zonal_shift_active", "zonal_shift_delegated_to_dns"}


@dataclass(frozen=True)
class _Target:
    listener: PlannedListener
    node: ListedNode
    is_healthy: bool
    is_shifted: bool


@dataclass(frozen=True)
class TargetHealth:
    """The state of the targets. `nodes` are all of the swarm's."""

    unhealthy: Mapping[str, Sequence[str]] | None = None
    """Hostnames by zone ID, or None if that is unknown."""
    impaired_zone: str = ""
    nodes: Sequence[ListedNode] = ()
    shiftable: Sequence[str] = ()
    """The ARNs of the load balancers on which a zonal shift away from `impaired_zone` can start."""
    error: str = ""
    down: Sequence[str] = ()
    """The names of the listeners that have no healthy target, once the cluster has services."""
    is_serving: bool = True
    """Whether any listener is not among those."""


def read_target_health(table: RequestTable, report: Report | None) -> TargetHealth:
    """Ask AWS, because a leader that loses packets may not report. A failure becomes the result's `error`."""
    health = TargetHealth()
    try:
        plan = table.plan()
        if not (plan and plan.listeners):
            return TargetHealth(unhealthy={})
        if not (report and (listed := table.node_list())):
            return health
        client = table.session.client("elbv2", config=SHORT_CALLS)
        responses = for_each(partial(_describe_targets, client), plan.listeners)
        has_services = bool(report.services and report.services.states)
        targets = []
        down = []
        for listener, entries in zip(plan.listeners, responses, strict=True):
            targets += _expected_to_pass(_checked_targets(entries, listed.nodes, listener), report)
            if has_services and _is_down(entries):
                down.append(listener.name)
        zone = _impaired_zone(targets)
        is_serving = len(down) < len(plan.listeners)
        health = TargetHealth(
            _unhealthy_by_zone(targets), zone, listed.nodes, down=down, is_serving=is_serving
        )
        return replace(health, shiftable=_shiftable(client, plan.listeners, targets) if zone else ())
    except QuorateError as error:
        return replace(health, error=str(error))


def proxy_restart_risk(table: RequestTable, listeners: Sequence[PlannedListener]) -> str:
    """Return why a request could fail if one node at a time stops serving these listeners, or nothing."""
    client = table.session.client("elbv2", config=SHORT_CALLS)
    listed = table.node_list()
    for listener in listeners:
        if listener.own_health:
            return f"the listener {listener.name} has a custom health check"
        targets = _checked_targets(
            _describe_targets(client, listener), listed.nodes if listed else (), listener
        )
        for target in targets:
            if target.is_shifted or not target.is_healthy:
                return f"the load balancer does not use {target.node.hostname}"
        if len(targets) <= 1:
            return "the load balancer has no second healthy target"
        zones = Counter(target.node.zone for target in targets)
        alone = [zone for zone in zones if zones[zone] == 1]
        if alone and not _crosses_zones(client, listener.balancer):
            return f"{min(alone)} has only one proxy, and crossZone is off"
    return ""


def _crosses_zones(client: Any, name: str) -> bool:
    with translate_aws_errors("elbv2 DescribeLoadBalancers and DescribeLoadBalancerAttributes"):
        (balancer,) = all_pages(client).describe_load_balancers(Names=[name])["LoadBalancers"]
        response = client.describe_load_balancer_attributes(LoadBalancerArn=balancer["LoadBalancerArn"])
    return {"Key": "load_balancing.cross_zone.enabled", "Value": "true"} in response["Attributes"]


def _describe_targets(client: Any, listener: PlannedListener) -> list[Any]:
    with translate_aws_errors("elbv2 DescribeTargetHealth"):
        return list(
            client.describe_target_health(TargetGroupArn=listener.target_group)["TargetHealthDescriptions"]
        )


def _is_down(entries: Sequence[Any]) -> bool:
    """Return whether no target is healthy, unless all are new and have no result yet."""
    states = {entry["TargetHealth"]["State"] for entry in entries}
    return "healthy" not in states and states != {"initial"}


def _checked_targets(
    entries: Sequence[Any], nodes: Sequence[ListedNode], listener: PlannedListener
) -> list[_Target]:
    """Return the targets that have a result, except for nodes that are joining or drained."""
    active = {node.instance: node for node in nodes if node.zone and node.availability == "active"}
    targets = []
    for entry in entries:
        state = entry["TargetHealth"]["State"]
        is_shifted = entry.get("AdministrativeOverride", {}).get("State") in _SHIFTED_STATES
        if state in _CHECKED_STATES and (node := active.get(entry["Target"]["Id"])):
            targets.append(_Target(listener, node, state == "healthy", is_shifted))
    return targets


def _expected_to_pass(targets: Sequence[_Target], report: Report) -> list[_Target]:
    """Leave out one listener's targets that fail only because no service answers their check."""
    has_proxy = report.services is not None and INGRESS_STACK in report.services.stacks
    is_deployed = has_proxy or any(target.is_healthy for target in targets)
    # A custom check may pass on only some nodes by design. The steward knows where its service runs.
    return [
        target
        for target in targets
        if target.is_healthy
        or (target.node.instance in report.awaited if target.listener.own_health else is_deployed)
    ]


def _impaired_zone(targets: Sequence[_Target]) -> str:
    """Return the only zone in which most nodes fail, if each listener has a healthy target elsewhere."""
    checked = Counter(node.zone for node in {target.node for target in targets})
    failing = Counter(node.zone for node in {target.node for target in targets if not target.is_healthy})
    zones = [zone for zone in failing if 2 * failing[zone] > checked[zone]]
    if len(zones) != 1:
        return ""
    (zone,) = zones
    served = {target.listener for target in targets if target.is_healthy and target.node.zone != zone}
    return zone if all(target.listener in served for target in targets) else ""


def _unhealthy_by_zone(targets: Sequence[_Target]) -> dict[str, list[str]]:
    failing = {(target.node.zone, target.node.hostname) for target in targets if not target.is_healthy}
    return {zone: [name for _, name in group] for zone, group in groupby(sorted(failing), itemgetter(0))}


def _shiftable(client: Any, listeners: Sequence[PlannedListener], targets: Sequence[_Target]) -> list[str]:
    """A load balancer has one zonal shift at a time."""
    names = {listener.balancer for listener in listeners if listener.zonal_shift}
    names -= {target.listener.balancer for target in targets if target.is_shifted}
    if not names:
        return []
    with translate_aws_errors("elbv2 DescribeLoadBalancers"):
        balancers = all_pages(client).describe_load_balancers(Names=sorted(names))["LoadBalancers"]
    return [balancer["LoadBalancerArn"] for balancer in balancers]
