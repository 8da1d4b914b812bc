"""Runs and inspects services from a lab's ECR, whose tokens expire within seconds."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from quorate_lab.hosts.fabric import ECR_HOST, REGISTRY_ADDRESS
from quorate_lab.hosts.namespaces import inside

from .. import engine_api
from ..waiting import eventually
from .conftest import Witness


@dataclass
class Ecr:
    """The ECR of a cluster's account. Tokens issued from now on are valid for `token_seconds`."""

    cluster: Witness
    token_seconds: float

    def __post_init__(self) -> None:
        life = json.dumps({"seconds": self.token_seconds}).encode()
        urlopen(Request(f"{self.cluster.lab.endpoint}/quorate-lab/ecr", life, method="PUT")).close()

    def image(self, repository: str) -> str:
        """Push BusyBox to a repository, and return its ECR image name."""
        pushed = self.cluster.lab.image(repository)
        assert pushed.endswith(":latest"), f"{repository} is an image of examples/: take another name"
        return f"{ECR_HOST}/{repository}:latest"

    def docker(self, *arguments: str) -> str:
        return self.cluster.docker(self.cluster.manager(), *arguments)

    def create(self, name: str, image: str, *options: str, command: str = "sleep 1d") -> None:
        """Create a service without registry credentials."""
        plain = ["--detach", "--no-resolve-image", "--stop-grace-period", "1s", "--restart-delay", "1s"]
        self.docker("service", "create", "--name", name, *plain, *options, image, *command.split())

    def service(self, name: str) -> dict[str, Any]:
        return dict(engine_api.ask(self.cluster.manager(), f"/services/{name}"))

    def update_state(self, name: str) -> str:
        return str(self.service(name).get("UpdateStatus", {}).get("State", ""))

    def all_tasks(self, name: str) -> list[dict[str, Any]]:
        return list(engine_api.ask(self.cluster.manager(), "/tasks", service=[name]))

    def tasks(self, name: str) -> dict[str, str]:
        """Return the node of each task whose current and desired states are running, by task ID."""
        return {
            task["ID"]: task["NodeID"]
            for task in self.all_tasks(name)
            if task["Status"]["State"] == task["DesiredState"] == "running"
        }

    def has(self, engine: str, image: str) -> bool:
        return any(image in (listed["RepoTags"] or ()) for listed in engine_api.ask(engine, "/images/json"))

    def wait_until_present_tokens_end(self) -> None:
        """Request a token and wait until the registry rejects it, so that all earlier ones have expired."""
        token = self.cluster.aws("ecr").get_authorization_token()["authorizationData"][0][
            "authorizationToken"
        ]
        ping = Request(f"http://{REGISTRY_ADDRESS}/v2/", headers={"Authorization": f"Basic {token}"})

        def refused() -> bool:
            try:
                urlopen(ping, timeout=30).close()
            except HTTPError as refusal:
                return b"has expired" in refusal.read()
            return False

        eventually(lambda: inside(self.cluster.lab.names.fabric, refused), pause=0.5)
