"""The lock and the output of `stop` and `start` in version 0.6.0."""

# ruff: noqa: T201

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

from quorate.cli.app._command import open_command
from quorate.cli.app.suggestions import finding_documents, for_application
from quorate.cli.command import printable
from quorate.errors import QuorateError
from quorate.operations.app.application import Application
from quorate.operations.app.daily.pause import Pause
from quorate.operations.app.routes import RouteCheck
from quorate.operations.deploy.findings import Finding
from quorate.swarm.state.services import SwarmService


@dataclass
class PauseCommand:
    """One `stop` or `start` command, with its result so far."""

    application: Application
    pause: Pause
    as_json: bool
    services: Sequence[str] = ()
    findings: Sequence[Finding] = ()
    urls: Sequence[RouteCheck] = ()

    def announce(self, services: Sequence[SwarmService], participle: str) -> None:
        self.services = [self.application.short_name(service.name) for service in services]
        if services:
            self.print(f"{', '.join(self.services)} will be {participle}")

    def print(self, line: str) -> None:
        stream = sys.stderr if self.as_json else sys.stdout
        print(printable(for_application(self.application, line)), file=stream, flush=True)

    def finish(self, error: QuorateError | None) -> None:
        if self.as_json:
            head = {"schema": 1, "stack": self.application.stack, "error": error and str(error)}
            print(json.dumps(head | self._result()))

    def _result(self) -> dict[str, object]:
        return {
            "written": self.pause.written,
            "findings": finding_documents(self.application, self.findings),
            "services": self.services,
            "urls": [url.to_json() for url in self.urls],
        }


@contextmanager
def pause_command(arguments: argparse.Namespace, interrupted: str) -> Iterator[PauseCommand]:
    with open_command(arguments, interrupted) as session:
        command = PauseCommand(session.application, Pause.of(session), arguments.json)
        session.result = command._result
        with session.deployed():
            yield command
