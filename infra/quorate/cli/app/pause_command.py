"""The lock and the output that `stop` and `start` share."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass

from quorate.cli import output
from quorate.cli.app import common
from quorate.cli.app.suggestions import application_errors, for_application
from quorate.cli.command import on_interrupt, printable
from quorate.errors import QuorateError
from quorate.operations.app.application import Application
from quorate.operations.app.daily.pause import Pause
from quorate.operations.app.daily.services import select_services
from quorate.operations.app.deployed.record import StackData
from quorate.operations.app.routes import RouteCheck
from quorate.operations.deploy.findings import Finding, RefusalPolicy
from quorate.swarm.docker.stack_client import StackEngine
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
        if not self.as_json:
            return
        document = {
            "schema": 1,
            "stack": self.application.stack,
            "error": error and str(error),
            "written": self.pause.written,
            "findings": [finding.to_json() for finding in self.findings],
            "services": self.services,
            "urls": [url.to_json() for url in self.urls],
        }
        print(json.dumps(document))


@contextmanager
def pause_command(arguments: argparse.Namespace, interrupted: str) -> Iterator[PauseCommand]:
    """Yield the command for a deployed application, under its lock unless --check is given."""
    application, table = common.open_application(arguments)

    def report(subject: str, message: str) -> None:
        output.print_event(application.short_name(subject), for_application(application, message))

    with common.open_leader(table) as leader:
        data = StackData(table, leader.ask, application.stack, RefusalPolicy(), report)
        pause = Pause(table, leader, application.stack, data, report, arguments.timeout)
        command = PauseCommand(application, pause, arguments.json)
        lock = nullcontext() if arguments.check else pause.locked()
        try:
            with application_errors(application), on_interrupt(interrupted), lock:
                select_services(application, leader.ask(StackEngine.services))
                yield command
        except QuorateError as error:
            command.finish(error)
            raise
    command.finish(None)
