"""Compare the CPU time of two idle leaders that run side by side.

One has monitoring and backups; the other runs the last release, which has neither. All agent units count.
The occasional subprocess that measures round trips is the same in both, and does not.
"""

from __future__ import annotations

import re
import shutil
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from lab_swarm import until
from older_programs import ROOT, sources_of
from pairs import Figure
from quorate.swarm.backup.store import BackupStore
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.units import IMAGE_PRODUCT
from quorate_lab.lab import Lab

BASELINE = "299a3ec"
IMAGE = "ami-785db401"
CONFIG = {"quorate:managers": "3", "quorate:workers": "[]", "quorate:image": IMAGE}
FEATURES = {"quorate:monitoring": "true", "quorate:backup": "true"}
SETTLE_SECONDS = 30
ROUND_SECONDS = 60
ROUNDS = 3


def figures() -> list[Figure]:
    with ExitStack() as stack:
        ours = _cluster(stack, ROOT, CONFIG | FEATURES)
        old = _cluster(
            stack, sources_of(BASELINE, Path(stack.enter_context(tempfile.TemporaryDirectory()))), CONFIG
        )
        s3, cloudwatch = ours.aws.client("s3"), ours.aws.client("cloudwatch")
        store = BackupStore(s3, s3.list_buckets()["Buckets"][0]["Name"])
        until(lambda: bool(store.ids()))
        time.sleep(SETTLE_SECONDS)
        leaders = [_leader_processes(lab) for lab in (ours, old)]
        rounds = [_round(leaders) for _ in range(ROUNDS)]
        assert leaders == [_leader_processes(lab) for lab in (ours, old)], "a leader or a process changed"
        (alarm,) = cloudwatch.describe_alarms(AlarmNames=["quorate-lab-no-leader"])["MetricAlarms"]
        assert alarm["StateValue"] == "OK", "the leader did not publish"
    name = f"Idle leader's agent CPU time per minute, with monitoring and backups / {BASELINE}"
    return [Figure(name, tuple(result[0] for result in rounds), tuple(result[1] for result in rounds), 1)]


def _cluster(stack: ExitStack, sources: Path, config: dict[str, str]) -> Lab:
    lab = Lab(stack.enter_context(tempfile.TemporaryDirectory(prefix="qi-")))
    stack.callback(lab.down)
    lab.start()
    shutil.copytree(sources / "infra", lab.names.image(IMAGE) / IMAGE_PRODUCT.removeprefix("/"))
    lab.deploy(config)
    lab.wait_healthy(240)
    return lab


def _leader_processes(lab: Lab) -> dict[str, int]:
    """Return the process ID of each agent unit on the leader."""
    leader = lab.status().leader
    assert leader is not None
    netns = namespaces.RUN_NETNS / lab.names.netns(lab.host(leader.hostname).instance_id)
    processes = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (folder / "ns/net").samefile(netns):
                unit = re.match(rb"[^\0]+\0-m\0quorate\.agent\.([\w.]+)", (folder / "cmdline").read_bytes())
                if unit and unit[1] != b"time_peers":
                    processes[unit[1].decode()] = int(folder.name)
    assert {"steward", "sampler"} <= processes.keys(), processes
    return processes


def _round(leaders: list[dict[str, int]]) -> list[float]:
    before = {pid: _cpu_seconds(pid) for units in leaders for pid in units.values()}
    time.sleep(ROUND_SECONDS)
    used = [
        {unit: round(_cpu_seconds(pid) - before[pid], 4) for unit, pid in units.items()} for units in leaders
    ]
    print(*used, file=sys.stderr)
    return [sum(units.values()) for units in used]


def _cpu_seconds(pid: int) -> float:
    return time.clock_gettime((~pid << 3) | 2)  # the clock ID that clock_getcpuclockid(3) returns
