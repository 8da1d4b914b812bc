"""Send HTTP requests without waiting for the responses to earlier ones.

Through Session Manager, a round trip takes longer than the engine's work. Parallel connections would each
start a process on the node, and could take their lists in any order. The engine answers the requests of one
connection in order, but neither the Docker SDK nor urllib3 can pipeline them.
"""

from __future__ import annotations

import io
import socket
import threading
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass, field
from http.client import HTTPResponse
from typing import Any, cast


@dataclass(frozen=True)
class Request:
    """A path with its URL-encoded query. It is a POST if it has a `body`."""

    target: str
    body: bytes | None = field(default=None, repr=False)


class Pipeline:
    """Requests in flight on a connection. Read each response to its end before taking the next one."""

    def __init__(self, connection: socket.socket, requests: Iterable[Request], prefix: str = "") -> None:
        self._connection = connection
        self._stream = connection.makefile("rb")
        data = b"".join(_encode(request, prefix) for request in requests)
        # The engine stops reading while its responses are unread, so another thread sends.
        threading.Thread(target=self._send, args=(data,), daemon=True).start()

    def next_response(self) -> HTTPResponse:
        """Raises OSError or HTTPException."""
        response = HTTPResponse(cast(Any, _SharedStream(self._stream)))
        response.begin()
        return response

    def close(self, *, finished: bool) -> None:
        """Unless all responses were read, end the connection: later requests would receive them."""
        if not finished:
            with suppress(OSError):
                self._connection.shutdown(socket.SHUT_RDWR)
        self._stream.close()

    def _send(self, data: bytes) -> None:
        with suppress(OSError):  # The reader reports it.
            self._connection.sendall(data)


def _encode(request: Request, prefix: str) -> bytes:
    method = "GET" if request.body is None else "POST"
    body = request.body or b""
    head = f"{method} {prefix}{request.target} HTTP/1.1\r\nHost: localhost\r\n"
    return f"{head}Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body


class _SharedStream:
    """Lets successive responses read from one buffer. Each would otherwise open its own, and close it."""

    def __init__(self, stream: io.BufferedReader) -> None:
        self._stream = stream

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def makefile(self, _mode: str) -> _SharedStream:
        return self

    def close(self) -> None:
        pass

    flush = close
