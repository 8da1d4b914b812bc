"""Measures the time from a step in a service's load until the leader asks for more replicas.

One lab with one manager and one worker. Five services get their step three seconds apart, so that the steps
fall into every part of the fifteen seconds between two samples.
"""

from __future__ import annotations

import subprocess
import tempfile
import time

from lab_swarm import LabSwarm, until
from pairs import Figure
from quorate_lab.lab import Lab

CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": '[{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}]',
}
NAMES = tuple(f"step{number}" for number in range(5))
APART_SECONDS, BOUND_SECONDS = 3.0, 35.0
LABELS = ("--limit-cpu=0.05", "--label=quorate.scale.cpu=60%", "--label=quorate.scale.max=2")


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qs-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            taken = _steps(lab)
        finally:
            lab.down()
    name = "Load increase to service scale-out, slowest of five / 35 s"
    return [Figure(name, (max(taken),), (BOUND_SECONDS,), 1)]


def _steps(lab: Lab) -> list[float]:
    swarm, image = LabSwarm(lab), lab.image()
    worker = next(str(host.docker_host) for host in lab.hosts() if host.role == "worker")
    for name in NAMES:
        swarm.docker("service", "create", "--detach", f"--name={name}", *LABELS, image, "sleep", "3600")
    until(lambda: sum(task.state == "running" for task in swarm.engine.tasks()) == len(NAMES))
    time.sleep(30)  # their start period, and a sample of their rest
    listed = ["docker", "-H", worker, "ps", "--format", "{{.Names}}"]
    containers = sorted(subprocess.run(listed, check=True, capture_output=True, text=True).stdout.split())
    began = time.monotonic()
    stepped: dict[str, float] = {}
    taken: dict[str, float] = {}

    def look() -> bool:
        if len(stepped) < len(NAMES) and time.monotonic() >= began + APART_SECONDS * len(stepped):
            container = containers[len(stepped)]
            stepped[container.partition(".")[0]] = time.monotonic()
            busy = ["exec", "--detach", container, "sh", "-c", "while true; do true; done"]
            subprocess.run(["docker", "-H", worker, *busy], check=True)
        for service in swarm.engine.services():
            if service.replicas != 1:
                taken.setdefault(service.name, time.monotonic() - stepped[service.name])
        return len(taken) == len(NAMES)

    until(look)
    return list(taken.values())
