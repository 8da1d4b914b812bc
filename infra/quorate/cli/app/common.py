"""The options that select an application's environment, and helpers for its commands."""

from __future__ import annotations

import argparse
import shlex
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import TYPE_CHECKING

from quorate.cli import command, output
from quorate.cli.cluster import common as cluster_common
from quorate.cli.command import Parser

if TYPE_CHECKING:
    from quorate.operations.app.application import Application
    from quorate.operations.cluster.request_table import RequestTable
    from quorate.operations.deploy.leader_calls import LeaderCalls


def new_parser(
    name: str, description: str, examples: str, notes: str = "", *, with_json: bool = True
) -> Parser:
    """Return a command's parser with the common options."""
    parser = command.new_parser(f"quorate {name}", description, examples, notes)
    parser.add_argument("--env", metavar="NAME", help="Environment, such as staging (default: the main one)")
    if with_json:
        parser.add_argument("--json", action="store_true", help="Print the result as JSON")
    return parser


def open_application(arguments: argparse.Namespace) -> tuple[Application, RequestTable]:
    """Return the application and its cluster, and select that cluster in `arguments`."""
    from quorate.operations.app.application import find_application

    application = find_application(arguments.env)
    arguments.cluster, arguments.region = application.cluster or None, application.region or None
    return application, cluster_common.open_table(arguments)


@contextmanager
def open_leader(table: RequestTable) -> Iterator[LeaderCalls]:
    """Yield a connection to the leader's engine, which is opened by its first call."""
    from quorate.operations.cluster.access.leader_engine import leader_engine
    from quorate.operations.deploy.leader_calls import LeaderCalls

    leader = LeaderCalls(lambda: leader_engine(table), lambda text: output.print_event(table.cluster, text))
    with closing(leader):
        yield leader


def suggest(arguments: argparse.Namespace, *argv: str) -> str:
    """Return a command for the user to copy. It is quoted for a shell and selects the same environment."""
    return shlex.join(["quorate", *argv, *(["--env", arguments.env] if arguments.env else [])])
