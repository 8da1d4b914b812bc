"""`quorate cluster context`: create a Docker context for the cluster."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import (
    Parser,
)
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable

DESCRIPTION = """\
Create a Docker context, and the SSH configuration for it, that connects to the
cluster's current leader."""
EXAMPLES = """\
quorate cluster context --name prod
docker --context prod service ls"""


def parser() -> Parser:
    parser = common.new_parser(
        "context", access.connected(context), DESCRIPTION, EXAMPLES, access.REQUIREMENTS
    )
    parser.add_argument("--name", help="Context name (default: the cluster name)")
    common.add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return access.connected(context)(parser().parse_args(argv))


def context(table: RequestTable, arguments: argparse.Namespace) -> int:
    from quorate.client.access.find_nodes import running_nodes
    from quorate.client.access.leader_engine import require_docker
    from quorate.client.access.ssh import require_ssh
    from quorate.client.access.ssh_proxy import context_changes
    from quorate.client.docker_cli import CONTEXT_WARNING, needs_api_override

    require_docker()
    require_ssh()
    name = table.cluster if arguments.name is None else arguments.name
    changes = context_changes(name, table.cluster, table.session.region_name)
    running_nodes(table)  # Fail now if the cluster does not exist: Docker's error would be less clear.
    for change in changes:
        if not arguments.check:
            change.apply()
        if not arguments.json:
            print(f"{'would write' if arguments.check else 'wrote'} {change.what}")
    if arguments.json:
        made = [change.what for change in changes]
        print_json({"context": name, "check": arguments.check, "changes": made})
    elif not (changes and arguments.check):
        print(f"context {name} is ready; next: docker --context {name} node ls")
    if needs_api_override():
        print(CONTEXT_WARNING, file=sys.stderr)
    return EXIT_SUCCESS
