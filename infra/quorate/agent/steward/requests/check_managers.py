"""Decides whether managers may be replaced. A check, the request and each of its steps use these rules."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.requests.forecast_roll import forecast_roll
from quorate.agent.steward.requests.validation import resolve_nodes
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import verdict_on_demotion
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.engines import is_older
from quorate.contract.forecasts import DrainForecast
from quorate.contract.hostnames import hostname_of
from quorate.contract.requests import REPLACE, ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.layout.live_tolerance import LiveTolerance, Member, live_tolerance
from quorate.swarm.rules.refusals import summarize
from quorate.swarm.rules.termination import termination_refusals, with_assessments
from quorate.swarm.state.snapshot import Node


def check_managers(view: ClusterView, request: Request, draft: Draft) -> DrainForecast | None:
    """Forecast the request. Return None while inventories are being fetched."""
    targets = in_order(view, [_resolve(view, request, name) for name in request.nodes])
    chosen = {}
    nodes: list[Node] = []
    for host in targets:
        host_nodes = view.nodes_of(host)
        chosen[host.id] = host_nodes[0].id if host_nodes else ""
        nodes += [node for node in host_nodes if not node.down]
    if workers := ", ".join(host.id for host in targets if host.slot is None):
        return DrainForecast(request.id, f"not a manager: {workers}", chosen=chosen, code=ReasonCode.INVALID)
    checker = TerminationChecker(view, draft)
    assessments = [checker.check(host.id, delete_volumes=request.delete_volumes) for host in targets]
    if any(assessment.pending for assessment in assessments):
        return None
    # The successor is schedulable before its predecessor is drained, so there is always a spare node.
    forecast, service_refusals = forecast_roll(view, replace(request, count=1), nodes, draft)
    refusals = [
        *_engine_refusals(view, request),
        *termination_refusals(assessments, (), request.delete_volumes),
        *service_refusals,
    ]
    if problem := why_degraded(view, request, targets[0]):
        next_step = "Wait until `quorate cluster status` reports healthy managers"
        refusals.append(
            RequestRefused(ReasonCode.DEGRADED, "managers", "the cluster is degraded", problem, next_step)
        )
    code, refused = summarize(refusals)
    notes = (*forecast.notes, *_exposure(view, nodes))
    forecast = replace(
        forecast, code=code, refused=refused, chosen=chosen, changes=tuple(chosen), notes=notes
    )
    return with_assessments(forecast, assessments)


def in_order(view: ClusterView, targets: Sequence[Assignment]) -> list[Assignment]:
    """Put the leader last, so that a roll causes only one election."""

    def order(host: Assignment) -> tuple[bool, str]:
        is_leader = host.id == view.snapshot.instance_id
        return is_leader, host.slot or ""

    return sorted(targets, key=order)


def why_degraded(view: ClusterView, request: Request, target: Assignment) -> str:
    """Return why the managers cannot afford this replacement now, or an empty string."""
    if suspended := sorted(target.group.suspended & {"Launch", "Terminate"}):
        return f"{target.group.name} has suspended the process {suspended[0]}"
    nodes = view.nodes_of(target)
    if request.kind == REPLACE and not any(node.reachable or node.role_changing for node in nodes):
        # Replacing an instance that does not vote is a repair.
        verdicts = (verdict_on_demotion(view, node, zone_rule=False) for node in nodes if node.member)
        return next((verdict.reason for verdict in verdicts if not verdict.allowed), "")
    problems = [f"{slot.name} has no healthy manager" for slot in view.empty_slots]
    for node in view.snapshot.raft_members:
        if not node.reachable:
            problems.append(f"{node.hostname_or_id} is unreachable")
        elif not view.snapshot.is_working(node):
            problems.append(f"EC2 reports {node.hostname_or_id} as {view.snapshot.instance_state(node)}")
        elif node.role_changing or view.departing(node):
            problems.append(f"{node.hostname_or_id} is being replaced")
        elif node.instance not in view.instances:
            problems.append(f"the EC2 state of {node.hostname_or_id} is unknown")
    return "; ".join(problems)


def describe_tolerance(view: ClusterView) -> str:
    """Say which further failures the quorum survives."""
    tolerance = _tolerance(view)
    if tolerance.tolerates is None or not tolerance.tolerates.nodes:
        return "no manager may fail"
    fatal = ", ".join(failure.name for failure in tolerance.fatal if failure.kind == "zone")
    zones = f"but not zone {fatal}" if fatal else "or any one zone"
    return f"{tolerance.tolerates.nodes} of {len(view.members)} managers may fail, {zones}"


def _tolerance(view: ClusterView, successors: Sequence[Node] = ()) -> LiveTolerance:
    nodes = [*view.snapshot.raft_members, *successors]
    members = [Member(node.id, view.zone_of(node) or "", node.reachable) for node in nodes]
    return live_tolerance(members)


def _exposure(view: ClusterView, nodes: Sequence[Node]) -> Iterator[str]:
    before = {failure.name for failure in _tolerance(view).fatal}
    fatal_zones: set[str] = set()
    for node in nodes:
        if node.reachable:
            # Counting the node twice stands for its successor, which is in the same zone.
            during = _tolerance(view, successors=[node])
            fatal_zones.update(failure.name for failure in during.fatal if failure.kind == "zone")
    if zones := sorted(fatal_zones - before):
        yield (
            "For the few seconds in which a manager and its successor both vote, the quorum depends on their "
            f"zone ({', '.join(zones)})"
        )


def _resolve(view: ClusterView, request: Request, name: str) -> Assignment:
    if name in view.assignment_of:
        return view.assignment_of[name]
    # An instance that has not joined, or whose node was removed, still has a hostname.
    at_address = [
        host
        for host in view.assignments
        if host.address and name in {host.address, hostname_of(host.address)}
    ]
    # A terminated instance's node can still be listed when another instance gets its address.
    listed = (node for node in view.snapshot.nodes if name in {node.hostname, node.address})
    listed_instances = {node.instance for node in listed if node.instance}
    instances = sorted({host.id for host in at_address} | listed_instances)
    if at_address and len(instances) > 1:
        reason = f"the name matches {len(instances)} instances"
        raise Refused("node", f"{name!r:.80}", reason, f"Use one of {', '.join(instances)}")
    if at_address:
        return at_address[0]
    (node,) = resolve_nodes(view, replace(request, nodes=(name,)))
    if (assignment := view.assignment_of.get(node.instance or "")) is None:
        raise Refused("node", f"{name!r:.80}", "no group of this cluster lists it", "Terminate it in EC2")
    return assignment


def _engine_refusals(view: ClusterView, request: Request) -> Iterator[Refused]:
    image = f"it has engine {request.engine:.60}"
    # `replace` can roll back a faulty minor release.
    major_only = request.kind == REPLACE
    newer = [node for node in view.members if is_older(request.engine, node.engine, major=major_only)]
    if newer:
        reason = f"{newer[0].hostname_or_id} runs {newer[0].engine}, and a downgrade can corrupt the swarm"
        next_step = f"Publish an image with engine {newer[0].engine} or later"
        yield RequestRefused(ReasonCode.ENGINE_DOWNGRADE, "image", image, reason, next_step)
