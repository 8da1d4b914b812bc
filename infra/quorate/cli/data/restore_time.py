"""The options and entry points of `quorate data restore --time`, and of the RDS instances that it keeps."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable
from contextlib import redirect_stdout, suppress
from typing import Any

from quorate.cli.cluster.deploy import add_allow
from quorate.cli.command import Parser, on_interrupt
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS, QuorateError, UsageError


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "--from",
        dest="source",
        metavar="DATABASE",
        help="RDS instance to restore with --time (default: the one that served then)",
    )
    parser.add_argument("--database", metavar="SERVICE", help="Service on RDS, if there are several")
    add_allow(parser)


def run(arguments: argparse.Namespace) -> int:
    from quorate.cli.data.instance_restore import restore_to_time

    arguments.time = _in_utc(arguments.time)
    _report(arguments, restore_to_time)
    return EXIT_SUCCESS


def restore_instance(arguments: argparse.Namespace) -> int | None:
    """Return None if `arguments.copy` is none of the stack's instances."""
    from quorate.cli.data.instance_restore import return_to_instance

    return _report(arguments, return_to_instance)


def delete_instance(arguments: argparse.Namespace) -> int | None:
    """Return None if `arguments.copy` is none of the stack's instances."""
    return _report(arguments, _delete)


def _delete(arguments: argparse.Namespace) -> dict[str, Any] | None:
    from quorate.cli.app.command import open_command
    from quorate.cli.lifecycle.commands import InProcessCommands
    from quorate.cli.lifecycle.console import TerminalConsole
    from quorate.project.lifecycle.instance_deletion import delete_kept

    console, commands = TerminalConsole(arguments), InProcessCommands(arguments.json)
    with open_command(arguments) as command:
        return delete_kept(command, arguments.copy, console, commands, check=arguments.check)


def _report(
    arguments: argparse.Namespace, work: Callable[[argparse.Namespace], dict[str, Any] | None]
) -> int | None:
    head = {"check": arguments.check, "error": None}
    try:
        with (
            on_interrupt("Completed steps are kept. Run the same command again to continue"),
            redirect_stdout(sys.stderr if arguments.json else sys.stdout),
        ):
            result = work(arguments)
    except QuorateError as error:
        if arguments.json:
            print_json(head | {"error": str(error)})
        raise
    if result is None:
        return None
    if arguments.json:
        print_json(head | result)
    elif arguments.check:
        print("Nothing was changed.")
    return EXIT_SUCCESS


def _in_utc(text: str) -> str:
    from quorate.settings.schema.database_times import in_utc, is_exact

    with suppress(ValueError):
        if is_exact(text):
            return in_utc(text)
    raise UsageError(
        f"invalid --time {text!r:.80}: expected a date, a time and its zone, such as 2027-01-05T09:30:00Z or "
        "'2027-01-05 10:30+01:00'"
    )
