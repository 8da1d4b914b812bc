"""The lab daemon's control protocol: JSON over HTTP on a Unix socket in the lab's directory."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import socketserver
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

from quorate.errors import Failed, QuorateError, Unknown
from quorate.swarm.docker.local_socket import UnixHTTPConnection

SOCKET = "control.sock"
FULL_PAUSE = 0.02
"""The delay between connection attempts while the daemon's listen queue is full, in seconds."""

Route = Callable[[Mapping[str, Any]], Mapping[str, Any]]
"""A request handler. It takes the request's JSON object and returns the response's."""


@contextlib.contextmanager
def short_path(directory: Path) -> Iterator[str]:
    """Yield a short path to the daemon's socket via /proc/self/fd, to fit the Unix socket path limit."""
    handle = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
    try:
        yield f"/proc/self/fd/{handle}/{SOCKET}"
    finally:
        os.close(handle)


class _Server(socketserver.ThreadingMixIn, socketserver.UnixStreamServer):
    daemon_threads = True
    request_queue_size = 128
    """The listen backlog. socketserver's default of five fills quickly while the daemon is busy."""

    def __init__(self, path: str, routes: Mapping[tuple[str, str], Route]) -> None:
        self.routes = routes
        super().__init__(path, _Handler)


class _Handler(BaseHTTPRequestHandler):
    server: _Server

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def address_string(self) -> str:
        return "the lab's folder"

    def _respond(self) -> None:
        route = self.server.routes.get((self.command, self.path))
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        if route is None:
            self._send(404, {"error": f"the lab's daemon does not support {self.command} {self.path}"})
            return
        try:
            self._send(200, route(json.loads(body or b"{}")))
        except QuorateError as error:
            self._send(409, {"error": str(error)})
        except Exception as error:
            self._send(500, {"error": f"{self.path}: the lab's daemon failed: {error!r}; see its log"})
            raise

    do_GET = do_POST = _respond

    def _send(self, status: int, document: Mapping[str, Any]) -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class ControlServer:
    """Serves the lab daemon's control requests on a Unix socket, with one thread per request.

    A route that raises QuorateError returns status 409 with the message. Any other exception returns 500.
    """

    def __init__(self, directory: Path, routes: Mapping[tuple[str, str], Route]) -> None:
        (directory / SOCKET).unlink(missing_ok=True)
        with short_path(directory) as path:
            self._server = _Server(path, routes)
        (directory / SOCKET).chmod(0o600)
        self._path = directory / SOCKET
        self._thread = threading.Thread(target=self._server.serve_forever, name="control", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def stop(self) -> None:
        self._server.shutdown()
        self._server.server_close()
        self._path.unlink(missing_ok=True)


def _connect(directory: Path, timeout: float) -> UnixHTTPConnection:
    """Connect to the lab's daemon, retrying while its listen queue is full."""
    deadline = time.monotonic() + timeout
    with short_path(directory) as path:
        connection = UnixHTTPConnection(path, timeout)
        while True:
            try:
                connection.connect()
                return connection
            except OSError as error:
                connection.close()
                # On a socket with a timeout, connect(2) fails immediately if the queue is full.
                if not isinstance(error, BlockingIOError):
                    raise
            if time.monotonic() > deadline:
                raise TimeoutError(f"connection timed out after {timeout:g} s")
            time.sleep(FULL_PAUSE)


def ask(
    directory: Path, method: str, path: str, document: Mapping[str, Any] | None = None, timeout: float = 30.0
) -> dict[str, Any]:
    """Send a request to the lab's daemon and return its JSON response.

    Raises Unknown if it does not respond within `timeout` seconds, and Failed if it returns an error.
    """
    try:
        with contextlib.closing(_connect(directory, timeout)) as connection:
            connection.request(method, path, body=json.dumps(document) if document is not None else None)
            response = connection.getresponse()
            result: dict[str, Any] = json.loads(response.read())
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise Unknown(
            f"the lab's daemon did not respond to {path}: {error or type(error).__name__}"
        ) from error
    if response.status != http.HTTPStatus.OK:
        raise Failed(str(result.get("error", f"{path}: {response.status}")))
    return result
