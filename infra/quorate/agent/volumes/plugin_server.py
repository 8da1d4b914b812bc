"""Docker's volume plugin protocol: JSON over HTTP on a Unix socket.

https://docs.docker.com/engine/extend/plugins_volume/
"""

from __future__ import annotations

import json
import re
import select
import socket
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingUnixStreamServer
from typing import Any

from quorate.agent.volumes.driver import Driver
from quorate.contract.codec import parse_object
from quorate.contract.volume_options import VOLUME_NAME
from quorate.errors import Failed, QuorateError

_MAX_REQUEST_BYTES = 1 << 16


class PluginServer(ThreadingUnixStreamServer):
    """Serves a listening socket, with a thread for each request because Mount blocks."""

    daemon_threads = True

    def __init__(self, listener: socket.socket, driver: Driver) -> None:
        super().__init__("", _Handler, bind_and_activate=False)
        self.socket.close()
        self.socket = listener
        self.driver = driver


class _Handler(BaseHTTPRequestHandler):
    server: PluginServer

    def do_POST(self) -> None:
        try:
            status, response = HTTPStatus.OK, self._respond(self.path.rpartition(".")[2], self._read_body())
        except (QuorateError, OSError, ValueError) as error:
            status = HTTPStatus.INTERNAL_SERVER_ERROR
            response = {"Err": str(error)}
        payload = json.dumps(response).encode()
        with suppress(OSError):  # The engine has given up.
            self.send_response_only(status)
            self.send_header("Content-Type", "application/vnd.docker.plugins.v1+json")
            self.send_header("Content-Length", str(len(payload)))
            self.end_headers()
            self.wfile.write(payload)

    def log_message(self, format: str, *arguments: Any) -> None:
        """Log nothing. The default needs a client address, which a Unix socket lacks."""

    def _read_body(self) -> bytes:
        length = self.headers.get("Content-Length", "0")
        if not re.fullmatch(r"[0-9]{1,9}", length) or int(length) > _MAX_REQUEST_BYTES:
            raise Failed(f"invalid request length {length!r:.20}: expected at most {_MAX_REQUEST_BYTES}")
        return self.rfile.read(int(length))

    def _respond(self, call: str, body: bytes) -> dict[str, Any]:
        match call:
            case "Activate":
                return {"Implements": ["VolumeDriver"]}
            case "Capabilities":
                return {"Capabilities": {"Scope": "local"}}
            case "List":
                return {"Volumes": [{"Name": name} for name in self.server.driver.names()]}
        if not body.strip():
            raise Failed("the request is empty, as when the engine repeats an interrupted call. Try again")
        request = parse_object(body)
        name = request.get("Name")
        if not isinstance(name, str) or not VOLUME_NAME.fullmatch(name):
            raise Failed(f"invalid volume name {name!r:.80}: expected letters, digits, '_', '.' and '-'")
        return self._respond_for_volume(call, name, str(request.get("ID", "")))

    def _respond_for_volume(self, call: str, name: str, caller: str) -> dict[str, Any]:
        driver = self.server.driver
        match call:
            case "Create":
                driver.create(name)
            case "Remove":
                driver.forget(name)
            case "Get" if name not in driver.names():
                raise Failed("no such volume")
            case "Get":
                return {"Volume": {"Name": name}}
            case "Path":
                return {"Mountpoint": ""}  # Each container gets its own path from Mount.
            case "Mount":
                return {"Mountpoint": str(driver.mount(name, caller, self._is_abandoned))}
            case "Unmount":
                driver.unmount(name, caller)
            case _:
                raise Failed(f"unsupported call {call!r:.40}")
        return {}

    def _is_abandoned(self) -> bool:
        """Return whether the engine has closed the connection. It sends nothing else while it waits."""
        poll = select.poll()
        poll.register(self.connection, select.POLLRDHUP)
        return bool(poll.poll(0))
