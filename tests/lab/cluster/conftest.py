"""Starts whole clusters and asks them through Docker's and AWS's own APIs, without the lab's code."""

from __future__ import annotations

import json
import shutil
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

import boto3
import pytest

from quorate.errors import QuorateError
from quorate_lab.hosts.dockerd import REGISTRY_PORT
from quorate_lab.hosts.fabric import REGISTRY_ADDRESS
from quorate_lab.hosts.registry import busybox_rootfs
from quorate_lab.hosts.requirements import check_machine
from quorate_lab.lab import Lab

from .. import engine_api
from ..docker_cli import run_docker
from ..folder_labs import lab_of_folder
from ..waiting import eventually
from .operator_user import Operator, operator_of

IMAGE = f"{REGISTRY_ADDRESS}:{REGISTRY_PORT}/busybox"


@dataclass
class Witness:
    """Looks at one lab's cluster from outside."""

    lab: Lab

    def docker(self, host: str, *words: str, check: bool = True, timeout: float = 60) -> str:
        """Runs the docker CLI at a host's engine, given by its docker_host address; returns its output."""
        done = run_docker(host, *words, timeout=timeout)
        assert done.returncode == 0 or not check, done.stderr
        return done.stdout.strip()

    def engines(self, role: str | None = None) -> list[str]:
        return [h.docker_host for h in self.lab.hosts() if h.docker_host and role in (None, h.role)]

    def manager(self) -> str:
        """Returns the engine of a manager that answers for the swarm, waiting for one in an election."""
        return eventually(self.answers_now)[0][0]

    def nodes(self) -> list[dict[str, Any]]:
        """Returns every node as `docker node inspect` shows it, waiting for a manager that answers."""
        return eventually(self.nodes_now)

    def nodes_now(self) -> list[dict[str, Any]]:
        """Returns the nodes as the first manager lists them that answers; AssertionError when none does."""
        answers = self.answers_now()
        assert answers, "no manager responds"
        return answers[0][1]

    def answers_now(self, timeout: float = 60.0) -> list[tuple[str, list[dict[str, Any]]]]:
        """Returns the engines of managers that answer for the swarm, each with its list of nodes.

        An engine without a leader takes long to say so: all are asked at once.
        """

        def ask(engine: str) -> list[dict[str, Any]]:
            with suppress(OSError, AssertionError):
                return engine_api.ask(engine, "/nodes", timeout)
            return []

        engines = self.engines("manager")
        with ThreadPoolExecutor(len(engines) or 1) as pool:
            answers = list(zip(engines, pool.map(ask, engines), strict=True))
        return [(engine, nodes) for engine, nodes in answers if nodes]

    def managers(self) -> list[dict[str, Any]]:
        return [node for node in self.nodes() if node["Spec"]["Role"] == "manager"]

    def zones(self) -> Counter[str]:
        """Counts the managers by the zone of their label."""
        return Counter(node["Spec"]["Labels"]["quorate.zone"] for node in self.managers())

    def cluster_ids(self) -> set[str]:
        """Reads the cluster id in each node's own certificate with openssl; who has not joined has none."""
        found = set()
        for host in self.lab.hosts():
            words = "openssl x509 -noout -subject -in /var/lib/docker/swarm/certificates/swarm-node.crt"
            with suppress(QuorateError):  # a host that has ended since it was listed
                said = self.lab.exec(host.name, words.split()).stdout
                found |= {part.split("=")[-1].strip() for part in said.split(",") if "O =" in part}
        return found

    def aws(self, service: str) -> Any:
        return boto3.session.Session(
            aws_access_key_id="outside", aws_secret_access_key="witness", region_name="us-east-1"
        ).client(service, endpoint_url=self.lab.endpoint)

    def groups(self) -> dict[str, dict[str, Any]]:
        pages = self.aws("autoscaling").get_paginator("describe_auto_scaling_groups").paginate()
        return {g["AutoScalingGroupName"]: g for page in pages for g in page["AutoScalingGroups"]}

    def instances(self) -> list[dict[str, Any]]:
        answer = self.aws("ec2").describe_instances()
        return [i for r in answer["Reservations"] for i in r["Instances"] if i["State"]["Name"] == "running"]

    def push_image(self) -> str:
        """Pushes a busybox image to the lab's registry; returns the name by which engines pull it."""
        engine = self.manager()
        tar = subprocess.run(
            ["docker", "-H", engine, "import", "-", IMAGE],
            input=busybox_rootfs(),
            capture_output=True,
            timeout=60,
            check=False,
        )
        assert tar.returncode == 0, tar.stderr
        self.docker(engine, "push", IMAGE)
        return IMAGE

    def running(self, service: str) -> Counter[str]:
        """Counts the running tasks of a service by node id."""
        filters = {"service": [service], "desired-state": ["running"]}
        tasks = engine_api.ask(self.manager(), "/tasks", **filters)
        return Counter(task["NodeID"] for task in tasks if task["Status"]["State"] == "running")

    @contextmanager
    def fault(self, **fault: Any) -> Iterator[None]:
        """Makes AWS fail as described until the block ends."""
        number = self._post("/quorate-lab/faults", fault)["id"]
        try:
            yield
        finally:
            urlopen(Request(f"{self.lab.endpoint}/quorate-lab/faults/{number}", method="DELETE")).close()

    def _post(self, path: str, document: Any) -> Any:
        request = Request(self.lab.endpoint + path, json.dumps(document).encode(), method="POST")
        with urlopen(request) as answer:
            return json.load(answer)


@contextmanager
def folder() -> Iterator[Path]:
    """Yields a lab's folder with a short path, and takes the lab in it down whatever happens."""
    directory = Path(tempfile.mkdtemp(prefix="ql-"))
    try:
        yield directory
    finally:
        Lab(directory).down()
        shutil.rmtree(directory)


@pytest.fixture(scope="session", autouse=True)
def _machine() -> None:
    check_machine()


@contextmanager
def _default_cluster() -> Iterator[Witness]:
    with folder() as directory:
        lab = Lab(directory)
        lab.up()
        yield Witness(lab)


@pytest.fixture(scope="module")
def shared() -> Witness:
    """Starts the cluster of Pulumi.lab.yaml once, for all tests that leave it as it was."""
    return lab_of_folder(_default_cluster)


@pytest.fixture
def operator(shared: Witness) -> Iterator[Operator]:
    """Gives the test a user of the shared cluster who has the policy that the stack puts out."""
    with operator_of(shared, shared.lab.deploy()["operatorPolicy"]) as user:
        yield user


@pytest.fixture
def empty() -> Iterator[Lab]:
    """Gives the test a lab of its own that is not started yet."""
    with folder() as directory:
        yield Lab(directory)
