"""Submit a request to the steward, and convert its answer or forecast to a task's result."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from quorate.client.follow_request import (
    describe_outcome,
    follow,
    forecast,
    now,
    submit,
    succeeded,
)
from quorate.client.request_table import RequestTable
from quorate.cluster.managers.roll import explained
from quorate.cluster.playbooks.task_result import task_result
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import REPLACE, ROLL_MANAGERS, Request, StewardAnswer
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS
from quorate.swarm.rules.refusals import list_obstacles


def run_request(
    table: RequestTable, request: Request, say: Callable[[str], None], *, check: bool
) -> dict[str, Any]:
    """Submit a request and follow it to its end, or only ask for its forecast."""
    if check:
        return _forecast_result(request, forecast(table, request))
    request, was_active = submit(table, request)
    if was_active:
        by = f"already requested by {request.by} at {request.at}"
        say(f"{now()}  {request.command}  {by}: following that request")
    response = follow(table, request, lambda event: say(f"{event.at}  {event.about}  {event.text}"))
    if request.kind in {REPLACE, ROLL_MANAGERS}:
        response = explained(table, response)
    return answer_result(request, response)


def answer_result(request: Request, response: StewardAnswer) -> dict[str, Any]:
    named = request.nodes or request.services
    document = {**json.loads(response.to_json()), "kind": request.kind, "named": named}
    code = EXIT_SUCCESS if succeeded(response) else EXIT_FAILURE
    text = describe_outcome(request, response)
    return task_result(code, text, changed=response.changed, code=response.code, answer=document)


def refusal_result(operation: str, plan: DrainForecast) -> dict[str, Any]:
    message = list_obstacles(f"the {operation} would be refused", plan.refused)
    return task_result(EXIT_FAILURE, message, code=plan.code, forecast=json.loads(plan.to_json()))


def _forecast_result(request: Request, plan: DrainForecast) -> dict[str, Any]:
    document = json.loads(plan.to_json())
    if plan.refused:
        return refusal_result(request.command, plan)
    text = f"{request.command} would change {', '.join(plan.changes) or 'nothing'}"
    if request.kind in {REPLACE, ROLL_MANAGERS}:
        text = f"managers would be replaced in this order: {', '.join(plan.changes)}"
    return task_result(EXIT_SUCCESS, text, changed=bool(plan.changes), forecast=document)
