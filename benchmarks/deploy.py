"""Compare `quorate cluster deploy` with `docker stack deploy` followed by the same wait for convergence.

The baseline uses the manager's socket directly, so Quorate's startup, AWS calls and SSH login count in full.
"""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
import time
from collections.abc import Callable
from contextlib import closing
from functools import partial
from itertools import count
from pathlib import Path

from lab_swarm import CLUSTER, until
from pairs import Figure, paired
from quorate.deploy.follow.convergence import Convergence
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.stacks import StackState
from quorate_lab.lab import Lab

COMMAND = Path(__file__).resolve().parents[1] / "scripts/cluster"
NAME = "`quorate cluster deploy`, 10 services / `docker stack deploy` and the same wait"


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qd-") as folder:
        lab = Lab(folder)
        try:
            lab.up({"quorate:managers": "1", "quorate:survive": "none"})
            return [measure(lab, Path(folder) / "compose.yaml", 5)]
        finally:
            lab.down()


def wait_for_convergence(engine: StackEngine, stack: str) -> None:
    written = engine.stack(stack)
    convergence = Convergence(list(written.specs), StackState(), written)

    def converged() -> bool:
        time.sleep(0.15)  # With the pause in `until`, this is the command's polling interval.
        progress = convergence.look(engine.stack(stack), time.monotonic())
        return all(entry.state == "converged" for entry in progress)

    until(converged)


def measure(lab: Lab, file: Path, runs: int) -> Figure:
    service = {
        "image": lab.image(),
        "command": ["/bin/busybox", "sleep", "99999"],
        "stop_signal": "SIGKILL",
        "deploy": {"endpoint_mode": "dnsrr"},
    }
    file.write_text(json.dumps({"version": "3.9", "services": {f"app{n}": service for n in range(10)}}))
    host = next(str(candidate.docker_host) for candidate in lab.hosts() if candidate.role == "manager")
    environment = {**os.environ, **lab.environment()}
    engine, numbers = StackEngine(host, 30), count()

    def run(*argv: str | Path) -> None:
        result = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stderr

    def ours(stack: str) -> None:
        run(COMMAND, "deploy", stack, file, "--cluster", CLUSTER)

    def plain(stack: str) -> None:
        run("docker", "--host", host, "stack", "deploy", "--compose-file", file, stack)
        wait_for_convergence(engine, stack)

    def seconds(deploy: Callable[[str], None]) -> float:
        stack, start = f"bench{next(numbers)}", time.perf_counter()
        deploy(stack)
        elapsed = time.perf_counter() - start
        for deployed in engine.stack(stack).services:
            engine.remove_service(deployed.id)
        until(lambda: not any(task.alive for task in engine.tasks()))
        return elapsed

    with closing(engine):
        seconds(plain)  # The workers pull the image.
        return paired(NAME, 1.3, partial(seconds, ours), partial(seconds, plain), runs)
