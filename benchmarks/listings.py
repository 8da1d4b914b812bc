"""Compares `cluster nodes` and `cluster services` with the same calls scripted in bare_listings.py."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from functools import partial
from pathlib import Path

from lab_swarm import CLUSTER, LabSwarm, until
from pairs import Figure, paired
from quorate_lab.lab import Lab

HERE = Path(__file__).resolve().parent
CONFIG = {"quorate:managers": "1", "quorate:survive": "none"}
SERVICES = 10
BASELINES = {"nodes": "boto3", "services": "boto3, ssh and HTTP"}


def figures(runs: int = 10) -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qi-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            swarm, image = LabSwarm(lab), lab.image()
            for number in range(SERVICES):
                create = f"service create --detach --no-resolve-image --name web{number}"
                swarm.docker(*create.split(), image, "sleep", "1d")
            until(lambda: swarm.running([]) == SERVICES)
            environment = {**os.environ, **lab.environment()}
            environment["AWS_DEFAULT_REGION"] = environment["AWS_REGION"]
            return [_compare(command, environment, runs) for command in BASELINES]
        finally:
            lab.down()


def _compare(command: str, environment: dict[str, str], runs: int) -> Figure:
    ours = (str(HERE.parent / "scripts/cluster"), command, "--cluster", CLUSTER)
    bare = (sys.executable, str(HERE / "bare_listings.py"), command, CLUSTER)
    # The baseline needs the leader's first report and inventory.
    until(lambda: not subprocess.run(bare, env=environment, capture_output=True, check=False).returncode)
    name = f"`quorate cluster {command}` / the same calls with {BASELINES[command]}"
    return paired(name, 1.3, partial(_seconds, ours, environment), partial(_seconds, bare, environment), runs)


def _seconds(argv: tuple[str, ...], environment: dict[str, str]) -> float:
    start = time.perf_counter()
    subprocess.run(argv, env=environment, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return time.perf_counter() - start
