"""`quorate cluster follow`: show the progress of the active request."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
    complain,
    on_interrupt,
    printable,
)
from quorate.cli.json_output import print_json
from quorate.cli.keep_alive import never_silent
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.contract.requests import Request

DESCRIPTION = "Show the progress of the active request until it finishes."
EXAMPLES = "quorate cluster follow"


def parser() -> Parser:
    return common.new_parser("follow", follow, DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    return follow(parser().parse_args(argv))


def follow(arguments: argparse.Namespace) -> int:
    from quorate.client.follow_request import open_request

    table = common.open_table(arguments)
    return watch_request(table, open_request(table), as_json=arguments.json)


def watch_request(table: RequestTable, request: Request, *, as_json: bool) -> int:
    """Print a request's events and its outcome, and return the exit code."""
    from quorate.client import follow_request as requests
    from quorate.client.node_names import NodeNames

    names = NodeNames(table)
    names.look_up(request.subject)  # The request may terminate its nodes.
    with (
        on_interrupt(common.request_continues()),
        names.in_errors(),
        never_silent(request.command, lambda line: print(line, file=sys.stderr, flush=True)) as show,
    ):
        response = requests.follow(
            table,
            request,
            lambda event: show(output.event_line(names(event.about), names(event.text), event.at)),
        )
    if as_json:
        document = json.loads(response.to_json())
        print_json({**document, "kind": request.kind, "named": request.nodes or request.services})
    if not requests.succeeded(response):
        complain(common.PROGRAM, names(requests.describe_outcome(request, response)))
        return EXIT_FAILURE
    if not as_json:
        print(printable(names(requests.describe_outcome(request, response))))
    return EXIT_SUCCESS
