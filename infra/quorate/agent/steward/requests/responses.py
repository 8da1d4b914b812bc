"""Record a request's progress and its end in the response that the operator reads."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.agent.steward.data.left_behind import left_behind
from quorate.agent.steward.state.actions import WriteAnswer, WriteForecast
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.requests import (
    CANCELLED,
    FAILED,
    OPEN,
    ReasonCode,
    Request,
    StewardAnswer,
)
from quorate.swarm.state.snapshot import Node
from quorate.timestamps import format_timestamp

ROLLBACK_SECONDS = 45.0  # maximum wait for the rollback of a failed or cancelled request
MAX_TASKS = 5  # tasks listed per message
OPEN_SECONDS = 1.0  # poll interval while a request is open


def respond(draft: Draft, response: WriteAnswer | WriteForecast) -> None:
    """Write a response that no next step depends on. An early pass would only delay the next request."""
    draft.actions.append(response)
    draft.poll_within(OPEN_SECONDS)  # The write may fail.


def with_events(view: ClusterView, response: StewardAnswer, texts: dict[str, str]) -> StewardAnswer:
    at = format_timestamp(view.snapshot.utc)
    return replace(response, state=OPEN, events=response.with_events(at, texts))


def note_end(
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


def ended(response: StewardAnswer, outcome: str) -> StewardAnswer:
    state = CANCELLED if response.code == ReasonCode.CANCELLED else FAILED
    return replace(response, state=state, reason=f"{response.reason}: {outcome}")


def data_notes(view: ClusterView, nodes: Sequence[Node] | None = None) -> dict[str, str]:
    """Describe, by subject, the data that services have left on these nodes, or on any node."""
    leftovers = list(left_behind(view))
    if nodes is not None:
        instances = {node.instance for node in nodes}
        leftovers = [leftover for leftover in leftovers if leftover.instance in instances]
    return {f"{leftover.service} on {leftover.instance}": leftover.message for leftover in leftovers}
