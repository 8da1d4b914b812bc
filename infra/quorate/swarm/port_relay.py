"""Connect standard input and output to a TCP port inside a container's network namespace.

`cluster forward` runs this file's text as root on a node of any release, so it imports only the standard
library. Entering the namespace reaches ports on every kind of network, and needs no program in the image.
"""

from __future__ import annotations

import ctypes
import os
import socket
import sys
import threading
from collections.abc import Sequence
from contextlib import suppress

_CLONE_NEWNET = 0x40000000
_CHUNK_BYTES = 65536
_CONNECT_SECONDS = 5.0


def _enter_network(pid: int) -> None:
    namespace = os.open(f"/proc/{pid}/ns/net", os.O_RDONLY)
    if ctypes.CDLL(None, use_errno=True).setns(namespace, _CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    os.close(namespace)


def _connect(addresses: Sequence[str], port: int) -> socket.socket:
    """Connect to the first address that accepts, or raise the error of the first."""
    errors = []
    for address in addresses:
        try:
            server = socket.create_connection((address, port), _CONNECT_SECONDS)
        except OSError as error:
            errors.append(error)
        else:
            server.settimeout(None)
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return server
    raise errors[0]


def _send(server: socket.socket) -> None:
    with suppress(OSError):
        while chunk := os.read(0, _CHUNK_BYTES):
            server.sendall(chunk)
        server.shutdown(socket.SHUT_WR)


def _main(pid: str, port: str, *addresses: str) -> str | None:
    try:
        _enter_network(int(pid))
        server = _connect(addresses, int(port))
    except OSError as error:
        return error.strerror or str(error)
    threading.Thread(target=_send, args=(server,), daemon=True).start()
    with suppress(OSError):
        while chunk := server.recv(_CHUNK_BYTES):
            while chunk:
                chunk = chunk[os.write(1, chunk) :]
    return None


if __name__ == "__main__":
    sys.exit(_main(*sys.argv[1:]))
