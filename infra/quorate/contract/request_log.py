"""The router's log lines, which `logs --requests`, `ps`, `status` and an alarm read."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from http import HTTPStatus
from urllib.parse import unquote

INGRESS_STACK = "quorate-ingress"
ROUTER_SERVICE = f"{INGRESS_STACK}_router"
_MARKER = "quorate-request"
LOG_FORMAT = (
    f"{_MARKER} %ST %Ta %ts %[var(txn.route),field(1,:)] %HM %[var(txn.host),bytes(0,253),url_enc] %HPO"
    "?%[var(txn.request_id),url_enc]"
)
"""HAProxy's format: status, milliseconds, termination state, service, method, host, path, and request ID.

The client's text comes last, so that it cannot shift the other fields. The request ID takes the place of the
query, which readers up to version 0.6.0 ignore.
"""
ERROR_PATTERN = f'[marker = "{_MARKER}", status = 5*, duration, state != C*, ...]'
"""The CloudWatch Logs filter for 5xx responses. HAProxy also logs a 503 for a client that left early."""
ABANDONED_AFTER_SECONDS = 5
_STATUSES_WITHOUT_RESPONSE = {None, 400, 503, 504}
"""What HAProxy logs if a client has left, depending on its version and on how far the request got."""
_LINE = re.compile(
    rf"{_MARKER} (?:([0-9]{{3}})|-1|0) ([0-9]{{1,12}}) \S\S (\S+) (\S+) (\S+) ([^?]*)"
    r"(?:\?(?!-$)([\w.~%-]+)$)?"  # the request ID, unless HAProxy has logged a hyphen for none
)
_AVOIDED_LINE = re.compile(r"quorate-avoided (\S+) (\S+) (\S+)")
AVOIDED_SECONDS = 8
"""A router repeats that line every five seconds, and logs nothing when it uses the task again."""


@dataclass(frozen=True)
class LoggedRequest:
    """`status` is None if the client left before the response. `service` is the name in the swarm."""

    status: int | None
    duration_ms: int
    service: str
    method: str
    host: str
    path: str
    request_id: str | None = None

    @property
    def has_failed(self) -> bool:
        return self.status is None or self.status >= HTTPStatus.INTERNAL_SERVER_ERROR


def read_request(line: str) -> LoggedRequest | None:
    """Return None for any other line of the router."""
    if not (found := _LINE.match(line)):
        return None
    status, duration, service, method, host, path, encoded_id = found.groups()
    request_id = unquote(encoded_id) if encoded_id else None
    return LoggedRequest(
        int(status) if status else None, int(duration), service, method, host, path, request_id
    )


def read_answered_request(line: str) -> LoggedRequest | None:
    """Like `read_request`, but return None if the client left early, which says nothing about the service."""
    request = read_request(line)
    return request if request and not _has_client_left(line) else None


def read_abandoned_request(line: str) -> LoggedRequest | None:
    """Like `read_request`, but return None unless the client left after a long wait for a response."""
    request = read_request(line)
    # The termination state does not show whether a response has begun: for a GET, it is CD either way.
    if not (request and _has_client_left(line) and request.status in _STATUSES_WITHOUT_RESPONSE):
        return None
    return request if request.duration_ms >= ABANDONED_AFTER_SECONDS * 1000 else None


def read_avoided_tasks(lines: Iterable[str]) -> dict[tuple[str, str], str]:
    """Return one router's latest reason to avoid each task, by the task's service and address."""
    return {(found[1], found[2]): found[3] for found in map(_AVOIDED_LINE.match, lines) if found}


def _has_client_left(line: str) -> bool:
    _marker, _status, _duration, state, _ = line.split(maxsplit=4)
    return state.startswith("C")
