"""The swarm of a lab as the figures of drains and pools need it: its CLI, its tasks, and patience."""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Callable, Iterable

from quorate.swarm.docker.client import Engine
from quorate_lab.lab import Lab

CLUSTER = "quorate-lab"


def use_aws_of(lab: Lab) -> None:
    """Has boto3 in this process ask the lab's AWS."""
    os.environ.update({name: value for name, value in lab.environment().items() if name[:4] == "AWS_"})
    os.environ["AWS_DEFAULT_REGION"] = os.environ["AWS_REGION"]  # the one that boto3 heeds


class LabSwarm:
    """Asks and changes the swarm through its first manager."""

    def __init__(self, lab: Lab) -> None:
        self._host = next(str(host.docker_host) for host in lab.hosts() if host.role == "manager")
        self.engine = Engine(self._host)

    def running(self, nodes: Iterable[str]) -> int:
        """Counts the tasks that run on these nodes."""
        return sum(task.state == "running" for task in self.engine.tasks(nodes=nodes))

    def set_availability(self, availability: str, nodes: Iterable[str]) -> None:
        for node in nodes:
            self.docker("node", "update", "--availability", availability, node)

    def docker(self, *words: str) -> None:
        """Runs a docker command until it succeeds."""
        command = ["docker", "-H", self._host, *words]
        # Swarm refuses a change of a node that the steward has changed meanwhile.
        until(lambda: subprocess.run(command, stdout=subprocess.DEVNULL, check=False).returncode == 0)


def until(done: Callable[[], bool]) -> None:
    """Waits until something is so; fails after four minutes."""
    end = time.monotonic() + 240
    while not done():
        assert time.monotonic() < end, "timed out after 240 s"
        time.sleep(0.05)
