"""Helpers for benchmarks on a lab's swarm: run Docker commands, count tasks and wait for conditions."""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Callable, Iterable

from quorate.swarm.docker.client import Engine
from quorate_lab.lab import Lab

ONE_NODE = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": "[]",
    "quorate:managersSchedulable": "true",
    "quorate:zones": '["use1-az1"]',
}
CLUSTER = "quorate-lab"


def use_aws_of(lab: Lab) -> None:
    """Point boto3 in this process at the lab's AWS endpoint."""
    os.environ.update({name: value for name, value in lab.environment().items() if name[:4] == "AWS_"})
    os.environ["AWS_DEFAULT_REGION"] = os.environ["AWS_REGION"]  # boto3 reads this variable.


class LabSwarm:
    """Queries and changes the swarm through its first manager."""

    def __init__(self, lab: Lab) -> None:
        self._host = next(str(host.docker_host) for host in lab.hosts() if host.role == "manager")
        self.engine = Engine(self._host)

    def running(self, nodes: Iterable[str]) -> int:
        """Count the running tasks on these nodes."""
        return sum(task.state == "running" for task in self.engine.tasks(nodes=nodes))

    def set_availability(self, availability: str, nodes: Iterable[str]) -> None:
        for node in nodes:
            self.docker("node", "update", "--availability", availability, node)

    def docker(self, *arguments: str) -> None:
        """Run a docker command, retrying until it succeeds."""
        command = ["docker", "-H", self._host, *arguments]
        # Swarm rejects a node update if the steward has updated the node concurrently.
        until(lambda: subprocess.run(command, stdout=subprocess.DEVNULL, check=False).returncode == 0)


def until(condition: Callable[[], bool]) -> None:
    """Wait until a condition is true. Fail after four minutes."""
    deadline = time.monotonic() + 240
    while not condition():
        assert time.monotonic() < deadline, "timed out after 240 s"
        time.sleep(0.05)
