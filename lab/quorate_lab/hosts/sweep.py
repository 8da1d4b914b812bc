"""Find and remove a lab's processes, namespaces, mounts and control groups, using only its ID.

This works after a partial start, after any process was killed, and after the directory was deleted.
"""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts import loop_device
from quorate_lab.hosts.names import LAB_VARIABLE, Names
from quorate_lab.hosts.namespaces import RUN_NETNS, mount_points, remove_folder
from quorate_lab.hosts.subprocesses import attempt

CGROUPS = Path("/sys/fs/cgroup")


@dataclass(frozen=True)
class Remains:
    """The processes, namespaces, mounts and devices that a lab has on this machine. False if there are none.

    Attributes:
        processes: The process IDs.
        namespaces: The names of the network namespaces.
        mounts: The mount points under the lab's directory.
        cgroups: The paths of the control groups.
        loop_devices: The names of the loop devices. The kernel releases them once the processes have exited.
    """

    processes: tuple[int, ...]
    namespaces: tuple[str, ...]
    mounts: tuple[str, ...]
    cgroups: tuple[Path, ...]
    loop_devices: tuple[str, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.processes or self.namespaces or self.mounts or self.cgroups or self.loop_devices)

    def __str__(self) -> str:
        counts = {
            "process": len(self.processes),
            "network namespace": len(self.namespaces),
            "mount": len(self.mounts),
            "control group": len(self.cgroups),
            "loop device": len(self.loop_devices),
        }
        plural = {"process": "processes"}
        parts = [f"{n} {kind if n == 1 else plural.get(kind, kind + 's')}" for kind, n in counts.items() if n]
        return ", ".join(parts) or "nothing"


def find(names: Names) -> Remains:
    """Return the processes, namespaces, mounts, control groups and loop devices that belong to a lab."""
    spaces = _namespaces(names)
    return Remains(
        processes=tuple(_processes(names, spaces)),
        namespaces=spaces,
        mounts=tuple(_mounts(names)),
        cgroups=tuple(_cgroups(names)),
        loop_devices=tuple(loop_device.backed_from(names.disks)),
    )


def sweep(names: Names, patience: float = 15.0) -> None:
    """Remove a lab's processes, then its other resources. Raises Failed after `patience` seconds."""
    deadline = time.monotonic() + patience
    while remains := find(names):
        for pid in remains.processes:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        if not remains.processes:
            for mount in sorted(remains.mounts, reverse=True):
                attempt(["umount", "--lazy", mount])
            for netns in remains.namespaces:
                attempt(["ip", "netns", "del", netns])
            for group in remains.cgroups:
                _remove_cgroup(group)
        if time.monotonic() > deadline:
            raise Failed(
                f"cleanup timed out after {patience:.0f} s, leaving {remains}; run `quorate lab down` again"
            )
        time.sleep(0.02)
    remove_folder()


def _namespaces(names: Names) -> tuple[str, ...]:
    if not RUN_NETNS.is_dir():
        return ()
    return tuple(
        sorted(path.name for path in RUN_NETNS.iterdir() if path.name.startswith(f"{names.prefix}-"))
    )


def _processes(names: Names, spaces: tuple[str, ...]) -> Iterator[int]:
    """Yield the processes with the lab's ID in their environment, in its namespaces, or writing its log."""
    marker = f"{LAB_VARIABLE}={names.lab_id}".encode()
    inodes = set()
    for netns in spaces:
        with suppress(OSError):
            inodes.add((RUN_NETNS / netns).stat().st_ino)
    seen = {str(os.getpid()), str(os.getppid())}
    # A process can fork and exit during a scan, leaving a child that only the next scan finds.
    while entries := [
        path for path in Path("/proc").iterdir() if path.name.isdigit() and path.name not in seen
    ]:
        for entry in entries:
            seen.add(entry.name)
            with suppress(OSError):
                if (
                    (entry / "ns/net").stat().st_ino in inodes
                    or marker in (entry / "environ").read_bytes().split(b"\0")
                    # Between fork and exec the daemon still has the environment of the command.
                    or (entry / "fd/1").readlink() == names.daemon_log
                ):
                    yield int(entry.name)


def _mounts(names: Names) -> Iterator[str]:
    """Finds mount points below the lab's folder in the root namespace."""
    prefix = f"{names.directory}/"
    return (point for point in mount_points() if point.startswith(prefix))


def _cgroups(names: Names) -> Iterator[Path]:
    """Finds the lab's control groups in a v2 hierarchy, or in each of v1's."""
    for parent in (CGROUPS, *(path for path in CGROUPS.glob("*") if path.is_dir() and not path.is_symlink())):
        group = parent / names.prefix
        if group.is_dir():
            yield group


def _remove_cgroup(group: Path) -> None:
    """Remove a control group and its children, deepest first. Busy ones are left for the caller to retry."""
    for folder, _, _ in os.walk(group, topdown=False):
        with suppress(OSError):
            Path(folder).rmdir()
