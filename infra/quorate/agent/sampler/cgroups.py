"""Read a container's counters from cgroup v1 or v2.

The cgroup is found through the container's process, so any cgroup driver and parent work. See cgroups(7),
proc(5), and the kernel's admin-guide/cgroup-v2.rst, cgroup-v1/memory.rst and scheduler/sched-bwc.rst.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path, PurePosixPath

UNIFIED = ""
"""The controller name of the unified v2 hierarchy, which lists no controllers."""


@dataclass(frozen=True)
class CgroupCounters:
    """A cgroup's cumulative counters and its current `memory` usage in bytes.

    `periods` counts scheduler periods under a CPU limit, and `throttled` counts the periods that reached it.
    """

    cpu_seconds: float
    periods: int
    throttled: int
    memory: int
    oom_kills: int


@dataclass(frozen=True)
class Cgroup:
    """A container's cgroup directories, which are identical in v2."""

    version: int
    cpu: Path
    cpuacct: Path
    memory: Path

    def read(self) -> CgroupCounters | None:
        """Return the counters, or None if the container has exited."""
        try:
            cpu = _table(self.cpu / "cpu.stat")
            memory = _table(self.memory / "memory.stat")
            if self.version == 1:
                seconds = int((self.cpuacct / "cpuacct.usage").read_bytes()) / 1e9
                used = int((self.memory / "memory.usage_in_bytes").read_bytes())
                cache, events = memory[b"total_inactive_file"], _table(self.memory / "memory.oom_control")
            else:
                seconds = int(cpu[b"usage_usec"]) / 1e6
                used = int((self.memory / "memory.current").read_bytes())
                cache, events = memory[b"inactive_file"], _table(self.memory / "memory.events")
            return CgroupCounters(
                cpu_seconds=seconds,
                periods=int(cpu.get(b"nr_periods", 0)),
                throttled=int(cpu.get(b"nr_throttled", 0)),
                # Exclude cache as `docker stats` does, so that reading a large file does not add replicas.
                memory=max(0, used - int(cache)),
                oom_kills=int(events.get(b"oom_kill", 0)),
            )
        except (OSError, KeyError, ValueError):
            return None


def find_cgroup(pid: int, container: str, root: Path = Path("/")) -> Cgroup | None:
    """Return the cgroup for a container's ID and main process, or None if the process has exited."""
    try:
        memberships = (root / f"proc/{pid}/cgroup").read_text().splitlines()
        mounts = _mounts((root / "proc/self/mountinfo").read_text())
    except OSError:
        return None
    folders = {}
    for line in memberships:
        _, controllers, path = line.split(":", 2)
        # An init system in the container moves to a child cgroup. A reused PID is in an unrelated cgroup.
        above, own, below = path.partition(container)
        group = PurePosixPath(above + own + below.partition("/")[0])
        for controller in controllers.split(","):
            for shown, point in mounts.get(controller, ()) if own else ():
                if group.is_relative_to(shown):
                    folders[controller] = root / point.lstrip("/") / group.relative_to(shown)
    # On a hybrid host, the controllers are in v1.
    if {"cpu", "cpuacct", "memory"} <= folders.keys():
        return Cgroup(1, folders["cpu"], folders["cpuacct"], folders["memory"])
    return Cgroup(2, *[folders[UNIFIED]] * 3) if UNIFIED in folders else None


def _mounts(mountinfo: str) -> dict[str, list[tuple[str, str]]]:
    """Return the (hierarchy root, mount point) pairs of each controller."""
    found: dict[str, list[tuple[str, str]]] = {}
    for line in mountinfo.splitlines():
        mount, is_cgroup, filesystem = line.partition(" - cgroup")
        if is_cgroup:
            shown, point = mount.split()[3:5]
            for controller in [UNIFIED] if filesystem.startswith("2") else filesystem.split()[-1].split(","):
                found.setdefault(controller, []).append((shown, point))
    return found


def _table(file: Path) -> dict[bytes, bytes]:
    """Read a file with a key and a number in each line."""
    fields = file.read_bytes().split()
    return dict(zip(fields[::2], fields[1::2], strict=True))
