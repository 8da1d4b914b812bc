"""Close stalled connections to other managers before the engine can freeze on them.

Eight seconds after a member is removed, SwarmKit closes its connection while holding a lock that the Raft
loop needs (`RemovePeer` in transport.go). With gRPC 1.64, that call waits until a last frame has been sent
(grpc-go issue 7314). If the peer is dead and the send buffer is full, it waits for the TCP timeout of about
15 minutes.

The rule does not depend on membership, so it works whoever removes the member, and on a manager that has no
leader. Closing a connection to a current member is harmless, because gRPC dials again.
"""

from __future__ import annotations

import re
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from quorate.agent.journal import Journal
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Failed

POLL_SECONDS = 1.5
SS_SECONDS = 10.0
_ROW = re.compile(r"^\S+\s+\d+\s+(?P<queued>\d+)\s+(?P<local>\S+:\d+)\s+(?P<peer>\S+:\d+)(?P<info>.*)$", re.M)


@dataclass(frozen=True)
class Connection:
    """A TCP connection from this host to a manager port. Both ends are `address:port`."""

    local: str
    peer: str
    queued_bytes: int
    acknowledged_bytes: int


def list_connections() -> list[Connection]:
    """Return this host's connections to manager ports. Raises Failed.

    Tasks have their own network namespaces, so this includes only those on the host network.
    """
    return _ss("dport", "=", f":{MANAGER_PORT}")


def close_connection(connection: Connection) -> None:
    """Reset a connection, which fails any write that is blocked on it. Raises Failed if it stays open."""
    ends = ("src", connection.local, "dst", connection.peer)
    _ss("--kill", *ends)
    # `ss` exits with 0 even if the kernel refuses.
    if _ss(*ends):
        raise Failed(
            f"cannot close the connection to {connection.peer}: "
            "this needs CAP_NET_ADMIN and a kernel with CONFIG_INET_DIAG_DESTROY"
        )


def _ss(*arguments: str) -> list[Connection]:
    states = ("state", "established", "state", "close-wait")
    command = ["ss", "--tcp", "--numeric", "--info", "--oneline", "--no-header", *states, *arguments]
    try:
        result = subprocess.run(command, capture_output=True, text=True, timeout=SS_SECONDS, check=True)
    except (OSError, subprocess.SubprocessError) as error:
        raise Failed(f"cannot inspect connections to other managers: {error}") from error
    connections = []
    for row in _ROW.finditer(result.stdout):
        acknowledged = re.search(r"\bbytes_acked:(\d+)", row["info"])  # omitted while it is 0
        count = int(acknowledged[1]) if acknowledged else 0
        local = re.sub(
            r"%[^:\]]+", "", row["local"]
        )  # `ss` prints a bound device, but rejects it in a filter
        connections.append(Connection(local, row["peer"], int(row["queued"]), count))
    return connections


@dataclass
class ConnectionGuard:
    """Closes each connection whose peer has acknowledged none of its queued data for `limit_seconds`.

    That covers a peer without power or network, and one whose engine has stopped reading.
    """

    limit_seconds: float
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _waiting_since: dict[tuple[str, str, int], float] = field(default_factory=dict)

    def poll(self) -> None:
        """Inspect the connections once. Raises Failed if they cannot be listed."""
        waiting = {
            (connection.local, connection.peer, connection.acknowledged_bytes): connection
            for connection in list_connections()
            if connection.queued_bytes
        }
        now = self.clock()
        self._waiting_since = {key: self._waiting_since.get(key, now) for key in waiting}
        for key, connection in waiting.items():
            if now - self._waiting_since[key] >= self.limit_seconds:
                self._close(connection)

    def _close(self, connection: Connection) -> None:
        try:
            close_connection(connection)
        except Failed as error:
            self.journal.error(str(error), once=f"close {connection.peer}")
        else:
            self.journal.info(
                f"closed a stalled connection to {connection.peer}", queued_bytes=connection.queued_bytes
            )
