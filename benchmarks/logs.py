"""Compares `quorate cluster logs` with the same steps scripted directly (bare_logs.py)."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from functools import partial
from itertools import islice
from pathlib import Path

from lab_swarm import CLUSTER, ONE_NODE, LabSwarm, until
from pairs import Figure, paired
from quorate_lab.lab import Lab

HERE = Path(__file__).resolve().parent
OUR_LOGS = (str(HERE.parent / "scripts/cluster"), "logs", "--cluster", CLUSTER, "web")
BARE_LOGS = (sys.executable, str(HERE / "bare_logs.py"), CLUSTER, "web")
REPLICAS, LINES = 6, 150


def figures(runs: int = 10) -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qa-") as folder:
        lab = Lab(folder)
        try:
            lab.up({"quorate:managers": "3", "quorate:managersSchedulable": "true", "quorate:workers": "[]"})
            environment = {**os.environ, **lab.environment()}
            return [_logs(lab, environment, runs)]
        finally:
            lab.down()


def _logs(lab: Lab, environment: dict[str, str], runs: int) -> Figure:
    create = ("service", "create", "--detach", "--name=web", f"--replicas={REPLICAS}", lab.image())
    LabSwarm(lab).docker(*create, "sh", "-c", f"busybox seq {LINES}; sleep 9999")

    def count_lines(argv: tuple[str, ...]) -> int:
        return subprocess.run(argv, env=environment, capture_output=True, check=False).stdout.count(b"\n")

    until(lambda: count_lines(BARE_LOGS) == count_lines(OUR_LOGS) == REPLICAS * LINES)
    name = f"`quorate cluster logs`, {REPLICAS} tasks / `docker service logs` with boto3 and ssh"
    ours, bare = (partial(_seconds, argv, environment) for argv in (OUR_LOGS, BARE_LOGS))
    return paired(name, 1.3, ours, bare, runs)


def memory() -> list[Figure]:
    """Compare the command's peak memory for 100 MB and for 10 MB of output."""
    with tempfile.TemporaryDirectory(prefix="qa-") as folder:
        lab = Lab(folder)
        try:
            lab.up(ONE_NODE)
            large, small = (_peak_megabytes(lab, megabytes) for megabytes in (100, 10))
        finally:
            lab.down()
    name = "`quorate cluster logs --tail all`, 100 MB: peak RSS / for 10 MB"
    return [Figure(name, (large,), (small,), 1.1, "MB")]


def _peak_megabytes(lab: Lab, megabytes: int) -> float:
    name, lines, swarm = f"mb{megabytes}", megabytes * 2000, LabSwarm(lab)
    create = ("service", "create", f"--name={name}", "--log-driver=json-file", "--log-opt=max-size=1g")
    script = f"busybox yes {'x' * 499} | busybox head -n {lines}; echo end; sleep 9999"
    swarm.docker(*create, lab.image(), "sh", "-c", script)
    argv, environment = [*OUR_LOGS[:-1], name, "--tail"], {**os.environ, **lab.environment()}
    until(lambda: subprocess.check_output([*argv, "1"], env=environment).endswith(b"end\n"))
    with subprocess.Popen([*argv, "all"], env=environment, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        # The resource usage of a child includes that of this process before the fork, so ask the kernel
        # while the command waits to write its last lines.
        printed = sum(1 for _ in islice(process.stdout, lines - 1000))
        status = Path(f"/proc/{process.pid}/status").read_text()
        printed += sum(1 for _ in process.stdout)
    assert (process.returncode, printed) == (0, lines + 1)
    return int(status.partition("VmHWM:")[2].split()[0]) / 1024


def _seconds(argv: tuple[str, ...], environment: dict[str, str]) -> float:
    start = time.perf_counter()
    subprocess.run(argv, env=environment, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return time.perf_counter() - start
