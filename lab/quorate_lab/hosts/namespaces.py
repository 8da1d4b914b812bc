"""Run functions, open sockets and start programs inside namespaces."""

from __future__ import annotations

import ctypes
import fcntl
import os
import re
import socket
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TypeVar

from quorate.errors import Failed
from quorate_lab.hosts.subprocesses import attempt, run

T = TypeVar("T")

RUN_NETNS = Path("/run/netns")
CLONE_NEWNET = 0x40000000
"""From sched.h. `os.setns` is not available before Python 3.12."""

_libc = ctypes.CDLL(None, use_errno=True)


def inside(netns: str, work: Callable[[], T]) -> T:
    """Runs `work` in the named network namespace, in a thread of its own, and returns its result.

    Sockets belong to the namespace they were opened in and keep it alive until they are closed.
    """
    results: list[T] = []
    failures: list[BaseException] = []

    def visit() -> None:
        try:
            with open_netns(netns) as handle:
                if _libc.setns(handle, CLONE_NEWNET) != 0:
                    code = ctypes.get_errno()
                    raise Failed(f"network namespace {netns} cannot be entered: {os.strerror(code)}")
            results.append(work())
        except BaseException as error:  # noqa: BLE001 - handed over to the caller's thread below
            failures.append(error)

    thread = threading.Thread(target=visit, name=f"inside {netns}")
    thread.start()
    thread.join()
    if failures:
        raise failures[0]
    return results[0]


@contextmanager
def open_netns(netns: str) -> Iterator[int]:
    """Opens a named network namespace as a descriptor. Raises Failed if there is none of that name."""
    try:
        descriptor = os.open(RUN_NETNS / netns, os.O_RDONLY | os.O_CLOEXEC)
    except FileNotFoundError as error:
        raise Failed(f"network namespace {netns} does not exist") from error
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def add(netns: str) -> None:
    """Create a named network namespace. Raises Failed if it already exists."""
    with _netns_lock(fcntl.LOCK_SH):
        run(["ip", "netns", "add", netns])


def remove_folder() -> None:
    """Remove /run/netns if it is empty. `ip netns add` leaves it bind-mounted on itself.

    The lock protects a namespace that another lab is creating, whose name would be lost with the directory.
    If the directory holds other programs' namespaces, the kernel rejects the unmount and it stays.
    """
    with suppress(OSError), _netns_lock(fcntl.LOCK_EX):
        if any(RUN_NETNS.iterdir()):
            return
        if str(RUN_NETNS) in mount_points():
            attempt(["umount", str(RUN_NETNS)])
        RUN_NETNS.rmdir()


@contextmanager
def _netns_lock(lock: int) -> Iterator[None]:
    """Hold the lock that all labs share: LOCK_SH to add a namespace, LOCK_EX to remove /run/netns."""
    handle = os.open(RUN_NETNS.parent, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
    try:
        fcntl.flock(handle, lock)
        yield
    finally:
        os.close(handle)


def listen(netns: str, address: str, port: int, backlog: int = 128) -> socket.socket:
    """Opens a TCP socket that listens inside the named namespace; any thread of this process may use it."""

    def bind() -> socket.socket:
        listener = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            listener.bind((address, port))
            listener.listen(backlog)
        except OSError:
            listener.close()
            raise
        return listener

    return inside(netns, bind)


def enter(pid: int, argv: Sequence[str], directory: str = "/") -> list[str]:
    """Return the command line that runs a program in all of a host's namespaces.

    The host is identified by the PID of its `unshare` process.

    That process is in all of the host's namespaces except the PID namespace, which only its children join.
    """
    base = f"/proc/{pid}/ns"
    return [
        "nsenter",
        f"--net={base}/net",
        f"--mount={base}/mnt",
        f"--uts={base}/uts",
        f"--ipc={base}/ipc",
        f"--pid={base}/pid_for_children",
        f"--wdns={directory}",
        "--",
        *argv,
    ]


def children(pid: int) -> list[int]:
    """Return the PIDs of a process's direct children, or an empty list if it has exited."""
    try:
        return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    except (FileNotFoundError, ProcessLookupError):
        return []


def mount_points() -> list[str]:
    """Lists the mount points of this process's namespace (proc(5), mountinfo: fifth field, octal escapes)."""
    lines = Path("/proc/self/mountinfo").read_text().splitlines()
    return [re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), line.split()[4]) for line in lines]
