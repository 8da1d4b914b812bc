"""The issuer's TLS server. Any node, and any task behind a node's address, can reach its port."""

from __future__ import annotations

import socket
import ssl
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from threading import BoundedSemaphore, Lock, Thread
from typing import Any

import msgspec

from quorate.agent.journal import Journal
from quorate.agent.roles.protocol import MAX_REQUEST_BYTES, TASK_ID, Outcome
from quorate.swarm.docker.node_tls import load_node_certificate, trust_next_root

_CLIENT_SECONDS = 5.0
_MAX_WAITING = 128
"""Connections that have not sent their request. A new one closes the oldest, so idle ones block no node."""
_MAX_ISSUING = 8
_NODE_LIMIT = (10.0, 100.0)
"""Requests per second, and the burst, for each node."""
_TOTAL_LIMIT = (50.0, 500.0)
"""The same for all nodes together. STS allows 600 requests per second in an account and region."""


@dataclass
class _Bucket:
    """A token bucket that starts full."""

    rate: float
    size: float
    used: float = 0.0
    updated: float = field(default_factory=time.monotonic)

    def take(self) -> bool:
        now = time.monotonic()
        self.used = max(0.0, self.used - (now - self.updated) * self.rate)
        self.updated = now
        if self.used + 1 > self.size:
            return False
        self.used += 1
        return True


class IssuerServer:
    """Passes each request to `issue(node ID, task ID)`. `root` is the swarm's CA certificate."""

    def __init__(self, root: Path, issue: Callable[[str, str], Outcome], journal: Journal) -> None:
        self._root = root
        self._issue = issue
        self._journal = journal
        self._lock = Lock()
        self._waiting: list[socket.socket] = []
        self._issuing = BoundedSemaphore(_MAX_ISSUING)
        self._total = _Bucket(*_TOTAL_LIMIT)
        self._nodes: dict[str, _Bucket] = {}

    def serve(self, listener: socket.socket) -> None:
        """Serve until the listener fails."""
        while True:
            with suppress(ConnectionError):
                connection = listener.accept()[0]
                connection.settimeout(_CLIENT_SECONDS)
                with self._lock:
                    self._waiting.append(connection)
                    if len(self._waiting) > _MAX_WAITING:
                        with suppress(OSError):
                            self._waiting.pop(0).shutdown(socket.SHUT_RDWR)
                Thread(target=self._handle, args=(connection,), daemon=True).start()

    def _handle(self, connection: socket.socket) -> None:
        try:
            # TLS takes over the descriptor that it gets, and `serve` needs one to end the connection.
            with suppress(OSError), self._context().wrap_socket(connection.dup(), server_side=True) as stream:
                certificate: Any = stream.getpeercert()  # OpenSSL forgets it if the client disconnects
                with stream.makefile("rb") as reader:
                    request = reader.readline(MAX_REQUEST_BYTES)
                self._stop_waiting(connection)
                node = dict(pair for names in certificate["subject"] for pair in names).get("commonName", "")
                stream.sendall(msgspec.json.encode(self._respond(node, request)))
        finally:
            self._stop_waiting(connection)
            connection.close()

    def _stop_waiting(self, connection: socket.socket) -> None:
        with self._lock, suppress(ValueError):
            self._waiting.remove(connection)

    def _context(self) -> ssl.SSLContext:
        """Read the certificates again, because Swarm renews them, and replaces them on promotion."""
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.verify_mode, tls.minimum_version = ssl.CERT_REQUIRED, ssl.TLSVersion.TLSv1_3
        tls.num_tickets = 0
        tls.load_verify_locations(self._root)
        trust_next_root(tls, self._root)
        load_node_certificate(tls, self._root)
        return tls

    def _respond(self, node: str, request: bytes) -> Outcome:
        with self._lock:
            admitted = self._nodes.setdefault(node, _Bucket(*_NODE_LIMIT)).take() and self._total.take()
        if not admitted:
            return Outcome(reason="too many requests")
        task_id = request.decode("ascii", "replace").removesuffix("\n")
        if not TASK_ID.fullmatch(task_id):
            return Outcome(reason="invalid request: expected a full task ID", refused=True)
        if not self._issuing.acquire(timeout=_CLIENT_SECONDS):
            return Outcome(reason="the issuer is busy")
        try:
            outcome = self._issue(node, task_id)
        finally:
            self._issuing.release()
        if outcome.credentials is None:
            self._journal.warning(f"issued nothing: {outcome.reason}", once="issue", node=node, task=task_id)
        return outcome
