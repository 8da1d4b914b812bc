"""`quorate cluster cancel`: cancel the active request."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import asdict

from quorate.cli.cluster import common
from quorate.cli.cluster.follow import watch_request
from quorate.cli.command import (
    Parser,
    printable,
)
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = """\
Cancel the active request. No more tasks are moved, and nodes that the request
paused become schedulable again."""
EXAMPLES = """\
quorate cluster cancel --check
quorate cluster cancel"""


def parser() -> Parser:
    parser = common.new_parser("cancel", cancel, DESCRIPTION, EXAMPLES)
    common.add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return cancel(parser().parse_args(argv))


def cancel(arguments: argparse.Namespace) -> int:
    from quorate.client.follow_request import open_request
    from quorate.client.node_names import NodeNames

    table = common.open_table(arguments)
    request = open_request(table)
    if not arguments.check:
        table.cancel(request)
        watch_request(table, request, as_json=arguments.json)
    elif arguments.json:
        print_json({"check": True, "request": asdict(request)})
    else:
        subject = NodeNames(table)(request.subject)
        print(printable(f"would cancel {subject}, requested by {request.by} at {request.at}"))
    return EXIT_SUCCESS
