"""Evaluate the termination checks that `scale` and `roll` request."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.drain.forecast import forecast_nodes
from quorate.agent.steward.requests.choose_instances import choose_instances
from quorate.agent.steward.requests.forecast_roll import forecast_roll
from quorate.agent.steward.requests.validation import node_refusals
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import ROLL, SCALE_IN, TERMINATE, ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.swarm.rules.refusals import service_refusals, summarize
from quorate.swarm.rules.termination import Assessment, termination_refusals, with_assessments
from quorate.swarm.state.global_health import global_health
from quorate.swarm.state.services import Leaving
from quorate.swarm.state.snapshot import Node, Snapshot
from quorate.swarm.state.task_progress import starting_services

TERMINATION_CHECKS = frozenset({SCALE_IN, ROLL, TERMINATE})


def missing_inventories(snapshot: Snapshot) -> set[str]:
    """Return the instances whose new inventories the operator's termination check has to wait for."""
    check = snapshot.requests.check if snapshot.requests else None
    if not check or check.kind not in TERMINATION_CHECKS or snapshot.plan is None or snapshot.groups is None:
        return set()
    draft = Draft(snapshot.now, Memory())
    checker = TerminationChecker(ClusterView(snapshot, snapshot.plan, snapshot.groups), draft)
    for instance in check.nodes:
        checker.check(instance, delete_volumes=check.delete_volumes)
    return draft.refresh_inventories


def check_termination(view: ClusterView, check: Request, draft: Draft) -> DrainForecast | None:
    """Answer a scale-in, roll or terminate check; return None while inventories are being fetched."""
    checker = TerminationChecker(view, draft)
    snapshot = view.snapshot
    by_instance = {
        instance: checker.check(instance, delete_volumes=check.delete_volumes) for instance in check.nodes
    }
    if any(assessment.pending for assessment in by_instance.values()):
        return None
    try:
        chosen = _choose(view, check, by_instance)
    except Refused as shortage:
        blocked = [assessment for assessment in by_instance.values() if assessment.refused]
        too_few_allowed = len(by_instance) - len(blocked) < check.count
        unavoidable = blocked if too_few_allowed else []
        code, refused = summarize([*termination_refusals(unavoidable, (), check.delete_volumes), shortage])
        return DrainForecast(check.id, refused, code=code if unavoidable else ReasonCode.NO_CAPACITY)
    assessments = [by_instance[instance] for instance in chosen]
    nodes = [node for node in chosen.values() if node]
    forecast = DrainForecast(check.id)
    refusals = list[Refused]()
    if check.kind == ROLL:
        forecast, refusals = forecast_roll(view, check, nodes, draft)
        refusals += _zone_balancing_refusals(view, check, draft)
    elif check.kind == SCALE_IN:
        forecast = forecast_nodes(view, check.id, nodes, draft)
        refusals = [*node_refusals(view, check, nodes), *service_refusals(check, forecast.services)]
    refusals += _replica_refusals(view, check, forecast, assessments, nodes)
    code, refused = summarize(
        [*termination_refusals(assessments, by_instance.values(), check.delete_volumes), *refusals]
    )
    # Each drain waits for its own replicated services, but not for the global ones on a new node.
    global_services = [
        service for service in snapshot.workload.services if service.replicas is None and not service.is_job
    ]
    health = None
    if check.kind != SCALE_IN:
        health = global_health(snapshot.workload, nodes, snapshot.utc)
    return replace(
        with_assessments(forecast, assessments),
        code=code,
        refused=refused,
        chosen={instance: node.id if node else "" for instance, node in chosen.items()},
        active=tuple(instance for instance, node in chosen.items() if node and node.availability == "active"),
        starting=starting_services(global_services, snapshot.workload.tasks, snapshot.nodes),
        global_health=health,
    )


def _choose(
    view: ClusterView, check: Request, assessments: Mapping[str, Assessment]
) -> dict[str, Node | None]:
    """Return the instances to terminate, each with its node, or None if there is nothing to drain."""
    if check.kind != SCALE_IN:
        nodes = {node.instance: node for node in view.snapshot.nodes if not node.down}
        return {instance: nodes.get(instance) for instance in check.nodes}
    return choose_instances(view.snapshot, check, assessments)


def _zone_balancing_refusals(view: ClusterView, check: Request, draft: Draft) -> Iterator[Refused]:
    """Refuse a roll that would keep a zone move's extra node. An autoscaled pool removes that node itself."""
    autoscaled = {pool.name for pool in view.plan.autoscaled}
    sizes = {host.pool: host.group.desired for host in map(view.assignment_of.get, check.nodes) if host}
    for pool, move in draft.before.pools.rebalancing.items():
        if move.node and pool not in autoscaled and sizes.get(pool) == move.size + 1:
            yield RequestRefused(
                ReasonCode.REBALANCING,
                f"pool {pool}",
                "zone balancing has added a temporary node",
                "a roll would keep it",
                f"Try again in a few minutes, or run `quorate cluster scale {pool}={move.size}` first",
            )


def _replica_refusals(
    view: ClusterView,
    check: Request,
    forecast: DrainForecast,
    assessments: Sequence[Assessment],
    nodes: Sequence[Node],
) -> Iterator[Refused]:
    """Refuse now what would be refused halfway: a replica with nowhere to go, or the last copy."""
    homeless = {entry.service for entry in forecast.services if entry.fate == Leaving.NOWHERE}
    if check.kind == SCALE_IN:
        leaving = {node.id for node in nodes}
        for name, replicas in view.snapshot.inventories.replicas.items():
            if replicas.is_global and set(replicas.running_on) <= leaving:
                homeless.add(name)
    for mount in sorted({mount for assessment in assessments for mount in assessment.replicated}):
        has_consent = mount.name in (check.delete_volumes or ())
        if homeless.intersection(mount.services) and not has_consent:
            next_step = (
                f"Add a node that can run its service, or pass --delete-volumes {shlex.quote(mount.name)}"
            )
            reason = "no other node can take the replica"
            yield RequestRefused(ReasonCode.HOLDS_DATA, str(mount), "it is replicated", reason, next_step)
