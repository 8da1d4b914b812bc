"""`quorate cluster volume cancel`: cancel the running operation."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster.volume.operation import (
    new_parser,
    open_client,
)
from quorate.cli.command import Parser, printable
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = """\
Cancel the running volume operation, and restart the services that it has
stopped. An operation that has already switched to the new volume completes."""
EXAMPLES = """\
quorate cluster volume cancel --check
quorate cluster volume cancel"""


def parser() -> Parser:
    return new_parser("cancel", cancel, DESCRIPTION, EXAMPLES, confirms=False)


def run(argv: Sequence[str]) -> int:
    return cancel(parser().parse_args(argv))


def cancel(arguments: argparse.Namespace) -> int:
    from quorate.client.node_names import NodeNames

    client = open_client(arguments)
    names = NodeNames(client.table)
    client.report = names.wrap(client.report)
    client.require_enabled()
    request = client.open_request()
    state = None
    notes: tuple[str, ...] = ()
    if request and not arguments.check:
        client.amend(request, cancel=True)
        operation = client.wait(request)
        state = operation.state
        notes = operation.notes
        client.acknowledge(request)
    if arguments.json:
        result = {"check": arguments.check, "operation": request and request.subject, "state": state}
        print_json({"cluster": client.table.cluster, **result, "notes": notes})
    elif request is None:
        print("no volume operation is running")
    else:
        headline = f"{request.subject}: {state}" if state else f"would cancel {request.subject}"
        print(
            *(printable(names(line)) for line in (headline, *(f"note: {note}" for note in notes))), sep="\n"
        )
    return EXIT_SUCCESS
