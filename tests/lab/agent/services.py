"""Runs services on a cluster of the lab and `scripts/cluster` against it, and counts tasks from outside."""

from __future__ import annotations

import os
import subprocess
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from quorate.swarm.state.snapshot import Node

from .. import docker_cli, engine_api
from ..waiting import eventually
from .cluster import BackgroundLoop, Cluster
from .manual_layout import CLUSTER

REPOSITORY = Path(__file__).parents[3]


def scripts_cluster(cluster: Cluster, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [REPOSITORY / "scripts/cluster", *words, "--cluster", CLUSTER],
        env={**os.environ, **cluster.lab.environment()},
        capture_output=True,
        text=True,
        check=False,
    )


def scripts_cluster_begun(cluster: Cluster, *words: str) -> subprocess.Popen[bytes]:
    """Starts the command and does not wait for its end; what it says of its progress is in `stderr`."""
    program = [REPOSITORY / "scripts/cluster", *words, "--cluster", CLUSTER]
    environment = {**os.environ, **cluster.lab.environment()}
    return subprocess.Popen(program, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)


def docker(cluster: Cluster, *words: str) -> str:
    """Runs the docker command at the leader; returns its output.

    Another manager may be one that the leader has just promoted, and refuses for a moment.
    """
    return docker_cli.docker(str(eventually(cluster.leading_host).docker_host), *words)


def ask(cluster: Cluster, path: str, **filters: list[str]) -> Any:
    """Returns what the first manager says that answers for the swarm; raises AssertionError if none does."""
    reasons = []
    for host in cluster.managers():
        try:
            return engine_api.ask(str(host.docker_host), path, 5.0, **filters)
        except (OSError, AssertionError) as reason:
            reasons.append(repr(reason))
    raise AssertionError(f"no manager answers: {reasons}")


def spec_of(cluster: Cluster, service: str) -> dict[str, Any]:
    spec: dict[str, Any] = ask(cluster, f"/services/{service}")["Spec"]
    return spec


def running_tasks(cluster: Cluster, service: str = "web") -> list[tuple[str, str]]:
    """Returns id and node of each task that runs."""
    tasks = ask(cluster, "/tasks", service=[service])
    return [(task["ID"], task["NodeID"]) for task in tasks if task["Status"]["State"] == "running"]


def running(cluster: Cluster, service: str = "web") -> Counter[str]:
    return Counter(node for _, node in running_tasks(cluster, service))


@dataclass
class FewestTasks:
    """The smallest number of running tasks that a service was seen with."""

    count: int


@contextmanager
def fewest_tasks(cluster: Cluster, replicas: int) -> Iterator[FewestTasks]:
    """Looks at the service `web`, which has so many replicas, ten times a second until the block ends."""
    fewest = FewestTasks(replicas)

    def look() -> None:
        fewest.count = min(fewest.count, running(cluster).total())

    with BackgroundLoop(look, 0.1):
        yield fewest


def tasks_on(cluster: Cluster, node: Node) -> set[str]:
    return {task for task, where in running_tasks(cluster) if where == node.id}
