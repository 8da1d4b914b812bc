"""The options that select a cluster, and helpers for every `quorate cluster` subcommand."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from typing import TYPE_CHECKING

from quorate.cli import command
from quorate.cli.command import (
    Parser,
)
from quorate.cli.options import duration
from quorate.cli.peers import needs_supported_agents
from quorate.suggestions import select_target, suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable

PROGRAM = "quorate cluster"


def new_parser(
    name: str,
    handler: Callable[[argparse.Namespace], int],
    description: str,
    examples: str,
    notes: str = "",
    *,
    with_json: bool = True,
) -> Parser:
    """Return a subcommand's parser with the common options."""
    parser = command.new_parser(f"{PROGRAM} {name}", description, examples, notes)
    parser.set_defaults(handler=handler)
    parser.on_parsed = _select_target
    group = parser.add_argument_group("cluster selection")
    group.add_argument("--cluster", metavar="NAME", help="Cluster name (default: from the current project)")
    group.add_argument(
        "--stack", dest="pulumi_stack", metavar="NAME", help="Pulumi stack (default: the selected stack)"
    )
    group.add_argument("--region", help="AWS region (default: from the stack or the AWS configuration)")
    if with_json:
        parser.add_argument("--json", action="store_true", help="Print the result as JSON")
    return parser


def add_timeout(parser: Parser, description: str) -> None:
    parser.add_argument(
        "--timeout", type=duration(), default=900.0, metavar="DURATION", help=f"{description} (default: 15m)"
    )


def add_check(parser: Parser) -> None:
    parser.add_argument("--check", action="store_true", help="Show what would change without changing it")
    declare_writes(parser, lambda arguments: not arguments.check)


def declare_writes(parser: Parser, writes: Callable[[argparse.Namespace], bool]) -> None:
    """Declare the arguments with which a command changes the cluster, so that it prints the account."""
    parser.set_defaults(writes=writes, program=parser.prog)


def target(arguments: argparse.Namespace) -> tuple[str, str | None]:
    """Return the selected cluster and region. A command that changes the cluster prints its account once."""
    from quorate.cli.account import announce_account
    from quorate.client.find_cluster import find_target

    cluster, region = find_target(arguments.cluster, arguments.region, vars(arguments).get("pulumi_stack"))
    writes = vars(arguments).pop("writes", None)
    if writes and writes(arguments):
        announce_account(f"cluster {cluster}", region)
    return cluster, region


def open_table(arguments: argparse.Namespace) -> RequestTable:
    """Return the request table of the selected cluster. Raises Refused for a change of an older cluster."""
    from quorate.client.peers import refuse_older_cluster
    from quorate.client.request_table import RequestTable

    writes = vars(arguments).get("writes")
    is_change = writes and (arguments.check or writes(arguments))
    table = RequestTable(*target(arguments))
    if is_change and needs_supported_agents(arguments.program, arguments):
        refuse_older_cluster(table)
    return table


def _select_target(arguments: argparse.Namespace) -> None:
    select_target(cluster=arguments.cluster, region=arguments.region, pulumi_stack=arguments.pulumi_stack)


def request_continues() -> str:
    return (
        f"The request continues. Watch it with {suggest('cluster follow')}, or stop it with "
        f"{suggest('cluster cancel')}"
    )
