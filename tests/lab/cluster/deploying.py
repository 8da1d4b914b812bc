"""Runs `scripts/cluster deploy` as a user of a lab, and looks at its stack `shop` by the engines' own API."""

from __future__ import annotations

import json
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .. import debian_13, engine_api
from ..waiting import PATIENCE, eventually
from .operator_user import CLUSTER, REPOSITORY, Operator

STACK = "shop"


@dataclass(frozen=True)
class Ended:
    """A deploy that has ended: its exit code, standard output and standard error."""

    code: int
    printed: str
    said: str

    @property
    def document(self) -> dict[str, Any]:
        assert self.printed, self.said
        return json.loads(self.printed)


@dataclass
class Deployer:
    """A user with the docker CLI of Debian 13, after those in `path`, and a folder for compose files."""

    user: Operator
    folder: Path
    image: str
    path: list[Path] = field(default_factory=list)
    begun: list[subprocess.Popen[str]] = field(default_factory=list)

    def service(self, version: str = "1", script: str = "exec sleep 100000", **deploy: Any) -> dict[str, Any]:
        """Returns a service of a compose file. The lab's kernel may have no virtual IPs."""
        return {
            "image": self.image,
            "command": ["sh", "-c", script],
            "environment": {"VERSION": version},
            "stop_grace_period": "1ms",
            "deploy": {"endpoint_mode": "dnsrr", **deploy},
        }

    def file(self, **services: dict[str, Any]) -> str:
        """Writes a compose file under a name that needs quoting, and returns that."""
        path = self.folder / f"shop, {len(list(self.folder.iterdir()))}.yaml"
        path.write_text(json.dumps({"version": "3.9", "services": services}))
        return str(path)

    def begin(self, *words: str, stack: str = STACK) -> subprocess.Popen[str]:
        environment = {**self.user.environment, "HELLO_IMAGE": self.image}
        environment["PATH"] = ":".join(map(str, [*self.path, debian_13.cli_folder(), environment["PATH"]]))
        command = ["env", "--default-signal=INT", REPOSITORY / "scripts/cluster", "deploy", stack, *words]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        self.begun.append(
            subprocess.Popen([*command, "--cluster", CLUSTER], env=environment, text=True, **pipes)
        )
        return self.begun[-1]

    def deploy(self, *words: str, stack: str = STACK) -> Ended:
        return end_of(self.begin(*words, stack=stack))

    def ask(self, path: str, **filters: list[str]) -> Any:
        return eventually(lambda: [engine_api.ask(self.user.shared.manager(), path, **filters)])[0]

    def tasks(self, stack: str = STACK) -> dict[str, str]:
        """Returns `service version` of each task that runs, by its id."""
        names = {one["ID"]: one["Spec"]["Name"].removeprefix(f"{stack}_") for one in self.ask("/services")}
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
        return sorted(one["Spec"]["Name"] for one in self.ask("/configs"))

    def clean(self) -> None:
        """Ends what still runs, and removes every stack with its lock."""
        for process in self.begun:
            with process:
                process.kill()
        witness, label = self.user.shared, "com.docker.stack.namespace"

        def removed() -> bool:
            networks = self.ask("/networks", label=[label])
            for stack in {one["Labels"][label] for one in networks}:
                witness.docker(witness.manager(), "stack", "rm", stack, check=False)
            return not networks

        eventually(removed, pause=0.5)
        for name in self.configs():
            if name.startswith("quorate-"):
                witness.docker(witness.manager(), "config", "rm", name)


def read_until(process: subprocess.Popen[str], words: str) -> None:
    """Returns when the command has said these words on standard error."""
    assert process.stderr is not None
    said = ""
    while words not in said:
        line = process.stderr.readline()
        assert line, f"it has ended without {words!r}: {said}"
        said += line


def end_of(process: subprocess.Popen[str]) -> Ended:
    printed, said = process.communicate(timeout=PATIENCE)
    return Ended(process.returncode, printed, said)
