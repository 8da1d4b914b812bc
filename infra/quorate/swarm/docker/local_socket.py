"""A lightweight client for the Docker socket that uses only the standard library.

Followers poll every few seconds for the life of the node, and importing the Docker SDK in many agents at once
takes seconds on a small machine. The leader and `join` use client.py.
"""

from __future__ import annotations

import errno
import http.client
import json
import select
import selectors
import socket
import time
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from types import TracebackType
from typing import Any
from urllib.parse import quote

from quorate.errors import Unknown, UsageError


def socket_path(docker_host: str) -> str:
    """Return the path of a `unix:///path` address. Raises UsageError for other addresses."""
    if not docker_host.startswith("unix:///"):
        raise UsageError(
            f"invalid engine address {docker_host!r}: expected unix:///path, because the engine must be local"
        )
    return docker_host.removeprefix("unix://")


class UnixHTTPConnection(http.client.HTTPConnection):
    """An HTTP connection over a Unix socket."""

    def __init__(self, path: str, timeout: float | None) -> None:
        super().__init__("localhost", timeout=timeout)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def ask(docker_host: str, path: str, timeout: float = 5.0) -> tuple[int, Any]:
    """GET `path` and return the status and decoded body. Raises Unknown if there is no response."""
    connection = UnixHTTPConnection(socket_path(docker_host), timeout)
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        body = response.read()
        return response.status, json.loads(body) if body[:1] in b"{[" and body else body.decode(
            errors="replace"
        )
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise Unknown(
            f"the engine at {docker_host} did not respond to {path}: {error or type(error).__name__}"
        ) from error
    finally:
        connection.close()


def answers(docker_host: str) -> bool:
    """Return whether the engine responds to a ping."""
    try:
        return ask(docker_host, "/_ping", timeout=2.0)[0] == http.client.OK
    except Unknown:
        return False


def listening(addresses: Sequence[str], seconds: float, grace: float | None = None) -> tuple[str, ...]:
    """Return the addresses (`ip:port`) that accept a TCP connection within `seconds`, in order.

    With `grace`, the others get at most that many more seconds once one address has accepted.
    """
    return tuple(address for address, open_ in _knock(addresses, seconds, grace).items() if open_)


def powered(addresses: Sequence[str], seconds: float) -> tuple[str, ...]:
    """Return the addresses (`ip:port`) that accept or refuse a connection within `seconds`."""
    return tuple(_knock(addresses, seconds))


def _knock(addresses: Sequence[str], seconds: float, grace: float | None = None) -> dict[str, bool]:
    """Map each address that responds, in order, to whether it accepted the connection.

    The kernel completes all handshakes in parallel, so a busy process does not miss a responsive host.
    """
    results: dict[str, int] = {}
    with selectors.DefaultSelector() as selector, ExitStack() as sockets:
        for address in addresses:
            host, _, port = address.rpartition(":")
            with suppress(OSError, ValueError, OverflowError):
                sock = sockets.enter_context(socket.socket())
                sock.setblocking(False)
                results[address] = sock.connect_ex((host, int(port)))
                if results[address] in {0, errno.EINPROGRESS}:
                    selector.register(sock, selectors.EVENT_WRITE, (address, sock))
        end = time.monotonic() + seconds
        while selector.get_map() and (ready := selector.select(end - time.monotonic())):
            for key, _ in ready:
                address, sock = key.data
                selector.unregister(sock)
                results[address] = sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
            if grace is not None and 0 in results.values():
                end = min(end, time.monotonic() + grace)
    return {address: not error for address, error in results.items() if error in {0, errno.ECONNREFUSED}}


class NodeEvents:
    """Waits for node events without decoding them.

    The next poll reads the actual change from the swarm, so a lost event only delays that poll.
    """

    kind = "node"

    def __init__(self, docker_host: str) -> None:
        self._docker_host = docker_host
        self._sock: socket.socket | None = None

    def __enter__(self) -> NodeEvents:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        if self._sock is not None:
            self._sock.close()
            self._sock = None

    def _open(self) -> socket.socket | None:
        wanted = quote(json.dumps({"type": [self.kind]}))
        connection = UnixHTTPConnection(socket_path(self._docker_host), timeout=2.0)
        try:
            connection.request("GET", f"/events?filters={wanted}")
            connection.getresponse().close()  # The socket stays open, and receives the events.
        except (OSError, http.client.HTTPException):
            connection.close()
            return None
        stream: socket.socket | None = connection.sock
        if stream is not None:
            stream.setblocking(False)
        return stream

    def wait(self, seconds: float) -> bool:
        """Wait up to `seconds` for an event. Consume all pending events and return whether there were any."""
        if self._sock is None:
            self._sock = self._open()
        watched = [] if self._sock is None else [self._sock]
        ready, _, _ = select.select(watched, [], [], max(0.0, seconds))
        return bool(ready) and self._take()

    def _take(self) -> bool:
        took = False
        while self._sock is not None:
            try:
                if not self._sock.recv(65536):
                    self.close()
                else:
                    took = True
            except BlockingIOError:
                break
            except OSError:
                self.close()
        return took


class ServiceEvents(NodeEvents):
    """Waits for services to be created, updated or removed."""

    kind = "service"
