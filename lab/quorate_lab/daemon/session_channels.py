"""Relay sessions between the lab's session-manager-plugin and a host's loopback port.

This simulates Session Manager's data channel and the SSM agent. If a host loses power or is partitioned, its
sessions hang without closing, and clients must detect the failure.
"""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable
from contextlib import suppress

from quorate.errors import Failed
from quorate_lab.hosts import sshd
from quorate_lab.hosts.host import Host

CHUNK = 65536
LONGEST_TOKEN = 200


class SessionChannels:
    """Listens on the machine's loopback from the first session on.

    Args:
        redeem: returns instance and port for a session's token, once.
        reachable: returns an instance's host while it has power and network.
        say: takes why a session could not be opened.
    """

    def __init__(
        self,
        redeem: Callable[[str], tuple[str, int] | None],
        reachable: Callable[[str], Host | None],
        say: Callable[[str], None],
    ) -> None:
        self._redeem = redeem
        self._reachable = reachable
        self._say = say
        self._listener: socket.socket | None = None
        self._starting = threading.Lock()

    def stream_url(self, instance_id: str) -> str | None:
        """Returns where the plugin connects; None while the host is off or cut off. One caller at a time."""
        if self._reachable(instance_id) is None:
            return None
        if self._listener is None:
            self._listener = socket.create_server(("127.0.0.1", 0))
            threading.Thread(
                target=self._accept, args=(self._listener,), name="sessions", daemon=True
            ).start()
        return f"tcp://127.0.0.1:{self._listener.getsockname()[1]}"

    def _accept(self, listener: socket.socket) -> None:
        while True:
            plugin, _ = listener.accept()
            threading.Thread(target=self._serve, args=(plugin,), name="session", daemon=True).start()

    def _serve(self, plugin: socket.socket) -> None:
        with plugin, suppress(OSError):
            with plugin.makefile("rb", buffering=0) as lines:
                session = self._redeem(lines.readline(LONGEST_TOKEN).decode(errors="replace").strip())
            if session is None or (host := self._reachable(session[0])) is None:
                return
            try:
                with self._starting:
                    sshd.ensure_sshd(host)
                node = sshd.connect(host, session[1])
            except (Failed, OSError) as error:
                self._say(f"{host.spec.name}: cannot open a session: {error}")
                return
            with node, suppress(OSError):
                self._carry(plugin, node, session[0])
            while self._reachable(session[0]) is None and plugin.recv(CHUNK):
                pass
            plugin.shutdown(socket.SHUT_RDWR)

    def _carry(self, plugin: socket.socket, node: socket.socket, instance_id: str) -> None:
        """Copies in both directions until one side ends or the host is out of reach."""
        for side in (plugin, node):
            side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

        def copy(source: socket.socket, target: socket.socket) -> None:
            with suppress(OSError):
                while (chunk := source.recv(CHUNK)) and self._reachable(instance_id) is not None:
                    target.sendall(chunk)
            with suppress(OSError):
                node.shutdown(socket.SHUT_RDWR)

        threading.Thread(target=copy, args=(plugin, node), name="session", daemon=True).start()
        copy(node, plugin)
