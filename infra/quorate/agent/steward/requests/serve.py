"""Execute operator requests from the coordination table, and write their progress back.

A request stays open until its response is final. All state is in the table and the swarm, so a new leader can
resume it.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from quorate.agent.steward.data.left_behind import left_behind
from quorate.agent.steward.drain.forecast import forecast_nodes, forecast_services, service_notes
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.drain.rebalance import forecast_rebalance, next_step, services_to_rebalance
from quorate.agent.steward.ingress.describe_ports import describe_ports
from quorate.agent.steward.ingress.targets_view import TargetsView, leaving_seconds
from quorate.agent.steward.requests.check_managers import check_managers
from quorate.agent.steward.requests.check_termination import TERMINATION_CHECKS, check_termination
from quorate.agent.steward.requests.move_home import awaited_step, check_home_change, forecast_home_change
from quorate.agent.steward.requests.roll_managers import ManagerRoll, begin_roll
from quorate.agent.steward.requests.validation import (
    node_refusals,
    require_known,
    resolve_nodes,
)
from quorate.agent.steward.state.actions import WriteAnswer, WriteForecast
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.forecasts import DrainForecast
from quorate.contract.reports import shortened_texts
from quorate.contract.requests import (
    CANCELLED,
    DONE,
    FAILED,
    KINDS,
    OPEN,
    PIN,
    PORTS,
    REFUSED,
    REPLACE,
    ROLL,
    ROLL_MANAGERS,
    SCALE_IN,
    TERMINATE,
    UNPIN,
    ReasonCode,
    Request,
    StewardAnswer,
)
from quorate.errors import Refused
from quorate.placement.inputs import Occupancy
from quorate.plurals import counted
from quorate.swarm.rules.refusals import service_refusals, summarize
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import Leaving, SwarmService, fate_on_drain
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.task_progress import describe_refusal, describe_task, served_slots, stuck_tasks
from quorate.timestamps import format_timestamp

EMPTY = "it is drained and empty"
ROLLBACK_SECONDS = 45.0  # maximum wait for the rollback of a failed or cancelled request
NEXT_STEP_SECONDS = 0.05  # a manager roll records each step in one pass, and takes it in the next
MAX_TASKS = 5  # tasks listed per message
_OPEN_SECONDS = 1.0  # poll interval while a request is open


def serve_request(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Advance the open request, if any, and write the response if it changed."""
    requests = view.snapshot.requests
    request = requests.open if requests else None
    if requests is None or request is None:
        return
    draft.poll_within(_OPEN_SECONDS)
    before = requests.progress
    after = _begin(view, request, moves, draft) if before is None else before
    if after is None:
        return
    moves.let_stop(after.stops)
    if not after.finished:
        done_before = len(draft.actions)
        if request.kind == "drain":
            after = _drain(view, request, after, moves, draft)
        elif request.kind == "undrain":
            after = _undrain(view, request, after, moves)
        elif request.kind in {PIN, UNPIN}:
            after = _change_home(view, request, after)
        elif request.kind in {REPLACE, ROLL_MANAGERS}:
            after = ManagerRoll(view, request, draft, moves).advance(after)
            if before is None or after.roll != before.roll:
                draft.poll_within(NEXT_STEP_SECONDS)
        else:
            after = _rebalance(view, request, after, moves, draft)
        after = replace(after, changed=after.changed or len(draft.actions) > done_before)
    if after != before and request.kind == "drain":
        _respond(draft, WriteAnswer(after))
    elif after != before:
        draft.do(WriteAnswer(after))


def respond_to_check(view: ClusterView, draft: Draft) -> None:
    """Respond to a dry run with its predicted effect and any reason to reject it."""
    check = view.snapshot.requests.check if view.snapshot.requests else None
    if check is None or view.snapshot.occupancy is None or not view.snapshot.workload_known:
        return
    try:
        forecast = _forecast(view, check, draft)
    except Refused as refusal:
        code, refused = summarize([refusal])
        forecast = DrainForecast(check.id, refused, code=code)
    if forecast is not None:
        _respond(draft, WriteForecast(forecast))


def _respond(draft: Draft, response: WriteAnswer | WriteForecast) -> None:
    """Write a response that no next step depends on. An early pass would only delay the next request."""
    draft.actions.append(response)
    draft.poll_within(_OPEN_SECONDS)  # The write may fail.


def _forecast(view: ClusterView, check: Request, draft: Draft) -> DrainForecast | None:
    now = view.snapshot.occupancy
    assert now is not None
    require_known(check, (*KINDS, SCALE_IN, PORTS, ROLL, TERMINATE))
    if check.kind in TERMINATION_CHECKS:
        return check_termination(view, check, draft)
    if check.kind in {REPLACE, ROLL_MANAGERS}:
        return check_managers(view, check, draft)
    if check.kind in {PIN, UNPIN}:
        return forecast_home_change(view, check, draft)
    if check.kind == PORTS:
        return DrainForecast(check.id, ingress=describe_ports(TargetsView(view), now))
    return _forecast_moves(view, check, now, draft)


def _forecast_moves(view: ClusterView, check: Request, now: Occupancy, draft: Draft) -> DrainForecast:
    if check.kind == "level":
        services = forecast_rebalance(view.snapshot.workload, now, check.services)
        changes = tuple(entry.service for entry in services)
        notes = tuple(_data_notes(view).values())
        return DrainForecast(check.id, services=services, changes=changes, notes=notes)
    nodes = resolve_nodes(view, check)
    if check.kind == "undrain":
        nodes, skipped = _without_dedicated_managers(view, nodes)
        inactive = (node.hostname_or_id for node in nodes if node.availability != "active")
        notes = tuple(f"{name}: {reason}" for name, reason in skipped.items())
        notes += tuple(_data_notes(view, nodes).values())
        return DrainForecast(check.id, changes=tuple(dict.fromkeys(inactive)), notes=notes)
    forecast = forecast_nodes(view, check.id, nodes, draft)
    code, refused = summarize(
        [*node_refusals(view, check, nodes), *service_refusals(check, forecast.services)]
    )
    return replace(forecast, code=code, refused=refused)


def _begin(view: ClusterView, request: Request, moves: Moves, draft: Draft) -> StewardAnswer | None:
    """Return the initial response, or None until enough state is known to accept or reject the request."""
    response = StewardAnswer(request.id, until=view.snapshot.utc + request.seconds)
    try:
        require_known(request)
        if view.snapshot.occupancy is None or not view.snapshot.workload_known:
            reason = "timed out before it began: the steward cannot read services and tasks. See `status`"
            failed = replace(response, state=FAILED, code=ReasonCode.TIMED_OUT, reason=reason)
            return failed if _has_expired(request, view.snapshot.utc) else None
        return _accept(view, request, response, moves, draft)
    except Refused as refusal:
        code, reason = summarize([refusal])
        return replace(response, state=REFUSED, code=code, reason=reason)


def _accept(
    view: ClusterView, request: Request, response: StewardAnswer, moves: Moves, draft: Draft
) -> StewardAnswer | None:
    if request.kind in {REPLACE, ROLL_MANAGERS}:
        return begin_roll(view, request, draft)
    if request.kind == "level":
        services = services_to_rebalance(view.snapshot.workload, request.services)
        response = replace(response, levelled={service.id: 0 for service in services})
        return _with_events(view, response, _data_notes(view))
    if request.kind in {PIN, UNPIN}:
        return _accept_home_change(view, request, response, draft)
    nodes = resolve_nodes(view, request)
    if request.kind == "drain":
        return _begin_drain(view, request, nodes, moves, draft)
    nodes, skipped = _without_dedicated_managers(view, nodes)
    response = replace(response, nodes=tuple(dict.fromkeys(node.id for node in nodes)))
    return _with_events(view, response, skipped | _data_notes(view, nodes))


def _without_dedicated_managers(
    view: ClusterView, nodes: Sequence[Node]
) -> tuple[list[Node], dict[str, str]]:
    """Return the nodes that may run tasks, and a note for each other node.

    A drain accepts dedicated managers and leaves them as they are, so an undrain does the same.
    """
    if view.plan.managers_schedulable:
        return list(nodes), {}
    note = "it stays drained, because this cluster's managers run no tasks"
    workers = [node for node in nodes if not node.member]
    return workers, {node.hostname_or_id: note for node in nodes if node.member}


def _data_notes(view: ClusterView, nodes: Sequence[Node] | None = None) -> dict[str, str]:
    """Describe, by subject, the data that services have left on these nodes, or on any node."""
    leftovers = list(left_behind(view))
    if nodes is not None:
        instances = {node.instance for node in nodes}
        leftovers = [leftover for leftover in leftovers if leftover.instance in instances]
    return {f"{leftover.service} on {leftover.instance}": leftover.message for leftover in leftovers}


def _has_expired(request: Request, utc: float) -> bool:
    try:
        return utc >= datetime.fromisoformat(request.at).timestamp() + request.seconds
    except ValueError:
        return False


def _begin_drain(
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
    response = _with_events(view, response, service_notes(workload, frozenset(ids), draft))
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


def _drain(
    view: ClusterView, request: Request, response: StewardAnswer, moves: Moves, draft: Draft
) -> StewardAnswer:
    """Drain the nodes, and then wait for their services to converge."""
    nodes = [node for node in view.snapshot.nodes if node.id in response.nodes]
    short = _below_count(view, response, moves, draft)
    if not response.code:
        # Record the cause now, because Swarm clears it when the service's settings are restored.
        failure = response.reason or moves.failure(response.nodes) or _refusal(view, response, moves, draft)
        response = _note_end(view, request, response, failure)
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
    response = _with_events(view, response, {node.hostname_or_id: reason or EMPTY for node, reason in waits})
    if any(reason for _, reason in waits) or not view.snapshot.workload_known:
        return response
    mentioned = {event.about for event in response.events}
    names = (service.name for service in _counted_services(view, response))
    converged = {name: "has converged" for name in names if name in mentioned}
    response = _with_events(view, response, converged | short)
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


def _note_end(
    view: ClusterView, request: Request, response: StewardAnswer, failure: str | None = None
) -> StewardAnswer:
    """Record the reason if the request was cancelled, failed or timed out."""
    if request.cancel:
        code = ReasonCode.CANCELLED
        reason = "cancelled"
    elif failure:
        code = ReasonCode.TASK_FAILED
        reason = failure
    elif view.snapshot.utc >= response.until:
        code = ReasonCode.TIMED_OUT
        reason = f"timed out after {request.seconds:.0f} s"
    else:
        return response
    return replace(response, code=code, reason=reason, rollback_until=view.snapshot.utc + ROLLBACK_SECONDS)


def _ended(response: StewardAnswer, outcome: str) -> StewardAnswer:
    state = CANCELLED if response.code == ReasonCode.CANCELLED else FAILED
    return replace(response, state=state, reason=f"{response.reason}: {outcome}")


def _roll_back_drain(view: ClusterView, response: StewardAnswer, nodes: Sequence[Node]) -> StewardAnswer:
    """Wait a limited time for `Moves.advance` to reactivate the paused nodes, and end the request."""
    paused = [node.hostname_or_id for node in nodes if node.availability == "pause"]
    if paused and view.snapshot.utc < response.rollback_until:
        return _with_events(view, response, dict.fromkeys(paused, "its drain is being rolled back"))
    drained = ", ".join(node.hostname_or_id for node in nodes if node.availability == "drain")
    outcome = f"drained {drained}" if drained else "nothing is drained"
    if drained and response.code == ReasonCode.TASK_FAILED:
        outcome += ", which `undrain` reverses"
    if paused:
        outcome += f". The steward reactivates {', '.join(paused)} once no task is being replaced"
    if response.stuck:
        outcome += f". Unfinished: {'; '.join(response.stuck)}"
    return _ended(response, outcome)


def _undrain(view: ClusterView, request: Request, response: StewardAnswer, moves: Moves) -> StewardAnswer:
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
    response = _note_end(view, request, response)
    if response.code:
        waits = "; ".join(f"{name}: {text}" for name, text in texts.items())
        command = "status" if drained else "ingress"
        return _ended(response, f"{waits}. See `{command}`")
    return _with_events(view, response, texts)


def _accept_home_change(
    view: ClusterView, request: Request, response: StewardAnswer, draft: Draft
) -> StewardAnswer | None:
    if (change := check_home_change(view, request, draft)) is None:
        return None
    response = replace(response, nodes=(change.instance,), changed=change.changes)
    return _with_events(view, response, {request.services[0]: change.text})


def _change_home(view: ClusterView, request: Request, response: StewardAnswer) -> StewardAnswer:
    """Wait while `pins/keeper.py` moves or releases the home, and until the task runs in its new place."""
    done, text = awaited_step(view, request, response.nodes[0])
    response = _with_events(view, response, {f"{request.services[0]} task": text})
    if done:
        return replace(response, state=DONE)
    response = _note_end(view, request, response)
    return _ended(response, f"{text}. See `status`") if response.code else response


def _rebalance(
    view: ClusterView, request: Request, response: StewardAnswer, moves: Moves, draft: Draft
) -> StewardAnswer:
    """Rebalance the services. Before any failure is final, restore their replica counts."""
    if not response.code:
        response = _note_end(view, request, response)
    if response.code:
        widened = [service for service in view.snapshot.workload.services if service.own_count is not None]
        if widened and view.snapshot.utc < response.rollback_until:
            return _with_events(
                view, response, {service.name: "restoring its replica count" for service in widened}
            )
        return _ended(response, "tasks that have already moved stay on their new nodes")
    step = next_step(view.snapshot, response.levelled, moves, draft)
    stuck = shortened_texts((*response.stuck, *step.given_up))
    response = replace(_with_events(view, response, step.texts), levelled=step.moved, stuck=stuck)
    if not step.done:
        return response
    if not stuck:
        return replace(response, state=DONE)
    reason = f"gave up on {', '.join(stuck[:MAX_TASKS])}"
    if omitted := len(stuck[MAX_TASKS:]):
        reason += f" and {omitted} more"
    rollback_until = view.snapshot.utc + ROLLBACK_SECONDS
    return replace(response, code=ReasonCode.UNBALANCED, reason=reason, rollback_until=rollback_until)


def _with_events(view: ClusterView, response: StewardAnswer, texts: dict[str, str]) -> StewardAnswer:
    at = format_timestamp(view.snapshot.utc)
    return replace(response, state=OPEN, events=response.with_events(at, texts))
