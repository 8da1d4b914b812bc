"""Open the session of an application's command, and print its progress, its errors and its JSON."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass

from quorate.app.application import Application
from quorate.app.operate.services import select_services
from quorate.app.session import AppSession
from quorate.cli.app import common
from quorate.cli.app.command_progress import CommandProgress
from quorate.cli.command import on_interrupt, printable
from quorate.cli.json_output import print_json
from quorate.client.request_table import RequestTable
from quorate.errors import QuorateError


@dataclass(eq=False)
class Command(AppSession):
    """A session with its command's arguments and output."""

    arguments: argparse.Namespace
    progress: CommandProgress
    result: Callable[[], Mapping[str, object]] | None = None
    """Returns the fields that --json prints when the command has succeeded or failed."""

    @property
    def delete_volumes(self) -> list[str]:
        names = map(self.application.short_name, self.arguments.delete_volumes or ())
        return [self.application.service(name) for name in names]

    @contextmanager
    def deployed(self) -> Iterator[None]:
        """Hold the lock unless --check is given. Raises Failed unless the application is deployed."""
        with nullcontext() if self.arguments.check else self.locked():
            select_services(self.application, self.leader.ask(lambda engine: engine.services()))
            yield

    def print(self, line: str) -> None:
        stream = sys.stderr if self.arguments.json else sys.stdout
        print(printable(line), file=stream, flush=True)

    def print_result(self, error: QuorateError | None) -> None:
        if self.result and self.arguments.json:
            head = {"stack": self.stack, "check": self.arguments.check}
            print_json({**head, "error": error and str(error), **self.result()})


@contextmanager
def open_command(
    arguments: argparse.Namespace,
    interrupted: str = "",
    opened: tuple[Application, RequestTable] | None = None,
) -> Iterator[Command]:
    """The first call to the leader connects. `interrupted` is the message after Ctrl-C."""
    application, table = opened or common.open_application(arguments)
    progress = CommandProgress(application, as_json=vars(arguments).get("json", False))
    timeout = vars(arguments).get("timeout", 0)
    with common.open_leader(table) as leader:
        command = Command(application, table, leader, progress.say, timeout, arguments, progress)
        try:
            with on_interrupt(interrupted):
                yield command
        except QuorateError as error:
            command.print_result(error)
            raise
    command.print_result(None)
