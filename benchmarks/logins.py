"""Compares `quorate cluster docker` with the same steps scripted directly (bare_login.py)."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from functools import partial
from pathlib import Path

from lab_swarm import CLUSTER, until
from pairs import Figure, paired
from quorate_lab.lab import Lab

HERE = Path(__file__).resolve().parent
OURS = (str(HERE.parent / "scripts/cluster"), "docker", "--cluster", CLUSTER, "--", "node", "ls")
BARE = (sys.executable, str(HERE / "bare_login.py"), CLUSTER)


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qa-") as folder:
        lab = Lab(folder)
        try:
            lab.up({"quorate:managers": "3", "quorate:workers": "[]"})
            environment = {**os.environ, **lab.environment()}
            # The baseline script needs the leader's first report.
            until(
                lambda: not subprocess.run(BARE, env=environment, capture_output=True, check=False).returncode
            )
            name = "`quorate cluster docker -- node ls` / the same calls with boto3, ssh and docker"
            ours, bare = (partial(_seconds, argv, environment) for argv in (OURS, BARE))
            return [paired(name, 1.3, ours, bare, 10)]
        finally:
            lab.down()


def _seconds(argv: tuple[str, ...], environment: dict[str, str]) -> float:
    start = time.perf_counter()
    subprocess.run(argv, env=environment, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return time.perf_counter() - start
