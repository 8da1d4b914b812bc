"""A Debian root filesystem behind sshd on loopback, which stands in for a build instance."""

from __future__ import annotations

import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

HOST = """
set -e
cd "$1"; hostname build
mount -t proc proc proc; mount -t sysfs -o ro sysfs sys; mount -t tmpfs tmpfs run; mount -t tmpfs tmpfs dev
for name in null zero random urandom tty ptmx; do touch dev/$name; mount --bind /dev/$name dev/$name; done
mkdir dev/pts dev/shm; mount --bind /dev/pts dev/pts
mkdir -p run/sshd run/systemd/resolve
cp /etc/resolv.conf run/systemd/resolve/resolv.conf; cp /etc/resolv.conf run/systemd/resolve/stub-resolv.conf
printf '127.0.0.1 localhost build\\n' >etc/hosts
exec chroot . /usr/sbin/sshd -D -e -p "$2" -o ListenAddress=127.0.0.1
"""


@dataclass(frozen=True)
class DebianHost:
    """A Debian chroot behind sshd on loopback, like a new instance of its AMI. `root` is its disk."""

    root: Path
    port: int
    key: Path


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def wait_until(condition: Callable[[], object], seconds: float, what: str) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"{what}: not within {seconds} s"
        time.sleep(0.1)


def listens(port: int) -> bool:
    with socket.socket() as client:
        client.settimeout(1)
        return client.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def running_host(root: Path, key: Path, log: Path) -> Iterator[DebianHost]:
    """Run sshd in a chroot that has its own mount and PID namespaces. Requires root."""
    port = free_port()
    unshare = ["unshare", "-m", "-u", "-i", "-p", "-f", "--kill-child"]
    with log.open("wb") as output:
        process = subprocess.Popen(
            [*unshare, "sh", "-c", HOST, "host", str(root), str(port)],
            stdout=output,
            stderr=output,
            start_new_session=True,
        )
    try:
        wait_until(lambda: listens(port), 120, "the host's sshd")
        yield DebianHost(root, port, key)
    finally:
        process.kill()
        process.wait()
