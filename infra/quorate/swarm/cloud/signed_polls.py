"""Resends the signed request of a repeated read, because building it costs more CPU than sending it.

Every poll still reaches AWS. If it does not succeed, botocore makes the call again, so errors, retries and
credentials are handled in one place.
"""

from __future__ import annotations

import re
import select
import ssl
import time
import weakref
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import Any
from urllib.parse import urlsplit
from urllib.request import getproxies

from botocore.parsers import ResponseParserError, create_parser

POLLS = frozenset(
    {
        "batch_get_item",
        "get_item",
        "describe_auto_scaling_groups",
        "describe_instances",
        "describe_target_health",
    }
)
SIGNATURE_SECONDS = 240.0  # AWS accepts a signature for at least five minutes
TIMEOUT_SECONDS = 2.0
_REQUEST_ID = re.compile(rb"<[Rr]equestId>[^<]*")


@dataclass
class _Poll:
    request: Any
    expires: float
    body: bytes | None = None
    parsed: Any = None


class SignedPolls:
    """The polls of one botocore client, for use by one thread. Callers must not modify a response."""

    def __init__(self, client: Any, clock: Callable[[], float] = time.monotonic) -> None:
        self._client, self._clock = client, clock
        self._polls: dict[str, _Poll] = {}
        self._sent: Any = None
        self._connections: dict[str, HTTPConnection] = {}
        if urlsplit(client.meta.endpoint_url).scheme not in getproxies():
            client.meta.events.register("before-send", self._record)

    def call(self, operation: str, /, **arguments: Any) -> Any:
        """Return what the client's method would return, or raise what it raises."""
        key, now = f"{operation} {arguments!r}", self._clock()
        poll = self._polls.pop(key, None)
        if poll and now < poll.expires and self._resend(operation, poll):
            self._polls[key] = poll
            return poll.parsed
        self._polls = {name: poll for name, poll in self._polls.items() if now < poll.expires}
        self._sent = None
        response = getattr(self._client, operation)(**arguments)
        if self._sent is not None:
            self._polls[key] = _Poll(self._sent, now + SIGNATURE_SECONDS)
        return response

    def _record(self, request: Any, **_: Any) -> None:
        self._sent = request

    def _resend(self, operation: str, poll: _Poll) -> bool:
        """Update `poll.parsed` from a new response. Return False if there is no valid one."""
        request = poll.request
        connection = self._connect(request.url)
        try:
            connection.request(request.method, urlsplit(request.url).path, request.body, request.headers)
            response = connection.getresponse()
            body = response.read()
            if response.status != HTTPStatus.OK:
                return False
            if (content := _REQUEST_ID.sub(b"", body)) != poll.body:
                poll.parsed, poll.body = self._parse(operation, body), content
        except (OSError, HTTPException, ResponseParserError):
            connection.close()
            return False
        return True

    def _connect(self, url: str) -> HTTPConnection:
        if url not in self._connections:
            parts = urlsplit(url)
            self._connections[url] = (
                HTTPConnection(parts.netloc, timeout=TIMEOUT_SECONDS)
                if parts.scheme == "http"
                else HTTPSConnection(parts.netloc, timeout=TIMEOUT_SECONDS, context=_tls_context())
            )
            weakref.finalize(self, self._connections[url].close)
        connection = self._connections[url]
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            connection.close()  # AWS closed the idle connection. The next request opens a new one.
        return connection

    def _parse(self, operation: str, body: bytes) -> Any:
        meta = self._client.meta
        shape = meta.service_model.operation_model(meta.method_to_api_mapping[operation]).output_shape
        response = {"status_code": HTTPStatus.OK, "headers": {}, "body": body}
        return create_parser(meta.service_model.resolved_protocol).parse(response, shape)


@cache
def _tls_context() -> ssl.SSLContext:
    return ssl.create_default_context()
