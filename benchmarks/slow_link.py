"""Compare commands over a link like Session Manager's with the same commands over a free link.

The services share an image and 3 KB of variables. Each release changes one variable of one service.
"""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from itertools import count
from pathlib import Path
from unittest import mock

from deploy import wait_for_convergence
from lab_swarm import CLUSTER, ONE_NODE
from pairs import Figure, paired
from quorate.client.access.leader_engine import leader_engine
from quorate.client.request_table import RequestTable
from quorate.swarm.docker.stack_client import StackEngine
from quorate_lab.clients import REGION
from quorate_lab.docker_tools import docker_tools
from quorate_lab.lab import Lab
from release import COMMAND, FREE, SLOW, Link

VARIABLES = {f"SETTING_NUMBER_{n:02}": hashlib.sha256(bytes([n])).hexdigest()[:32] for n in range(60)}
STACK = "shop"
CLUSTER_DEPLOY = f"cluster deploy {STACK} compose.yaml"
READS = {
    "deploy": {"ps": "ps", "logs": "logs"},
    "cluster deploy": {
        "cluster deploy --check": f"{CLUSTER_DEPLOY} --check",
        "cluster services": "cluster services",
        "cluster logs": f"cluster logs {STACK}_app0",
    },
}
"""The names and arguments of the commands that run after each kind of deployment."""
READ_RUNS, RELEASES = 7, 3


def figures() -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(prefix="qs-") as folder, tempfile.TemporaryDirectory() as home:
        lab = Lab(folder)
        try:
            lab.up(ONE_NODE)
            yield from _measure(Repository(lab, Path(home)))
        finally:
            lab.down()


class Repository:
    """An application of `size` services. Each method that takes a link returns its duration in seconds."""

    def __init__(self, lab: Lab, home: Path) -> None:
        self.size, self.root = 1, home / STACK
        self.root.mkdir()
        self.environment = {**os.environ, **lab.environment(), **docker_tools(lab.directory)}
        self.environment["QUORATE_LAB_OFFLINE"] = "1"  # Leave this machine's Docker alone.
        self._image, self._versions = lab.image(), count()
        self.change()
        self.run(f"init . --cluster {CLUSTER} --region {REGION}", FREE)

    def change(self) -> None:
        service = {
            "image": self._image,
            "command": ["sh", "-c", "busybox seq 150; exec sleep 99999"],
            "restart": "always",
            "stop_signal": "SIGKILL",
            "environment": VARIABLES,
            "deploy": {"endpoint_mode": "dnsrr"},
        }
        services = {f"app{n}": service for n in range(self.size)}
        services["app0"] = {**service, "environment": {**VARIABLES, "VERSION": str(next(self._versions))}}
        (self.root / "compose.yaml").write_text(json.dumps({"services": services}, indent=1))

    def run(self, command: str, link: Link) -> float:
        argv = [
            str(COMMAND),
            *command.split(),
            *(["--cluster", CLUSTER] if command.startswith("cluster ") else []),
        ]
        start, environment = time.perf_counter(), {**self.environment, **link}
        result = subprocess.run(argv, cwd=self.root, env=environment, capture_output=True, check=False)
        assert result.returncode == 0, (result.stdout + result.stderr).decode()
        return time.perf_counter() - start

    def release(self, command: str, link: Link) -> float:
        self.change()
        return self.run(command, link)

    def release_with_docker(self, link: Link) -> float:
        """The login is not timed."""
        self.change()
        with (
            mock.patch.dict(os.environ, {**self.environment, **link}),
            leader_engine(RequestTable(CLUSTER, REGION)) as tunnel,
            closing(StackEngine(tunnel.docker_host, 30)) as engine,
        ):
            start, argv = time.perf_counter(), ["docker", "stack", "deploy", "-c", "compose.yaml", STACK]
            subprocess.run(argv, cwd=self.root, env=tunnel.environment, capture_output=True, check=True)
            wait_for_convergence(engine, STACK)
            return time.perf_counter() - start


def _measure(repository: Repository) -> Iterator[Figure]:
    def compare(name: str, seconds: Callable[[Link], float], runs: int) -> Figure:
        name = f"`quorate {name}`, {repository.size} services / free link"
        return paired(name, 1.6, partial(seconds, SLOW), partial(seconds, FREE), runs)

    deploys = {"deploy": "deploy --allow stack-adopted", "cluster deploy": CLUSTER_DEPLOY}
    alone, large = {}, {}
    for name, command in deploys.items():
        repository.release(command, FREE)
        alone[name] = tuple(repository.release(command, SLOW) for _ in range(RELEASES))
    for size in (30, 100):
        repository.size = size
        for name, command in deploys.items():
            repository.release(command, FREE)
            large[name] = compare(name, partial(repository.release, command), RELEASES)
            yield large[name]
            for read, arguments in READS[name].items():
                yield compare(read, partial(repository.run, arguments), READ_RUNS)
    for name, figure in large.items():
        yield Figure(f"`quorate {name}`, 100 services / a stack of one", figure.ours, alone[name], 1.5)
    docker = tuple(repository.release_with_docker(SLOW) for _ in range(RELEASES))
    for name, figure in large.items():
        baseline = "`docker stack deploy` and the same wait"
        yield Figure(f"`quorate {name}`, 100 services / {baseline}", figure.ours, docker, 1)
