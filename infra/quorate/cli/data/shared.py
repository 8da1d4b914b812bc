"""The options, the session and the output that the subcommands of `quorate data` share."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.cli.app import common
from quorate.cli.cluster import access
from quorate.cli.cluster import common as cluster_common
from quorate.cli.command import Parser, printable

if TYPE_CHECKING:
    from quorate.data.session import DataSession
    from quorate.data.stores import LeftOut


def new_parser(name: str, description: str, examples: str, *, asks: bool = True) -> Parser:
    parser = common.new_parser(f"data {name}", description, examples, access.REQUIREMENTS)
    cluster_common.add_check(parser)
    if asks:
        parser.add_argument("--yes", action="store_true", help="Do not ask for confirmation")
    cluster_common.add_timeout(parser, "Limit of each wait. A transfer has none")
    return parser


def add_selection(parser: Parser) -> None:
    parser.add_argument("--database", metavar="SERVICE", help="Only this database, such as db")
    parser.add_argument("--volume", metavar="NAME", help="Only this volume, such as uploads")


def may_be_instance(copy: str) -> bool:
    """The name of an RDS instance starts with a letter, and that of any other copy with a year."""
    return copy[:1].isalpha()


@contextmanager
def open_session(arguments: argparse.Namespace, document: dict[str, object]) -> Iterator[DataSession]:
    """With --json, print `document` after the block, whether it has succeeded or failed."""
    from quorate.cli.app.command import open_command
    from quorate.cli.data.session import DisplayedSession

    with open_command(arguments) as command:
        command.result = lambda: document
        session = DisplayedSession(
            command.application,
            command.table,
            command.leader,
            command.say,
            command.timeout,
            progress=command.progress,
        )
        session.read()
        yield session


def report(arguments: argparse.Namespace, line: str) -> None:
    print(printable(line), file=sys.stderr if arguments.json else sys.stdout, flush=True)


def report_left_out(left_out: Iterable[LeftOut], document: dict[str, Any]) -> None:
    """Print the entries that the document lacks, and add them to it."""
    reported = document["left_out"]
    for entry in left_out:
        if all((known["name"], known["reason"]) != (entry.name, entry.reason) for known in reported):
            reported.append(asdict(entry))
            print(printable(f"warning: {entry.message}"), file=sys.stderr)
