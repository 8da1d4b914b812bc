"""Read from an engine's API over as few connections as possible.

Through a tunnel, each connection costs an SSH session and a process on the node. The Docker SDK opens one for
each URL, cannot limit the wait for a log stream, and is slow to import.
"""

from __future__ import annotations

import http.client
import json
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import Any
from urllib.parse import urlencode

from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import UnixHTTPConnection, socket_path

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

    def close(self) -> None:
        while self._idle:
            self._idle.pop().close()

    def get(self, path: str, **filters: list[str]) -> Any:
        """Return the decoded response."""
        query = {"filters": json.dumps(filters)} if filters else {}
        with self.stream(path, query, RESPONSE_SECONDS) as response:
            return json.load(response)

    @contextmanager
    def stream(
        self, path: str, query: dict[str, str], timeout: float | None, method: str = "GET"
    ) -> Iterator[http.client.HTTPResponse]:
        """Yield the response. Reading it raises Silent after `timeout` seconds without data."""
        try:
            connection = self._idle.pop()
        except IndexError:
            connection = UnixHTTPConnection(self._path, timeout)
        reusable = False
        try:
            connection.timeout = timeout
            if connection.sock is not None:
                connection.sock.settimeout(timeout)
            connection.request(method, f"{path}?{urlencode(query)}" if query else path)
            response = connection.getresponse()
            if response.status != HTTPStatus.OK:
                kind = NotFound if response.status == HTTPStatus.NOT_FOUND else Unknown
                message = json.load(response)["message"]
                raise kind(f"{method} {path}: the engine returned {response.status}: {message}")
            yield response
            reusable = response.isclosed()
        except TimeoutError as error:
            raise Silent(f"{method} {path}: the engine sent nothing for {timeout:g} s") from error
        except (OSError, http.client.HTTPException, ValueError, KeyError) as error:
            raise Unknown(f"{method} {path}: the engine did not respond ({type(error).__name__})") from error
        finally:
            if reusable:
                self._idle.append(connection)
            else:
                connection.close()
