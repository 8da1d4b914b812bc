"""Asks a swarm's managers whether it still has a node.

An engine whose node was taken off the list does not say so: it is `active` until it restarts, and then
`pending` like one that has lost its managers, with the same error (tried on 20.10). But Swarm's NodeCA
service tells anybody on the managers' port about a node's certificate, by the node's id, and only its leader
answers (SwarmKit's ca/server.go, NodeCertificateStatus). So "not found" is the word of a swarm that has its
quorum.

It is one gRPC call, HTTP/2 over TLS. For that alone a gRPC library on every node would be much to keep
patched, so its frames are written here (RFC 9113), and of the answer only the status is read. Engines send it
as a literal, its name in the Huffman code (RFC 7541, 5.2): a connection's first answer refers to no other.
"""

from __future__ import annotations

import re
import socket
import ssl
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.errors import Unknown

SECONDS = 3.0  # for which a manager has time to connect, and again for each part of its answer
MANAGER_NAME = "swarm-manager"  # what a manager's certificate is issued for, and a worker's is not
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RESET, SETTINGS, GO_AWAY = 0x0, 0x1, 0x3, 0x4, 0x7
END_STREAM, END_HEADERS = 0x1, 0x4
CALL = {
    ":method": "POST",
    ":scheme": "https",
    ":path": "/docker.swarmkit.v1.NodeCA/NodeCertificateStatus",
    ":authority": MANAGER_NAME,
    "content-type": "application/grpc",
    "te": "trailers",
}
STATUS = re.compile(rb"(?:\x88\x9a\xca\xc8\xb2\x12\x34\xda\x8f|\x0bgrpc-status)(?:\x01(\d)|\x02(\d\d))")
OK, NOT_FOUND = 0, 5


def has_node(managers: Sequence[str], root: Path, node_id: str) -> bool:
    """Return whether the swarm has this node; Unknown if no manager (`ip:port`) says it for a leader.

    `root` is the certificate of the swarm's CA, as each node has it on its disk.
    """
    trouble = "no manager is known"
    for manager in managers:
        try:
            status = _ask(manager, root, node_id)
        except (OSError, ValueError) as error:
            trouble = f"{manager}: {error or type(error).__name__}"
            continue
        if status in {OK, NOT_FOUND}:
            return status == OK
        trouble = f"{manager} has no leader (gRPC status {status})"
    raise Unknown(f"whether the swarm has node {node_id} is not known: {trouble}")


def _ask(manager: str, root: Path, node_id: str) -> int:
    tls = ssl.create_default_context(cafile=str(root))
    tls.set_alpn_protocols(["h2"])
    host, _, port = manager.rpartition(":")
    name = node_id.encode("ascii")
    message = b"\x0a" + bytes([len(name)]) + name  # the request's first field, a text
    headers = b"".join(b"\x00" + _text(key) + _text(value) for key, value in CALL.items())
    with (
        socket.create_connection((host, int(port)), timeout=SECONDS) as plain,
        tls.wrap_socket(plain, server_hostname=MANAGER_NAME) as stream,
    ):
        stream.sendall(
            PREFACE
            + _frame(SETTINGS, 0, 0, b"")
            + _frame(HEADERS, END_HEADERS, 1, headers)
            + _frame(DATA, END_STREAM, 1, b"\x00" + len(message).to_bytes(4, "big") + message)
        )
        for kind, body in _frames(stream):
            if kind == HEADERS and (found := STATUS.search(body)):
                return int(found[1] or found[2])
            if kind in {RESET, GO_AWAY}:
                break
    raise ValueError("it ended the call without a status")


def _text(value: str) -> bytes:
    return bytes([len(value)]) + value.encode("ascii")


def _frame(kind: int, flags: int, stream: int, body: bytes) -> bytes:
    return len(body).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + body


def _frames(stream: ssl.SSLSocket) -> Iterator[tuple[int, bytes]]:
    """Yield kind and body of each frame that the manager sends."""
    with stream.makefile("rb") as answer:
        while len(head := answer.read(9)) == 9:
            yield head[3], answer.read(int.from_bytes(head[:3], "big"))
