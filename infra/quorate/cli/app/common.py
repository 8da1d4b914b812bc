"""The options that select an application's environment, and helpers for its commands."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import TYPE_CHECKING

from quorate.cli import command, output
from quorate.cli.cluster import common as cluster_common
from quorate.cli.command import Parser
from quorate.suggestions import select_target

if TYPE_CHECKING:
    from quorate.app.application import Application
    from quorate.client.access.leader_calls import LeaderCalls
    from quorate.client.request_table import RequestTable

_FOR_STACKS = {
    "data": "`quorate cluster volume`",
    "deploy": "`quorate cluster deploy STACK FILE`",
    "exec": "`quorate cluster exec SERVICE`",
    "history": "`quorate cluster deploy STACK --revisions`",
    "logs": "`quorate cluster logs SERVICE`",
    "ps": "`quorate cluster services`",
    "remove": "`quorate cluster docker -- stack rm STACK`",
    "restart": "`quorate cluster restart SERVICE`",
    "rollback": "`quorate cluster deploy STACK --revision N`",
    "run": "`quorate cluster run SERVICE`",
    "scale": "`quorate cluster replicas SERVICE=N`, and for a worker pool `quorate cluster scale POOL=N`",
    "start": "`quorate cluster replicas SERVICE=N`",
    "stop": "`quorate cluster replicas SERVICE=0`",
    "variables": "`quorate cluster deploy STACK FILE --env-file FILE`",
}
"""What to use instead of each command, for a stack that is not an application."""


def new_parser(
    name: str, description: str, examples: str, notes: str = "", *, with_json: bool = True
) -> Parser:
    """Return a command's parser with the common options."""
    parser = command.new_parser(f"quorate {name}", description, examples, notes)
    parser.set_defaults(for_stacks=_FOR_STACKS.get(name.split(maxsplit=1)[0]))
    parser.on_parsed = lambda arguments: select_target(env=arguments.env)
    parser.add_argument("--env", metavar="NAME", help="Environment, such as staging (default: the main one)")
    if with_json:
        parser.add_argument("--json", action="store_true", help="Print the result as JSON")
    return parser


def add_release_options(parser: Parser) -> None:
    """Add the options that `deploy` and `rollback` share."""
    from quorate.cli.cluster.deploy import add_allow, add_delete_volumes

    cluster_common.add_check(parser)
    add_allow(parser)
    add_delete_volumes(parser)
    cluster_common.add_timeout(parser, "Time to wait for the services to converge")
    parser.add_argument(
        "--verbose", action="store_true", help="Show every change, step and note on a terminal"
    )


def open_application(arguments: argparse.Namespace) -> tuple[Application, RequestTable]:
    """Return the application and its cluster, and select that cluster in `arguments`."""
    from quorate.app.application import NoApplication, find_application

    opened: tuple[Application, RequestTable] | None = vars(arguments).get("opened")
    if opened:
        return opened
    try:
        application = find_application(arguments.env)
    except NoApplication as error:
        if counterpart := vars(arguments).get("for_stacks"):
            error.args = (f"{error}. For a Swarm stack, use {counterpart}",)
        raise
    arguments.cluster, arguments.region = application.cluster or None, application.region or None
    select_application(application, arguments)
    return application, cluster_common.open_table(arguments)


def select_application(application: Application, arguments: argparse.Namespace) -> None:
    """Make suggestions select the application's environment, and the cluster in `arguments`."""
    select_target(
        cluster=arguments.cluster,
        region=arguments.region,
        env=application.env,
        application_stack=application.stack,
    )


@contextmanager
def logging_in(arguments: argparse.Namespace) -> Iterator[None]:
    """Start the login that `open_application` and `open_leader` use in the block. Put slow imports there."""
    application, table = open_application(arguments)
    from quorate.client.access.early_login import early_login

    arguments.opened = application, table
    with early_login(table):
        yield


@contextmanager
def open_leader(table: RequestTable) -> Iterator[LeaderCalls]:
    """Yield a connection to the leader's engine, which is opened by its first call."""
    from quorate.client.access.early_login import take_login
    from quorate.client.access.leader_calls import LeaderCalls

    leader = LeaderCalls(lambda: take_login(table), lambda text: output.print_event(table.cluster, text))
    with closing(leader):
        yield leader
