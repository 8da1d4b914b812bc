"""`quorate cluster volume snapshots`: list snapshots."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.volume.operation import (
    add_name,
    open_client,
)
from quorate.cli.command import Parser
from quorate.cli.json_output import print_json
from quorate.contract.durable_volumes import TAG_REQUEST
from quorate.contract.volume_requests import OF_RETIRED
from quorate.errors import EXIT_SUCCESS
from quorate.timestamps import format_timestamp

COLUMNS = ("ID", "NAME", "TAKEN", "STATE", "GIB", "VOLUME", "TAKEN BY")
DESCRIPTION = """\
List the snapshots of one or all durable volumes, oldest first."""
EXAMPLES = """\
quorate cluster volume snapshots
quorate cluster volume snapshots shop_db --json"""


def parser() -> Parser:
    parser = common.new_parser("volume snapshots", snapshots, DESCRIPTION, EXAMPLES)
    add_name(parser, nargs="?")
    return parser


def run(argv: Sequence[str]) -> int:
    return snapshots(parser().parse_args(argv))


def snapshots(arguments: argparse.Namespace) -> int:
    client = open_client(arguments)
    client.require_enabled()
    cluster = client.table.cluster
    found = [
        {
            "id": snapshot.id,
            "name": snapshot.name,
            "taken": format_timestamp(snapshot.started),
            "state": snapshot.state,
            "size_gib": snapshot.size,
            "volume_id": snapshot.volume_id,
            "taken_by": snapshot.tags.get(TAG_REQUEST, "schedule").partition("/")[0],
            "of_retired": OF_RETIRED in snapshot.tags.get(TAG_REQUEST, ""),
        }
        for snapshot in sorted(client.ebs.snapshots(cluster), key=lambda s: (s.name, s.started))
        if arguments.name in {None, snapshot.name}
    ]
    if arguments.json:
        print_json({"cluster": cluster, "snapshots": found})
    elif found:
        print(*output.table([COLUMNS, *map(_row, found)]), sep="\n")
    else:
        print(f"no snapshots of {arguments.name or 'any volume'} in {cluster}")
    return EXIT_SUCCESS


def _row(snapshot: Mapping[str, object]) -> list[str]:
    *cells, taken_by, of_retired = snapshot.values()
    return [*map(str, cells), f"{taken_by}{' (retired volume)' if of_retired else ''}"]
