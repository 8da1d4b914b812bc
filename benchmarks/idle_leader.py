"""Measures the CPU time of all agent units on an idle leader with monitoring, backups and a service role.

make bench ONLY=idle-leader
"""

from __future__ import annotations

import os
import re
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from lab_swarm import until
from pairs import Figure
from quorate.swarm.backup.store import BackupStore
from quorate_lab.hosts import namespaces
from quorate_lab.lab import Lab

CONFIG = {
    "quorate:managers": "3",
    "quorate:workers": "[]",
    "quorate:monitoring": "true",
    "quorate:serviceRoles": '{"bench": {}}',
}
BUDGET = 0.015  # of one core
SETTLE_SECONDS = 10
WINDOW_SECONDS = 60  # the shortest window in which each of the leader's frequent timers runs
WINDOWS = 3


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qi-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            used = measure(lab)
        finally:
            lab.down()
    name = f"Idle leader's agent CPU per minute / {100 * BUDGET:g} % of a core"
    return [Figure(name, used, (BUDGET * WINDOW_SECONDS,) * WINDOWS, 1)]


def measure(lab: Lab) -> tuple[float, ...]:
    """Return the CPU seconds of each window, starting after the first backup."""
    s3, cloudwatch = lab.aws.client("s3"), lab.aws.client("cloudwatch")
    store = BackupStore(s3, s3.list_buckets()["Buckets"][0]["Name"])
    until(lambda: bool(store.ids()))
    time.sleep(SETTLE_SECONDS)
    units = _leader_processes(lab)
    used = tuple(_window(units) for _ in range(WINDOWS))
    assert units == _leader_processes(lab), "the leader or one of its processes changed"
    (alarm,) = cloudwatch.describe_alarms(AlarmNames=["quorate-lab-no-leader"])["MetricAlarms"]
    assert alarm["StateValue"] == "OK", "the leader did not publish"
    return used


def _leader_processes(lab: Lab) -> dict[int, str]:
    """Return the unit of each agent process on the leader. In the lab, a unit also has a waiting parent."""
    leader = lab.status().leader
    assert leader is not None
    netns = namespaces.RUN_NETNS / lab.names.netns(lab.host(leader.hostname).instance_id)
    processes = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (folder / "ns/net").samefile(netns):
                unit = re.match(rb"[^\0]+\0-m\0quorate\.agent\.([\w.]+)", (folder / "cmdline").read_bytes())
                if unit and unit[1] != b"time_peers":  # It counts as a child of its unit.
                    processes[int(folder.name)] = unit[1].decode()
    assert {"steward", "sampler", "backup", "roles.issuer"} <= set(processes.values()), processes
    return processes


def _window(units: dict[int, str]) -> float:
    before = {pid: _cpu_seconds(pid) for pid in units}
    time.sleep(WINDOW_SECONDS)
    used = dict.fromkeys(units.values(), 0.0)
    for pid, unit in units.items():
        used[unit] += _cpu_seconds(pid) - before[pid]
    print(*(f"{unit} {seconds:.3f} s" for unit, seconds in used.items()), sep=", ", file=sys.stderr)
    return sum(used.values())


def _cpu_seconds(pid: int) -> float:
    """Return the CPU time of a process and of its children that have exited."""
    child_ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
    own = time.clock_gettime((~pid << 3) | 2)  # the clock ID that clock_getcpuclockid(3) returns
    return own + sum(map(int, child_ticks)) / os.sysconf("SC_CLK_TCK")
