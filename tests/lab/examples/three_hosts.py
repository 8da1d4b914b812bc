"""The smallest cluster for the examples: three hosts behind a load balancer, one of them the manager."""

from __future__ import annotations

import json
import os
import subprocess
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab

from .. import debian_13, engine_api
from ..cluster.operator_user import CLUSTER, REPOSITORY
from ..docker_cli import docker
from ..example_stacks import EXAMPLES, HURRIED, running_tasks
from ..ingress.ingress_lab import IngressSite, ingress_lab
from ..waiting import eventually

POOL = f"{CLUSTER}-worker-general"


def stack_config(client_address: str) -> dict[str, str]:
    """Return the stack configuration. It has one zone, because `ab` resolves a name only once."""
    pool = {"name": "general", "min": 2, "max": 2, "desired": 2, "instanceTypes": ["t3.small"]}
    return {
        "quorate:managers": "1",
        "quorate:survive": "none",
        "quorate:zones": '["use1-az1"]',
        "quorate:managersSchedulable": "true",
        "quorate:workers": json.dumps([pool]),
        "quorate:ingress": json.dumps([{"name": "http", "port": 80, "clientAddress": client_address}]),
    }


@dataclass
class ThreeHosts:
    """Operates the cluster as a user would, and inspects its tasks through the engines."""

    site: IngressSite
    engine: str
    """The manager's engine."""

    @property
    def lab(self) -> Lab:
        return self.site.lab

    def cluster(self, subcommand: str, *arguments: str, stdin: str = "", **variables: object) -> str:
        """Run `scripts/cluster` with a Docker CLI that can validate files, and assert that it succeeds."""
        environment = os.environ | self.lab.environment() | {k: str(v) for k, v in variables.items()}
        environment["PATH"] = f"{debian_13.cli_folder()}:{environment['PATH']}"
        command = [REPOSITORY / "scripts/cluster", subcommand, "--cluster", CLUSTER, *arguments]
        result = subprocess.run(
            command, env=environment, input=stdin, capture_output=True, text=True, check=False
        )
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def deploy(self, stack: str, *files: str, **variables: object) -> None:
        """Deploy files from examples/ as documented, and wait until every service has converged."""
        self.cluster("deploy", stack, *(str(EXAMPLES / file) for file in files), **variables)

    def deploy_ingress(self, image: str, **variables: object) -> None:
        """Deploy the ingress stack, and wait until all three hosts are healthy targets."""
        self.deploy("ingress", "ingress/compose.yaml", **{"INGRESS_IMAGE": image, **HURRIED, **variables})
        self.site.wait_healthy(count=3)

    def scale(self, service: str, replicas: int) -> None:
        docker(self.engine, "service", "scale", "--detach", f"{service}={replicas}")

    def tasks(self, service: str) -> list[dict[str, Any]]:
        return running_tasks(self.engine, service)

    def task_ids(self, service: str) -> set[str]:
        return {task["ID"] for task in self.tasks(service)}

    def spread(self, service: str) -> list[int]:
        """Returns the number of a service's tasks on each node that has some, the largest first."""
        return sorted(Counter(task["NodeID"] for task in self.tasks(service)).values(), reverse=True)

    def host_of(self, task: Mapping[str, Any]) -> HostState:
        return self.lab.host(
            engine_api.ask(self.engine, f"/nodes/{task['NodeID']}")["Description"]["Hostname"]
        )

    def at_task(self, task: Mapping[str, Any], subcommand: str, *arguments: str) -> str:
        """Run `docker SUBCOMMAND CONTAINER ARGUMENTS…` on the engine that runs the task."""
        return docker(str(self.host_of(task).docker_host), subcommand, container_of(task), *arguments)

    def enter_network_of(self, task: Mapping[str, Any]) -> list[str]:
        """Return the command prefix that runs a local program in a task's network namespace."""
        host = self.host_of(task)
        container = engine_api.ask(str(host.docker_host), f"/containers/{container_of(task)}/json")
        arguments = ["nsenter", f"--net={container['NetworkSettings']['SandboxKey']}"]
        return self.lab.exec_argv(host.name, arguments)[0]

    def page(self, **headers: str) -> dict[str, str]:
        """Return the response of the example `web` to an external client."""
        status, text = self.site.client.get(self.site.url(path="/who"), headers=headers)
        assert status == 200, text
        return json.loads(text)

    def wait_proxies_answer(self, name: str = "any") -> None:
        """Wait until the proxy on each host has found a task for this host name."""
        curl = ["curl", "--silent", "--fail", "-H", f"Host: {name}", "http://127.0.0.1/who"]
        eventually(lambda: all(self.lab.exec(host.name, curl).returncode == 0 for host in self.lab.hosts()))

    def wait_answering(self, service: str, **headers: str) -> None:
        """Wait until every task of a service has served an external client."""
        unseen = self.task_ids(service)

        def poll() -> bool:
            unseen.discard(self.page(**headers)["task"])
            return not unseen

        eventually(poll, pause=0.02)


def container_of(task: Mapping[str, Any]) -> str:
    return task["Status"]["ContainerStatus"]["ContainerID"]


def address_of(task: Mapping[str, Any]) -> str:
    """Returns a task's address on its only overlay network."""
    (attachment,) = task["NetworksAttachments"]
    return attachment["Addresses"][0].split("/")[0]


@contextmanager
def three_hosts(client_address: str = "preserve") -> Iterator[ThreeHosts]:
    with ingress_lab(stack_config(client_address)) as site:
        yield ThreeHosts(site, site.witness.manager())
