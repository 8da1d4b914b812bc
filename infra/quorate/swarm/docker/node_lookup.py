"""Ask a swarm's managers whether a node is still a member.

An engine does not report that its node was removed. It stays `active` until it restarts, and then becomes
`pending` with the same error as a node that cannot reach its managers (observed on 20.10). However, Swarm's
NodeCA service returns the status of a node's certificate to any client on the manager port, and only the
leader serves that call (NodeCertificateStatus in SwarmKit's ca/server.go). A NOT_FOUND response therefore
comes from a swarm that has quorum.

Only the status of this one gRPC call is needed, so nodes use `h2` instead of a full gRPC library.
"""

from __future__ import annotations

import socket
import ssl
from collections.abc import Sequence
from pathlib import Path

from h2.connection import H2Connection
from h2.events import ConnectionTerminated, ResponseReceived, StreamEnded, StreamReset, TrailersReceived
from h2.exceptions import H2Error

from quorate.errors import Unknown

SECONDS = 3.0  # timeout for connecting, and for each read
MANAGER_NAME = "swarm-manager"  # a name that only manager certificates contain
CALL = {
    ":method": "POST",
    ":scheme": "https",
    ":path": "/docker.swarmkit.v1.NodeCA/NodeCertificateStatus",
    ":authority": MANAGER_NAME,
    "content-type": "application/grpc",
    "te": "trailers",
}
OK, NOT_FOUND = 0, 5


def has_node(managers: Sequence[str], root: Path, node_id: str) -> bool:
    """Return whether the node is a member. Raises Unknown if no manager (`ip:port`) reaches a leader.

    `root` is the path of the swarm's CA certificate.
    """
    trouble = "no manager is known"
    for manager in managers:
        try:
            status = _ask(manager, root, node_id)
        except (OSError, ValueError, H2Error) as error:
            trouble = f"{manager}: {error or type(error).__name__}"
            continue
        if status in {OK, NOT_FOUND}:
            return status == OK
        trouble = f"{manager} has no leader (gRPC status {status})"
    raise Unknown(f"cannot determine whether node {node_id} is a member: {trouble}")


def _ask(manager: str, root: Path, node_id: str) -> int:
    tls = ssl.create_default_context(cafile=str(root))
    tls.set_alpn_protocols(["h2"])
    host, _, port = manager.rpartition(":")
    with (
        socket.create_connection((host, int(port)), timeout=SECONDS) as plain,
        tls.wrap_socket(plain, server_hostname=MANAGER_NAME) as stream,
    ):
        return _grpc_status(stream, node_id)


def _grpc_status(stream: socket.socket, node_id: str) -> int:
    """Call NodeCertificateStatus on an open connection and return its gRPC status."""
    name = node_id.encode("ascii")
    message = b"\x0a" + bytes([len(name)]) + name  # protobuf field 1, a string
    connection = H2Connection()
    connection.initiate_connection()
    connection.send_headers(1, list(CALL.items()))
    connection.send_data(1, b"\x00" + len(message).to_bytes(4, "big") + message, end_stream=True)
    stream.sendall(connection.data_to_send())
    while data := stream.recv(65536):
        for event in connection.receive_data(data):
            # An error response has the status in its headers, and a successful one in its trailers.
            if isinstance(event, ResponseReceived | TrailersReceived):
                if status := dict(event.headers).get(b"grpc-status"):
                    return int(status)
            elif isinstance(event, StreamEnded | StreamReset | ConnectionTerminated):
                raise ValueError("the call ended without a gRPC status")
        stream.sendall(connection.data_to_send())
    raise ValueError("the connection closed without a gRPC status")
