"""Unary gRPC calls to SwarmKit on a manager's port, for state that the Docker API does not expose.

Only a few small messages are needed, so nodes use `h2` instead of gRPC and protobuf libraries.
"""

from __future__ import annotations

import socket
from collections.abc import Iterator
from io import BytesIO
from pathlib import Path

from h2.connection import H2Connection
from h2.events import (
    ConnectionTerminated,
    DataReceived,
    ResponseReceived,
    StreamEnded,
    StreamReset,
    TrailersReceived,
)
from h2.exceptions import H2Error

from quorate.errors import Failed, Unknown
from quorate.swarm.docker.node_tls import (
    MANAGER_NAME,
    client_context,
    connect_to_manager,
    load_node_certificate,
)

SECONDS = 3.0  # timeout for connecting, and for each read
OK = 0
NOT_FOUND = 5
PREFIX_BYTES = 5  # a gRPC message begins with a compression flag and its length
VARINT, BYTES = 0, 2  # protobuf wire types
FIXED_SIZES = {1: 8, 5: 4}
MORE = 0x80  # set in every byte of a varint except the last


def call(
    address: str, root: Path, method: str, message: bytes, *, as_node: bool = False, forward: bool = True
) -> tuple[int, bytes]:
    """Call `Service/Method` at `ip:port`, and return the gRPC status and the response. Raises Unknown.

    `root` is the swarm's CA certificate. `as_node` authenticates with the node certificate next to it.
    With `forward=False`, a follower refuses the call instead of forwarding it to the leader.
    """
    try:
        with _connect(address, root, as_node=as_node) as stream:
            return _exchange(stream, method, message, forward=forward)
    except (OSError, ValueError, H2Error) as error:
        raise Unknown(f"{address}: {str(error) or type(error).__name__}") from error


def remove_task(address: str, root: Path, task_id: str) -> None:
    """Delete a task through the manager at `ip:port`, which the Docker API cannot. Raises QuorateError."""
    request = bytes_field(1, task_id.encode())  # Protobuf field 1 is the task's ID.
    status, _ = call(address, root, "Control/RemoveTask", request, as_node=True)
    if status not in {OK, NOT_FOUND}:
        raise Failed(f"task remove {task_id}: the manager returned gRPC status {status}")


def bytes_field(number: int, value: bytes) -> bytes:
    """Encode a protobuf string or message field."""
    return _varint(number << 3 | BYTES) + _varint(len(value)) + value


def integer_field(number: int, value: int) -> bytes:
    """Encode an unsigned protobuf integer or enum field."""
    return _varint(number << 3 | VARINT) + _varint(value)


def read_integer(message: bytes, *path: int) -> int:
    """Return the integer at a path of field numbers. Raises ValueError if it is missing or malformed."""
    for number, kind, value, _ in _fields(read_bytes(message, *path[:-1])):
        if (number, kind) == (path[-1], VARINT):
            return value
    raise ValueError("the message lacks an expected field")


def read_bytes(message: bytes, *path: int) -> bytes:
    """Return the string or message at a path of field numbers, or b"". Raises ValueError if malformed."""
    for wanted in path:
        message = next(read_repeated(message, wanted), b"")
    return message


def read_repeated(message: bytes, wanted: int) -> Iterator[bytes]:
    """Yield each string or message with this field number. Raises ValueError if malformed."""
    return (content for number, kind, _, content in _fields(message) if (number, kind) == (wanted, BYTES))


def _fields(message: bytes) -> Iterator[tuple[int, int, int, bytes]]:
    """Yield each field's number, wire type, integer value or length, and content."""
    stream = BytesIO(message)
    while stream.tell() < len(message):
        number, kind = divmod(_read_varint(stream), 8)
        value = FIXED_SIZES.get(kind) or _read_varint(stream)
        yield number, kind, value, b"" if kind == VARINT else stream.read(min(value, len(message)))


def _varint(value: int) -> bytes:
    return bytes([value]) if value < MORE else bytes([value % MORE | MORE]) + _varint(value // MORE)


def _read_varint(stream: BytesIO) -> int:
    value = 0
    scale = 1
    while byte := stream.read(1):
        value = value + byte[0] % MORE * scale
        scale = scale * MORE
        if byte[0] < MORE:
            return value
    raise ValueError("the message lacks an expected field")


def _connect(address: str, root: Path, *, as_node: bool) -> socket.socket:
    tls = client_context(root)
    tls.set_alpn_protocols(["h2"])
    if as_node:
        load_node_certificate(tls, root)
    host, _, port = address.rpartition(":")
    return connect_to_manager(tls, host, int(port), SECONDS)


def _exchange(stream: socket.socket, method: str, message: bytes, *, forward: bool) -> tuple[int, bytes]:
    headers = {
        ":method": "POST",
        ":scheme": "https",
        ":path": f"/docker.swarmkit.v1.{method}",
        ":authority": MANAGER_NAME,
        "content-type": "application/grpc",
        "te": "trailers",
    }
    if not forward:
        headers["redirect"] = "none"  # SwarmKit forwards a call only once, and marks it with this header.
    connection = H2Connection()
    body = b""
    connection.initiate_connection()
    connection.send_headers(1, list(headers.items()))
    connection.send_data(1, len(message).to_bytes(PREFIX_BYTES, "big") + message, end_stream=True)
    stream.sendall(connection.data_to_send())
    while data := stream.recv(65536):
        for event in connection.receive_data(data):
            if isinstance(event, DataReceived):
                body += event.data
                connection.acknowledge_received_data(event.flow_controlled_length, 1)
            # An error response has the status in its headers, and a successful one in its trailers.
            elif isinstance(event, ResponseReceived | TrailersReceived):
                if status := dict(event.headers).get(b"grpc-status"):
                    return int(status), body[PREFIX_BYTES:]
            elif isinstance(event, StreamEnded | StreamReset | ConnectionTerminated):
                raise ValueError("the call ended without a gRPC status")
        stream.sendall(connection.data_to_send())
    raise ValueError("the connection closed without a gRPC status")
