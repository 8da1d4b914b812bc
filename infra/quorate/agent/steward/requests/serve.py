"""Execute operator requests from the coordination table, and write their progress back.

A request stays open until its response is final. All state is in the table and the swarm, so a new leader can
resume it.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.drain.rebalance import next_step, services_to_rebalance
from quorate.agent.steward.requests.drain_nodes import (
    advance_drain,
    advance_undrain,
    begin_drain,
    without_dedicated_managers,
)
from quorate.agent.steward.requests.move_home import awaited_step, check_home_change
from quorate.agent.steward.requests.responses import (
    MAX_TASKS,
    OPEN_SECONDS,
    ROLLBACK_SECONDS,
    data_notes,
    ended,
    note_end,
    respond,
    with_events,
)
from quorate.agent.steward.requests.roll_managers import ManagerRoll, begin_roll
from quorate.agent.steward.requests.validation import (
    require_known,
    resolve_nodes,
)
from quorate.agent.steward.state.actions import WriteAnswer
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.reports import shortened_texts
from quorate.contract.requests import (
    DONE,
    FAILED,
    PIN,
    REFUSED,
    REPLACE,
    ROLL_MANAGERS,
    UNPIN,
    ReasonCode,
    Request,
    StewardAnswer,
)
from quorate.errors import Refused
from quorate.swarm.rules.refusals import summarize

NEXT_STEP_SECONDS = 0.05  # a manager roll records each step in one pass, and takes it in the next


def serve_request(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Advance the open request, if any, and write the response if it changed."""
    requests = view.snapshot.requests
    request = requests.open if requests else None
    if requests is None or request is None:
        return
    draft.poll_within(OPEN_SECONDS)
    before = requests.progress
    after = _begin(view, request, moves, draft) if before is None else before
    if after is None:
        return
    moves.let_stop(after.stops)
    if not after.finished:
        done_before = len(draft.actions)
        if request.kind == "drain":
            after = advance_drain(view, request, after, moves, draft)
        elif request.kind == "undrain":
            after = advance_undrain(view, request, after, moves)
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
        respond(draft, WriteAnswer(after))
    elif after != before:
        draft.do(WriteAnswer(after))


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
        return with_events(view, response, data_notes(view))
    if request.kind in {PIN, UNPIN}:
        return _accept_home_change(view, request, response, draft)
    nodes = resolve_nodes(view, request)
    if request.kind == "drain":
        return begin_drain(view, request, nodes, moves, draft)
    nodes, skipped = without_dedicated_managers(view, nodes)
    response = replace(response, nodes=tuple(dict.fromkeys(node.id for node in nodes)))
    return with_events(view, response, skipped | data_notes(view, nodes))


def _has_expired(request: Request, utc: float) -> bool:
    try:
        return utc >= datetime.fromisoformat(request.at).timestamp() + request.seconds
    except ValueError:
        return False


def _accept_home_change(
    view: ClusterView, request: Request, response: StewardAnswer, draft: Draft
) -> StewardAnswer | None:
    if (change := check_home_change(view, request, draft)) is None:
        return None
    response = replace(response, nodes=(change.instance,), changed=change.changes)
    return with_events(view, response, {request.services[0]: change.text})


def _change_home(view: ClusterView, request: Request, response: StewardAnswer) -> StewardAnswer:
    """Wait while `pins/keeper.py` moves or releases the home, and until the task runs in its new place."""
    done, text = awaited_step(view, request, response.nodes[0])
    response = with_events(view, response, {f"{request.services[0]} task": text})
    if done:
        return replace(response, state=DONE)
    response = note_end(view, request, response)
    return ended(response, f"{text}. See `status`") if response.code else response


def _rebalance(
    view: ClusterView, request: Request, response: StewardAnswer, moves: Moves, draft: Draft
) -> StewardAnswer:
    """Rebalance the services. Before any failure is final, restore their replica counts."""
    if not response.code:
        response = note_end(view, request, response)
    if response.code:
        widened = [service for service in view.snapshot.workload.services if service.own_count is not None]
        if widened and view.snapshot.utc < response.rollback_until:
            return with_events(
                view, response, {service.name: "restoring its replica count" for service in widened}
            )
        return ended(response, "tasks that have already moved stay on their new nodes")
    step = next_step(view.snapshot, response.levelled, moves, draft)
    stuck = shortened_texts((*response.stuck, *step.given_up))
    response = replace(with_events(view, response, step.texts), levelled=step.moved, stuck=stuck)
    if not step.done:
        return response
    if not stuck:
        return replace(response, state=DONE)
    reason = f"gave up on {', '.join(stuck[:MAX_TASKS])}"
    if omitted := len(stuck[MAX_TASKS:]):
        reason += f" and {omitted} more"
    rollback_until = view.snapshot.utc + ROLLBACK_SECONDS
    return replace(response, code=ReasonCode.UNBALANCED, reason=reason, rollback_until=rollback_until)
