"""Carry out `drain` and `undrain`. `drain/move_tasks.py` moves the tasks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.agent.steward.drain.forecast import forecast_services, service_notes
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.ingress.targets_view import TargetsView, leaving_seconds
from quorate.agent.steward.requests.responses import MAX_TASKS, ended, note_end, with_events
from quorate.agent.steward.requests.validation import (
    node_refusals,
)
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.requests import (
    DONE,
    REFUSED,
    ReasonCode,
    Request,
    StewardAnswer,
)
from quorate.plurals import counted
from quorate.swarm.rules.refusals import service_refusals, summarize
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import Leaving, SwarmService, fate_on_drain
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.task_progress import describe_refusal, describe_task, served_slots, stuck_tasks

EMPTY = "it is drained and empty"


def begin_drain(
    view: ClusterView, request: Request, nodes: Sequence[Node], moves: Moves, draft: Draft
) -> StewardAnswer | None:
    workload = view.snapshot.workload
    now = view.snapshot.occupancy
    if now is None:
        return None
    ids = tuple(dict.fromkeys(node.id for node in nodes))
    services = forecast_services(workload, now, frozenset(ids), draft)
    # The operator's timeout covers moving tasks. The load balancer delay is extra, and may be longer.
    response = StewardAnswer(
        request.id, until=view.snapshot.utc + request.seconds + leaving_seconds(view.plan)
    )
    response = with_events(view, response, service_notes(workload, frozenset(ids), draft))
    code, reason = summarize([*node_refusals(view, request, nodes), *service_refusals(request, services)])
    if code:
        return replace(response, state=REFUSED, code=code, reason=reason)
    fates = {entry.service: entry.fate for entry in services}
    stops = []
    counts = {}
    for service in workload.services:
        if service.name not in fates:
            continue
        with draft.isolated(f"service {service.name}"):
            if fates[service.name] == Leaving.NOWHERE:
                stops.append(service.id)
                continue
            if request.interrupt and _may_stop_unfinished_tasks(service):
                stops.append(service.id)
            if service.replicas and not pin_of(service.spec):
                # A service that is already below its count must not make every drain fail.
                counts[service.id] = served_slots(service, moves.tasks_of(service))
    return replace(response, nodes=ids, stops=tuple(stops), counts=counts)


def _may_stop_unfinished_tasks(service: SwarmService) -> bool:
    """Return whether only finished work prevents a move, and Swarm would restart the other tasks itself."""
    fate, _ = fate_on_drain(replace(service, has_finished_work=False))
    return service.has_finished_work and not service.limits_restarts and fate is not Leaving.WAITS


def advance_drain(
    view: ClusterView, request: Request, response: StewardAnswer, moves: Moves, draft: Draft
) -> StewardAnswer:
    """Drain the nodes, and then wait for their services to converge."""
    nodes = [node for node in view.snapshot.nodes if node.id in response.nodes]
    short = _below_count(view, response, moves, draft)
    if not response.code:
        # Record the cause now, because Swarm clears it when the service's settings are restored.
        failure = response.reason or moves.failure(response.nodes) or _refusal(view, response, moves, draft)
        response = note_end(view, request, response, failure)
        stuck = _describe_stuck(view, response, moves, short) if response.code else ()
        if stuck:
            response = replace(response, stuck=stuck)
    if response.code:
        return _roll_back_drain(view, response, nodes)
    waits = []
    for node in nodes:
        reason = moves.empty(node, response.until, interrupt=request.interrupt)
        if not view.snapshot.workload_known:
            reason = "its tasks are unknown"
        elif reason is None and node.availability != "drain":
            reason = "it is being drained"
        elif reason is None:
            stopping = moves.tasks_on(node)
            if stopping:
                reason = f"it is drained, waiting for {stopping} of its tasks to stop"
        waits.append((node, reason))
    response = with_events(view, response, {node.hostname_or_id: reason or EMPTY for node, reason in waits})
    if any(reason for _, reason in waits) or not view.snapshot.workload_known:
        return response
    mentioned = {event.about for event in response.events}
    names = (service.name for service in _counted_services(view, response))
    converged = {name: "has converged" for name in names if name in mentioned}
    response = with_events(view, response, converged | short)
    return response if short else replace(response, state=DONE)


def _counted_services(view: ClusterView, response: StewardAnswer) -> list[SwarmService]:
    """Return the services whose task count the drain has to preserve."""
    return [service for service in view.snapshot.workload.services if service.id in response.counts]


def _below_count(view: ClusterView, response: StewardAnswer, moves: Moves, draft: Draft) -> dict[str, str]:
    """Describe, by name, the drained services that run fewer tasks than before."""
    short = {}
    for service in _counted_services(view, response):
        with draft.isolated(f"service {service.name}") as attempt:
            wanted = min(response.counts[service.id], service.replicas or 0)
            running = served_slots(service, moves.tasks_of(service))
            if running < wanted:
                short[service.name] = f"{running} of {counted(wanted, 'task')} running"
        if attempt.failed:
            short[service.name] = "its task count is unknown"
    return short


def _refusal(view: ClusterView, response: StewardAnswer, moves: Moves, draft: Draft) -> str:
    """Describe a drained service that cannot start on another node, or return an empty string."""
    hostnames = {node.id: node.hostname_or_id for node in view.snapshot.nodes}
    for service in _counted_services(view, response):
        with draft.isolated(f"service {service.name}"):
            tasks = moves.tasks_of(service)
            wanted = min(response.counts[service.id], service.replicas or 0)
            if refusal := describe_refusal(service, tasks, wanted, hostnames, view.snapshot.utc):
                return refusal
    return ""


def _describe_stuck(
    view: ClusterView, response: StewardAnswer, moves: Moves, short: dict[str, str]
) -> tuple[str, ...]:
    """Name the services and tasks that a drain is waiting for, with those that do not start first."""
    if not view.snapshot.workload_known:
        return ("the steward cannot read services and tasks",)
    hostnames = {node.id: node.hostname_or_id for node in view.snapshot.nodes}
    service_ids = {
        task.service for task in view.snapshot.workload.tasks if task.occupies and task.node in response.nodes
    }
    tasks = []
    for service in view.snapshot.workload.services:
        if service.id in service_ids or service.name in short:
            is_uncounted = service.id not in response.counts
            for task in stuck_tasks(moves.tasks_of(service), response.nodes):
                has_started = task.state == "running"
                tasks.append((has_started, is_uncounted, describe_task(service, task, hostnames)))
    descriptions = [text for _, _, text in sorted(tasks)]
    counts = [f"{name}: {text}" for name, text in short.items()]
    return (*counts[:MAX_TASKS], *descriptions[:MAX_TASKS])


def _roll_back_drain(view: ClusterView, response: StewardAnswer, nodes: Sequence[Node]) -> StewardAnswer:
    """Wait a limited time for `Moves.advance` to reactivate the paused nodes, and end the request."""
    paused = [node.hostname_or_id for node in nodes if node.availability == "pause"]
    if paused and view.snapshot.utc < response.rollback_until:
        return with_events(view, response, dict.fromkeys(paused, "its drain is being rolled back"))
    drained = ", ".join(node.hostname_or_id for node in nodes if node.availability == "drain")
    outcome = f"drained {drained}" if drained else "nothing is drained"
    if drained and response.code == ReasonCode.TASK_FAILED:
        outcome += ", which `undrain` reverses"
    if paused:
        outcome += f". The steward reactivates {', '.join(paused)} once no task is being replaced"
    if response.stuck:
        outcome += f". Unfinished: {'; '.join(response.stuck)}"
    return ended(response, outcome)


def without_dedicated_managers(view: ClusterView, nodes: Sequence[Node]) -> tuple[list[Node], dict[str, str]]:
    """Return the nodes that may run tasks, and a note for each other node.

    A drain accepts dedicated managers and leaves them as they are, so an undrain does the same.
    """
    if view.plan.managers_schedulable:
        return list(nodes), {}
    note = "it stays drained, because this cluster's managers run no tasks"
    workers = [node for node in nodes if not node.member]
    return workers, {node.hostname_or_id: note for node in nodes if node.member}


def advance_undrain(
    view: ClusterView, request: Request, response: StewardAnswer, moves: Moves
) -> StewardAnswer:
    """Reactivate the nodes, and wait until load balancers report them healthy."""
    nodes = [node for node in view.snapshot.nodes if node.id in response.nodes]
    drained = [node for node in nodes if node.availability != "active"]
    for node in drained:
        moves.reactivate(node)
    awaited = TargetsView(view).awaited
    if drained:
        texts = {node.hostname_or_id: "it is being activated" for node in drained}
    else:
        texts = {
            node.hostname_or_id: f"it is active; {awaited[node.instance]}"
            for node in nodes
            if node.instance in awaited
        }
    if not texts:
        return replace(response, state=DONE)
    response = note_end(view, request, response)
    if response.code:
        waits = "; ".join(f"{name}: {text}" for name, text in texts.items())
        command = "status" if drained else "ingress"
        return ended(response, f"{waits}. See `{command}`")
    return with_events(view, response, texts)
