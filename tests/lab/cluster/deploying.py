"""Runs `scripts/cluster deploy` as a lab user, and inspects the stack `shop` through the engine API."""

from __future__ import annotations

import json
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from quorate.swarm.state.proof import PROOF_CONFIG

from .. import debian_13, engine_api
from ..waiting import PATIENCE, eventually
from .operator_user import CLUSTER, REPOSITORY, OperatorUser

STACK = "shop"
PINNED = {"quorate.volumes.pinned": "true"}


@dataclass(frozen=True)
class Ended:
    """A finished deploy: its exit code, standard output and standard error."""

    code: int
    printed: str
    said: str

    @property
    def document(self) -> dict[str, Any]:
        assert self.printed, self.said
        return json.loads(self.printed)


@dataclass
class Deployer:
    """A user with a directory for Compose files. Debian 13's Docker CLI follows `path` on PATH."""

    user: OperatorUser
    folder: Path
    image: str
    path: list[Path] = field(default_factory=list)
    begun: list[subprocess.Popen[str]] = field(default_factory=list)

    def service(self, version: str = "1", script: str = "exec sleep 100000", **deploy: Any) -> dict[str, Any]:
        """Return a Compose service. It uses DNS round-robin, because the lab's kernel may lack IPVS."""
        return {
            "image": self.image,
            "command": ["sh", "-c", script],
            "environment": {"VERSION": version},
            "stop_grace_period": "1ms",
            "deploy": {"endpoint_mode": "dnsrr", **deploy},
        }

    def file(self, **services: dict[str, Any]) -> str:
        """Write a Compose file with a name that needs quoting, and return its path."""
        path = self.folder / f"shop, {len(list(self.folder.iterdir()))}.yaml"
        path.write_text(json.dumps({"version": "3.9", "services": services}))
        return str(path)

    def begin(self, *arguments: str, stack: str = STACK) -> subprocess.Popen[str]:
        environment = {**self.user.environment, "HELLO_IMAGE": self.image}
        environment["PATH"] = ":".join(map(str, [*self.path, debian_13.cli_folder(), environment["PATH"]]))
        command = ["env", "--default-signal=INT", REPOSITORY / "scripts/cluster", "deploy", stack, *arguments]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        self.begun.append(
            subprocess.Popen([*command, "--cluster", CLUSTER], env=environment, text=True, **pipes)
        )
        return self.begun[-1]

    def deploy(self, *arguments: str, stack: str = STACK) -> Ended:
        return end_of(self.begin(*arguments, stack=stack))

    def ask(self, path: str, **filters: list[str]) -> Any:
        return eventually(lambda: [engine_api.ask(self.user.shared.manager(), path, **filters)])[0]

    def tasks(self, stack: str = STACK) -> dict[str, str]:
        """Return `service version` for each running task, by task ID."""
        names = {
            service["ID"]: service["Spec"]["Name"].removeprefix(f"{stack}_")
            for service in self.ask("/services")
        }
        filters = {"label": [f"com.docker.stack.namespace={stack}"], "desired-state": ["running"]}
        return {
            task[
                "ID"
            ]: f"{names[task['ServiceID']]} {''.join(task['Spec']['ContainerSpec'].get('Env', ()))[8:]}"
            for task in self.ask("/tasks", **filters)
            if task["Status"]["State"] == "running" and task["ServiceID"] in names
        }

    def running(self, stack: str = STACK) -> list[str]:
        return sorted(self.tasks(stack).values())

    def configs(self) -> list[str]:
        """Return the names of all configs, except the steward's proof and each stack's log of deployments."""
        configs = (
            config["Spec"] for config in self.ask("/configs") if config["Spec"]["Name"] != PROOF_CONFIG
        )
        return sorted(spec["Name"] for spec in configs if "quorate.deployments" not in (spec["Labels"] or ()))

    def clean(self) -> None:
        """Kill unfinished deploys, and remove every stack and its lock."""
        for process in self.begun:
            with process:
                process.kill()
        witness, label = self.user.shared, "com.docker.stack.namespace"

        def removed() -> bool:
            networks = self.ask("/networks", label=[label])
            for stack in {network["Labels"][label] for network in networks}:
                witness.docker(witness.manager(), "stack", "rm", stack, check=False)
            return not networks

        eventually(removed, pause=0.5)
        for name in (config["Spec"]["Name"] for config in self.ask("/configs")):
            if name.startswith("quorate-"):
                witness.docker(witness.manager(), "config", "rm", name)


def read_until(process: subprocess.Popen[str], text: str) -> None:
    """Read the command's standard error until it contains this text."""
    assert process.stderr is not None
    stderr = ""
    while text not in stderr:
        line = process.stderr.readline()
        assert line, f"it has ended without {text!r}: {stderr}"
        stderr += line


def end_of(process: subprocess.Popen[str]) -> Ended:
    stdout, stderr = process.communicate(timeout=PATIENCE)
    return Ended(process.returncode, stdout, stderr)
