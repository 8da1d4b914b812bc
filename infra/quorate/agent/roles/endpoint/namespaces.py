"""System calls for network namespaces, which Python has only from 3.12. All functions raise OSError."""

from __future__ import annotations

import ctypes
import os
import socket
from concurrent.futures import ThreadPoolExecutor

_CLONE_NEWNET = 0x40000000
_libc = ctypes.CDLL(None, use_errno=True)


def listen_inside(namespace: int, port: int) -> socket.socket:
    """Listen on the loopback address of the namespace with this descriptor. The socket keeps it alive."""

    def listen() -> socket.socket:
        _check(_libc.setns(namespace, _CLONE_NEWNET))
        return socket.create_server(("127.0.0.1", port))

    with ThreadPoolExecutor(1) as thread:  # setns moves only the calling thread, which ends here
        return thread.submit(listen).result()


def leave_network() -> None:
    """Move this process to a namespace without interfaces. Open sockets keep working."""
    _check(_libc.unshare(_CLONE_NEWNET))


def _check(result: int) -> None:
    if result != 0:
        code = ctypes.get_errno()
        raise OSError(code, os.strerror(code))
