"""The unprivileged process, which serves tasks' HTTP requests in the format of the SDKs' container provider.

The listener on which a request arrives identifies the task, so nothing in a request selects the credentials.
"""

from __future__ import annotations

import asyncio
import json
import os
import re
import socket
import time
import traceback
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import NoReturn

import msgspec

from quorate.agent.roles.endpoint.namespaces import leave_network
from quorate.agent.roles.protocol import MAX_OUTCOME_BYTES, Outcome
from quorate.contract.service_roles import AUTHORIZATION, AUTHORIZATION_VARIABLE

_NOBODY = 65534
_MAX_REQUEST_BYTES = 8192
_MAX_CONNECTIONS = 16  # for each task; further ones wait in its listener's backlog
_CLIENT_SECONDS = 5.0
_CHANNEL_SECONDS = 30.0
_AUTHORIZED = re.compile(rf"\r\n(?i:authorization):[ \t]*{re.escape(AUTHORIZATION)}[ \t]*\r\n".encode())


@dataclass(frozen=True)
class _Update:
    """What to serve to a container, or None to stop. The first update carries the listener's descriptor."""

    container: str
    outcome: Outcome | None


class Responder:
    """The privileged process's handle on the responder. Methods raise OSError if it has exited or hangs."""

    def __init__(self, channel: socket.socket) -> None:
        self._channel = channel
        channel.settimeout(_CHANNEL_SECONDS)

    @classmethod
    def fork(cls) -> Responder:
        """Start the process. Call this before starting threads or reading anything that it must not know."""
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        if os.fork() == 0:
            ours.close()
            _run_unprivileged(theirs)
        theirs.close()
        return cls(ours)

    def fileno(self) -> int:
        """Return a descriptor that becomes readable when the process exits."""
        return self._channel.fileno()

    def open(self, container: str, listener: socket.socket, outcome: Outcome) -> None:
        """Serve a container on this listener, which the caller can then close."""
        socket.send_fds(
            self._channel, [msgspec.json.encode(_Update(container, outcome))], [listener.fileno()]
        )

    def update(self, container: str, outcome: Outcome | None) -> None:
        """Replace what a container receives. None closes its listener."""
        self._channel.send(msgspec.json.encode(_Update(container, outcome)))


def _run_unprivileged(channel: socket.socket) -> NoReturn:
    try:
        leave_network()
        os.setgroups([])
        os.setresgid(_NOBODY, _NOBODY, _NOBODY)
        os.setresuid(_NOBODY, _NOBODY, _NOBODY)  # also clears the capabilities
        asyncio.run(serve_tasks(channel))
    except Exception:  # noqa: BLE001 - a forked process must not return to its parent's code
        traceback.print_exc()
    finally:
        os._exit(1)


async def serve_tasks(channel: socket.socket) -> None:
    """Serve the listeners that arrive on the channel, until it closes."""
    loop = asyncio.get_running_loop()
    closed = asyncio.Event()
    tasks: dict[str, _TaskServer] = {}

    def receive() -> None:
        message, descriptors, _, _ = socket.recv_fds(channel, 2 * MAX_OUTCOME_BYTES, 1)
        if not message:
            loop.remove_reader(channel)
            closed.set()
            return
        update = msgspec.json.decode(message, type=_Update)
        if update.outcome is None:
            tasks.pop(update.container).close()
        elif descriptors:
            tasks[update.container] = _TaskServer(socket.socket(fileno=descriptors[0]), update.outcome)
        else:
            tasks[update.container].outcome = update.outcome

    loop.add_reader(channel, receive)
    await closed.wait()


class _TaskServer:
    """Serves one task, with limits that keep it from exhausting the resources of the others."""

    def __init__(self, listener: socket.socket, outcome: Outcome) -> None:
        self.outcome = outcome
        self._listener = listener
        self._loop = asyncio.get_running_loop()
        self._clients: set[asyncio.Task[None]] = set()
        listener.setblocking(False)
        self._loop.add_reader(listener, self._accept)

    def close(self) -> None:
        self._loop.remove_reader(self._listener)
        self._listener.close()

    def _accept(self) -> None:
        with suppress(OSError):
            client = self._loop.create_task(self._serve(self._listener.accept()[0]))
            client.add_done_callback(self._release)
            self._clients.add(client)
        if len(self._clients) >= _MAX_CONNECTIONS:
            self._loop.remove_reader(self._listener)

    def _release(self, client: asyncio.Task[None]) -> None:
        self._clients.remove(client)
        if self._listener.fileno() >= 0:
            self._loop.add_reader(self._listener, self._accept)

    async def _serve(self, connection: socket.socket) -> None:
        connection.setblocking(False)
        with connection, suppress(OSError):  # includes the timeout
            async with asyncio.timeout(_CLIENT_SECONDS):
                request = b""
                while b"\r\n\r\n" not in request and len(request) < _MAX_REQUEST_BYTES:
                    if not (
                        more := await self._loop.sock_recv(connection, _MAX_REQUEST_BYTES - len(request))
                    ):
                        return
                    request += more
                await self._loop.sock_sendall(connection, _respond(request, self.outcome))


def _respond(request: bytes, outcome: Outcome) -> bytes:
    head, complete, _ = request.partition(b"\r\n\r\n")
    if not complete or not head.startswith(b"GET "):
        return _error(HTTPStatus.BAD_REQUEST, f"expected a GET request of at most {_MAX_REQUEST_BYTES} bytes")
    if not _AUTHORIZED.search(head + b"\r\n"):
        return _error(HTTPStatus.UNAUTHORIZED, f"set {AUTHORIZATION_VARIABLE}={AUTHORIZATION}")
    credentials = outcome.credentials
    if credentials is None or credentials.expires <= time.time():
        status = HTTPStatus.FORBIDDEN if outcome.refused else HTTPStatus.SERVICE_UNAVAILABLE
        return _error(status, outcome.reason or "the credentials have expired")
    document = {
        "AccessKeyId": credentials.access_key,
        "SecretAccessKey": credentials.secret_key,
        "Token": credentials.token,
        "Expiration": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(credentials.expires)),
    }
    return _response(HTTPStatus.OK, document)


def _error(status: HTTPStatus, message: str) -> bytes:
    return _response(status, {"code": status.phrase.replace(" ", ""), "message": message})


def _response(status: HTTPStatus, document: dict[str, str]) -> bytes:
    body = json.dumps(document)
    return (
        f"HTTP/1.1 {status.value} {status.phrase}\r\nContent-Type: application/json\r\n"
        f"Content-Length: {len(body)}\r\nConnection: close\r\n\r\n{body}"
    ).encode()
