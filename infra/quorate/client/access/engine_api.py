"""Read from an engine's API over as few connections as possible.

Through a tunnel, each connection costs an SSH session and a process on the node. The Docker SDK opens one for
each URL, cannot limit the wait for a log stream, and is slow to import.
"""

from __future__ import annotations

import http.client
import json
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from itertools import islice, starmap
from typing import Any
from urllib.parse import urlencode

from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import UnixHTTPConnection, socket_path
from quorate.swarm.docker.pipelining import Pipeline, Request

RESPONSE_SECONDS = 30.0


class NotFound(Unknown):
    """The engine does not have the requested object."""


class Silent(Unknown):
    """The engine sent nothing for longer than the timeout."""


class EngineApi:
    """A thread-safe client whose methods raise Unknown. Use it with `contextlib.closing`."""

    def __init__(self, docker_host: str) -> None:
        self._path = socket_path(docker_host)
        self._idle: list[UnixHTTPConnection] = []
        self._sent: deque[str] = deque()
        self._pipeline: tuple[UnixHTTPConnection, Pipeline] | None = None

    def close(self) -> None:
        self.discard_sent()
        while self._idle:
            self._idle.pop().close()

    def get(self, path: str, **filters: list[str]) -> Any:
        """Return the decoded response."""
        with self.stream(path, filter_query(**filters), RESPONSE_SECONDS) as response:
            return json.load(response)

    def send_ahead(self, *requests: tuple[str, dict[str, str]]) -> None:
        """Send the paths and queries that this thread will read next, so that they share one round trip."""
        targets = deque(starmap(_target, requests))
        already_sent = deque(islice(self._sent, len(targets)))
        if targets == already_sent:
            return
        self.discard_sent()
        connection = self._connection()
        try:
            if connection.sock is None:
                connection.connect()
        except OSError:  # The first read reports it.
            connection.close()
            return
        self._sent = targets
        self._pipeline = connection, Pipeline(connection.sock, map(Request, self._sent))

    @contextmanager
    def stream(
        self, path: str, query: dict[str, str], timeout: float | None, method: str = "GET"
    ) -> Iterator[http.client.HTTPResponse]:
        """Yield the response. Reading it raises Silent after `timeout` seconds without data."""
        target = _target(path, query)
        was_sent = method == "GET" and self._sent and self._sent[0] == target
        try:
            exchange = self._receive(timeout) if was_sent else self._request(method, target, timeout)
            with exchange as response:
                if response.status != HTTPStatus.OK:
                    kind = NotFound if response.status == HTTPStatus.NOT_FOUND else Unknown
                    message = json.load(response)["message"]
                    raise kind(f"{method} {path}: the engine returned {response.status}: {message}")
                yield response
        except TimeoutError as error:
            raise Silent(f"{method} {path}: the engine sent nothing for {timeout:g} s") from error
        except (OSError, http.client.HTTPException, ValueError, KeyError) as error:
            raise Unknown(f"{method} {path}: the engine did not respond ({type(error).__name__})") from error

    @contextmanager
    def _request(self, method: str, target: str, timeout: float | None) -> Iterator[http.client.HTTPResponse]:
        connection = self._connection()
        reusable = False
        try:
            connection.timeout = timeout
            if connection.sock is not None:
                connection.sock.settimeout(timeout)
            connection.request(method, target)
            response = connection.getresponse()
            yield response
            reusable = response.isclosed()
        finally:
            self._release(connection, reusable=reusable)

    @contextmanager
    def _receive(self, timeout: float | None) -> Iterator[http.client.HTTPResponse]:
        """Take the next response of the pipeline. After a failure, the other requests are sent again."""
        assert self._pipeline is not None
        connection, pipeline = self._pipeline
        is_complete = False
        try:
            connection.sock.settimeout(timeout)
            response = pipeline.next_response()
            yield response
            is_complete = response.isclosed() and not response.will_close
            if is_complete:
                self._sent.popleft()
        finally:
            can_continue = is_complete and self._sent
            if not can_continue:
                self.discard_sent()

    def discard_sent(self) -> None:
        """Give up the requests that were sent ahead. Do so before other threads read the same paths."""
        if self._pipeline:
            connection, pipeline = self._pipeline
            self._pipeline = None
            pipeline.close(finished=not self._sent)
            self._release(connection, reusable=not self._sent)
        self._sent.clear()

    def _connection(self) -> UnixHTTPConnection:
        try:
            return self._idle.pop()
        except IndexError:
            return UnixHTTPConnection(self._path, RESPONSE_SECONDS)

    def _release(self, connection: UnixHTTPConnection, *, reusable: bool) -> None:
        if reusable:
            self._idle.append(connection)
        else:
            connection.close()


def filter_query(**filters: list[str]) -> dict[str, str]:
    """Return the query that `EngineApi.get` sends for these filters."""
    return {"filters": json.dumps(filters)} if filters else {}


def _target(path: str, query: dict[str, str]) -> str:
    return f"{path}?{urlencode(query)}" if query else path
