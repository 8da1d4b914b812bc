"""Compare `quorate cluster verify`, without its backup and volume checks, with `deploy` of one service."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import tempfile
import time
from contextlib import closing
from pathlib import Path

from lab_swarm import CLUSTER, until
from pairs import Figure, paired
from quorate.swarm.docker.stack_client import StackEngine
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

COMMAND = Path(__file__).resolve().parents[1] / "scripts/cluster"
NAME = "`quorate cluster verify --skip backup volume`, 3 zones / `deploy` of one service"
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:logs": "true",
    "quorate:monitoring": "true",
    "quorate:ingress": json.dumps([{"name": "web", "port": 80, "health": {"port": 80}}]),
}


def figures(runs: int = 5) -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qv-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            return [measure(lab, Path(folder) / "compose.json", runs)]
        finally:
            lab.down()


def measure(lab: Lab, file: Path, runs: int) -> Figure:
    environment = {**os.environ, **lab.environment()}
    via = shlex.join(OutsideClient(lab.names).argv([]))
    base = {"image": lab.image(), "stop_signal": "SIGKILL"}
    host = next(str(candidate.docker_host) for candidate in lab.hosts() if candidate.role == "manager")

    def seconds(*arguments: str | Path) -> float:
        start = time.perf_counter()
        argv = [COMMAND, *arguments, "--cluster", CLUSTER]
        result = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
        return time.perf_counter() - start

    def deploy(stack: str, **service: object) -> float:
        file.write_text(json.dumps({"version": "3.9", "services": {"app": base | service}}))
        return seconds("deploy", stack, file)

    def one_service() -> float:
        elapsed = deploy("one", command=["/bin/busybox", "sleep", "99999"], deploy={"endpoint_mode": "dnsrr"})
        engine.remove_service("one_app")
        until(lambda: not engine.stack("one").tasks)
        return elapsed

    # The ingress and registry checks need a service.
    deploy(
        "web",
        command=["/bin/busybox", "httpd", "-f", "-p", "80"],
        ports=[{"target": 80, "published": 80, "mode": "host"}],
        deploy={"mode": "global", "endpoint_mode": "dnsrr"},
    )
    until(lambda: sum(node["in_dns"] for node in lab.balancers()["balancers"][0]["nodes"]) == 3)
    ready = [COMMAND, "verify", "--cluster", CLUSTER, "--only", "cluster", "ingress", "metrics"]
    until(lambda: not subprocess.run(ready, env=environment, capture_output=True, check=False).returncode)
    with closing(StackEngine(host, 30)) as engine:
        return paired(
            NAME, 3, lambda: seconds("verify", "--skip", "backup", "volume", "--via", via), one_service, runs
        )
