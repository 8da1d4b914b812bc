"""Submit a request, or attach to an identical active one, and wait for its result."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress

from quorate.client.request_table import RequestTable
from quorate.client.waiting import eager_polls
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import DONE, ProgressEvent, Request, StewardAnswer
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import list_obstacles
from quorate.timestamps import format_timestamp

ACCEPT_SECONDS = 45.0  # time for a steward to accept a request: an election plus one poll
OVERDUE_SECONDS = 300.0  # how long to keep following a request after its timeout
TABLE_SECONDS = 0.25  # poll interval

Say = Callable[[str, str], None]
"""Prints one line of progress, given its subject and its text."""


class RequestFailed(Failed):
    """An operation was refused or has failed. `code` is a `ReasonCode`, or empty if the leader gave none."""

    def __init__(self, message: str, code: str = "") -> None:
        super().__init__(message)
        self.code = str(code)


def submit(table: RequestTable, request: Request) -> tuple[Request, bool]:
    """Submit a request. Return the active request and whether it already existed.

    An active request with the same goal is reused. Raises Failed if a different one is active.
    """
    last = table.request()
    response = table.answer()
    if last is not None and not _is_finished(last, response):
        if _goal(last) == _goal(request) and not last.cancel:
            return last, True
        raise Failed(
            f"{last.subject} is in progress (requested by {last.by} at {last.at}), and the cluster runs one "
            f"request at a time. Watch it with {suggest('cluster follow')}, or stop it with "
            f"{suggest('cluster cancel')}"
        )
    if not table.post(request, last):
        raise Failed(
            f"another request was submitted at the same time. Run {suggest('cluster follow')}, then try again"
        )
    return request, False


def find_open(table: RequestTable) -> Request | None:
    """Return the active request, if any."""
    last = table.request()
    return None if last is None or _is_finished(last, table.answer()) else last


def require_no_open_request(table: RequestTable) -> None:
    if other := find_open(table):
        raise Failed(
            f"{other.subject} is in progress (started at {other.at}). Wait for it with "
            f"{suggest('cluster follow')}"
        )


def open_request(table: RequestTable) -> Request:
    """Return the active request, or raise Failed if there is none."""
    last = find_open(table)
    if last is None:
        raise Failed("there is no active request to follow or cancel")
    return last


def follow(table: RequestTable, request: Request, show: Callable[[ProgressEvent], None]) -> StewardAnswer:
    """Show each event once and return the final response.

    Raises Unknown if no steward accepts the request.
    """
    shown: list[ProgressEvent] = []
    for elapsed in eager_polls(TABLE_SECONDS):
        response = table.answer()
        if response is None or response.request != request.id:
            if elapsed >= ACCEPT_SECONDS:
                table.withdraw(request)
                raise Unknown(
                    f"no steward accepted the request within {ACCEPT_SECONDS:.0f} s, so it was withdrawn. "
                    f"{_no_steward()}"
                )
            continue
        for event in response.events:
            if event not in shown:
                shown.append(event)
                show(event)
        if response.finished:
            return response
        is_overdue = response.until and time.time() > response.until + OVERDUE_SECONDS
        if is_overdue and elapsed > ACCEPT_SECONDS:
            break
    raise Unknown(
        f"{request.subject} has timed out, but the leader has not closed it. It remains active until a "
        f"leader closes it. Check {suggest('cluster status')}"
    )


def forecast(table: RequestTable, request: Request) -> DrainForecast:
    """Submit a check and wait for its forecast. Raises Unknown if no steward responds."""
    try:
        return _await_forecast(table, request)
    except (Unknown, KeyboardInterrupt):
        # An open check makes the leader list every task. An older stack's policy does not allow the delete.
        with suppress(Unknown):
            table.withdraw_check(request)
        raise


def _await_forecast(table: RequestTable, request: Request) -> DrainForecast:
    table.post_check(request)
    verified_at = 0.0
    for elapsed in eager_polls(TABLE_SECONDS, ACCEPT_SECONDS):
        response = table.forecast()
        if response is not None and response.request == request.id:
            return response
        if elapsed - verified_at < TABLE_SECONDS:
            continue  # Two clients would keep replacing each other's check before the steward could respond.
        last = table.check()
        verified_at = elapsed
        if last is None or last.id != request.id:
            # Another client submitted a check concurrently, and is served first.
            table.post_check(request)
    raise Unknown(f"no steward responded to the check within {ACCEPT_SECONDS:.0f} s. {_no_steward()}")


def succeeded(answer: StewardAnswer) -> bool:
    return answer.state == DONE


def describe_outcome(request: Request, answer: StewardAnswer) -> str:
    """Return how a request ended, with a line for each obstacle if there are several."""
    outcome = f"{request.subject}: {answer.state}"
    return outcome if succeeded(answer) else list_obstacles(outcome, answer.reason)


def now() -> str:
    """Return the current time in the format of requests and events."""
    return format_timestamp()


def _goal(request: Request) -> tuple[str, frozenset[str], frozenset[str]]:
    return request.kind, frozenset(request.nodes), frozenset(request.services)


def _is_finished(request: Request, response: StewardAnswer | None) -> bool:
    return response is not None and response.request == request.id and response.finished


def _no_steward() -> str:
    return (
        "Either the swarm has no leader, or the leader cannot list services and tasks. Check "
        f"{suggest('cluster status')}"
    )
