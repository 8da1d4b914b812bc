"""Run Quorate's other commands as steps of `quorate up` and `quorate down`."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Iterable, Sequence
from contextlib import redirect_stdout
from dataclasses import dataclass
from importlib import import_module
from io import StringIO
from typing import TYPE_CHECKING, Any

from quorate.cli.lifecycle.console import say
from quorate.errors import EXIT_UNKNOWN, Failed, Unknown
from quorate.project.doctor.check import Check
from quorate.pulumi_project import Project, Stack

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable


@dataclass(frozen=True)
class InProcessCommands:
    """`Commands` that print each command line, and run in this process, so that they cannot outlive it."""

    as_json: bool

    def doctor(self, project: Project, stack: Stack) -> Iterable[Check]:
        from quorate.project.doctor.diagnose import stack_checks

        say("$ quorate doctor")
        return stack_checks(project, stack)

    def build_image(self, role: str, stack: Stack, prefix: str) -> None:
        selection = ("--stack", stack.name) if stack.has_settings else ("--cluster", stack.cluster)
        _run("image", "build", role, *selection, "--prefix", prefix)

    def wait_for_nodes(self, table: RequestTable, timeout: float) -> None:
        from quorate.cli.lifecycle import readiness

        readiness.wait_for_nodes(table, timeout)

    def deploy(self, allowed: Sequence[str], timeout: float) -> dict[str, Any]:
        from quorate.cli.app import deploy
        from quorate.cli.app.release_report import release_command

        options = [f"--allow={code}" for code in allowed]
        say(" ".join(["$ quorate deploy", *options]))
        arguments = deploy.parser().parse_args(options)
        # A short wait for DNS must not make the release roll back.
        arguments.timeout = max(arguments.timeout, timeout)
        document: dict[str, Any] = {}
        with release_command(arguments, document, live=not self.as_json) as release:
            release.deploy(rerun=(), roll_back=True, with_registry_auth=False)
        return document

    def lab(self, *arguments: str, quiet: bool = False) -> None:
        with redirect_stdout(StringIO() if quiet else sys.stdout):
            _run("lab", *arguments)


def _run(*argv: str) -> None:
    command = shlex.join(["quorate", *argv])
    say(f"$ {command}")
    if code := import_module("quorate.cli.main").run(argv):
        error = Unknown if code == EXIT_UNKNOWN else Failed
        raise error(f"`{command}` failed. Correct the error above, and run this command again to continue")
