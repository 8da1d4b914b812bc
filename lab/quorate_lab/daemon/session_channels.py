"""Relay sessions between the lab's session-manager-plugin and a host's loopback port.

This simulates Session Manager's data channel and the SSM agent. If a host loses power or is partitioned, its
sessions hang without closing, and clients must detect the failure. If a client disappears, its session stays
connected to the host until sshd closes it or it is terminated.
"""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from quorate.errors import Failed
from quorate_lab.hosts import sshd

CHUNK = 65536
LONGEST_TOKEN = 200


class SessionChannels:
    """Relays Session Manager sessions to hosts. It starts listening on loopback at the first session.

    Args:
        redeem: Consumes a session token, and returns its instance ID and port.
        reachable: Returns an instance's host if it is powered on and not partitioned.
        say: Receives an error message when a session cannot be opened.
    """

    def __init__(
        self,
        redeem: Callable[[str], tuple[str, int] | None],
        reachable: Callable[[str], object],
        say: Callable[[str], None],
    ) -> None:
        self._redeem = redeem
        self._reachable = reachable
        self._log = say
        self._listener: socket.socket | None = None
        self._starting = threading.Lock()
        self._sockets_by_token: dict[str, list[socket.socket]] = {}

    def stream_url(self, instance_id: str) -> str | None:
        """Return the Session Manager URL for a host, or None if it is off or partitioned. Not thread-safe."""
        if self._reachable(instance_id) is None:
            return None
        if self._listener is None:
            self._listener = socket.create_server(("127.0.0.1", 0))
            threading.Thread(
                target=self._accept, args=(self._listener,), name="sessions", daemon=True
            ).start()
        return f"tcp://127.0.0.1:{self._listener.getsockname()[1]}"

    def is_open(self, token: str) -> bool:
        """Return whether the session that redeemed this token is still connected to its host."""
        return token in self._sockets_by_token

    def end(self, token: str) -> None:
        """Disconnect the session that redeemed this token from its client and its host."""
        for side in self._sockets_by_token.pop(token, ()):
            with suppress(OSError):
                side.shutdown(socket.SHUT_RDWR)

    def _accept(self, listener: socket.socket) -> None:
        while True:
            plugin, _ = listener.accept()
            threading.Thread(target=self._serve, args=(plugin,), name="session", daemon=True).start()

    def _serve(self, plugin: socket.socket) -> None:
        with plugin, suppress(OSError):
            with plugin.makefile("rb", buffering=0) as lines:
                token = lines.readline(LONGEST_TOKEN).decode(errors="replace").strip()
            sockets = [plugin]
            if self._sockets_by_token.setdefault(token, sockets) is not sockets:
                return  # Another client has used this token.
            try:
                self._run_session(token, sockets)
            finally:
                self.end(token)

    def _run_session(self, token: str, sockets: list[socket.socket]) -> None:
        (plugin,) = sockets
        session = self._redeem(token)
        if session is None or (host := self._reachable(session[0])) is None:
            return
        instance_id, port = session
        try:
            node = self._connect(host, port)
        except (Failed, OSError) as error:
            self._log(f"{instance_id}: cannot open a session: {error}")
            return
        with node, suppress(OSError):
            sockets.append(node)
            if self.is_open(token):
                self._relay(plugin, node, instance_id)
        while self._reachable(instance_id) is None and plugin.recv(CHUNK):
            pass

    def _connect(self, host: Any, port: int) -> socket.socket:
        with self._starting:
            sshd.ensure_sshd(host)
        return sshd.connect(host, port)

    def _relay(self, plugin: socket.socket, node: socket.socket, instance_id: str) -> None:
        """Copy a Session Manager session's data both ways, until the host closes it or is lost."""
        for side in (plugin, node):
            side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

        def copy(source: socket.socket, target: socket.socket) -> None:
            with suppress(OSError):
                while chunk := source.recv(CHUNK):
                    if self._reachable(instance_id) is None:
                        node.shutdown(socket.SHUT_RDWR)
                        return
                    with suppress(OSError):  # The host must not notice that its client is gone.
                        target.sendall(chunk)

        threading.Thread(target=copy, args=(plugin, node), name="session", daemon=True).start()
        copy(node, plugin)
