"""A new account for each test, with a stack that the lab's engine or the Pulumi CLI provisions."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import boto3
import pytest

from quorate.errors import QuorateError
from quorate_lab.cloud import Cloud, Fault
from quorate_lab.pulumi_engine import Event, Run

from ..pulumi_cli.command import ROOT, PulumiCli

ENGINES = [
    "in process",
    pytest.param("by the CLI", marks=[pytest.mark.part("components"), pytest.mark.timeout(900)]),
]
READS = ("Describe", "Get", "List", "GET ")


@dataclass(frozen=True)
class Outcome:
    """The errors and warnings of a run, one per line."""

    errors: list[str]
    warnings: list[str]


@cache
def session() -> Any:
    return boto3.session.Session("witness", "witness")


class ProjectAccount:
    """An account with the project's stack `lab`. Keyword arguments are stack keys, except AWS's `region`."""

    def __init__(self, cloud: Cloud, folder: Path, engine: str) -> None:
        self.cloud, self._folder = cloud, folder
        self._clients: dict[tuple[str, str], Any] = {}
        self._cli = None
        if engine == "by the CLI":
            self._cli = PulumiCli(ROOT, folder / "project", cloud.endpoint, cloud.nonce)
            self._stack_file = (folder / "project/Pulumi.lab.yaml").read_text()

    def aws(self, service: str, region: str = "us-east-1") -> Any:
        if (service, region) not in self._clients:
            self._clients[service, region] = session().client(
                service, region, endpoint_url=self.cloud.endpoint
            )
        return self._clients[service, region]

    def deny(self, action: str) -> None:
        self.cloud.faults.add(
            Fault("error", action, code="AccessDenied", message="not authorized", status=403)
        )

    def writes(self) -> dict[str, int]:
        """Count the mutating calls that the cloud has received so far."""
        calls = self.cloud.calls().items()
        return {name: count for (_, name), count in calls if not name.split(":")[1].startswith(READS)}

    def refused(self, **keys: Any) -> list[str]:
        """Return the errors with which `up` refuses these keys, and assert that it changed nothing."""
        before = self.writes()
        outcome = self.run("up", **keys)
        assert self.writes() == before
        assert outcome.errors, outcome
        return outcome.errors

    def warned(self, command: str = "preview", **keys: Any) -> list[str]:
        """Return the warnings of a run that succeeds."""
        outcome = self.run(command, **keys)
        assert outcome.errors == [], outcome.errors
        return outcome.warnings

    def run(self, command: str, region: str = "us-east-1", **keys: Any) -> Outcome:
        """Run preview, up or destroy, with these keys overriding those of Pulumi.lab.yaml."""
        config = {"aws:region": region, **{f"quorate:{key}": value for key, value in keys.items()}}
        return (
            self._in_process(command, config)
            if self._cli is None
            else self._by_cli(self._cli, command, config)
        )

    def _in_process(self, command: str, config: dict[str, Any]) -> Outcome:
        events: list[Event] = []
        run = Run(
            ROOT,
            "lab",
            {key: value if isinstance(value, str) else json.dumps(value) for key, value in config.items()},
            state_path=self._folder / "state.json",
            endpoint=self.cloud.endpoint,
            nonce=self.cloud.nonce,
            on_event=events.append,
        )
        errors = []
        try:
            getattr(run, command)()
        except QuorateError as error:
            errors = str(error).splitlines()
        return Outcome(errors, [str(event.error) for event in events if event.is_warning])

    def _by_cli(self, cli: PulumiCli, command: str, config: dict[str, Any]) -> Outcome:
        (cli.directory / "Pulumi.lab.yaml").write_text(self._stack_file)
        cli.configure(config)
        failed, diagnostics = cli.diagnostics(command)
        assert not any("Traceback" in line or "unhandled" in line for _, line in diagnostics), diagnostics
        errors = [
            line
            for severity, line in diagnostics
            if severity == "error" and line != f"{operation_name(command)} failed"
        ]
        assert failed == bool(errors), diagnostics
        # The CLI itself warns of each plugin that it has found on PATH.
        warnings = [
            line for severity, line in diagnostics if severity == "warning" and "from $PATH" not in line
        ]
        return Outcome(errors, warnings)


def operation_name(command: str) -> str:
    """Return the noun that the CLI uses when it reports a failed run."""
    return "preview" if command == "preview" else "update"


@contextmanager
def new_account(folder: Path, engine: str) -> Iterator[ProjectAccount]:
    with Cloud() as cloud:
        yield ProjectAccount(cloud, folder, engine)
