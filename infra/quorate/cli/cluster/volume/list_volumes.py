"""`quorate cluster volume list`: show where the data is, and when it was last copied."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.volume.operation import (
    PROGRAM,
    open_client,
)
from quorate.cli.command import Parser, complain, printable
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS, EXIT_UNKNOWN
from quorate.suggestions import suggest
from quorate.timestamps import format_timestamp

if TYPE_CHECKING:
    from quorate.cluster.volumes.listing import ListedVolume

COLUMNS = ("NAME", "STORAGE", "STATE", "SIZE", "ZONE", "NODE", "SERVICES", "LAST SNAPSHOT")
DESCRIPTION = """\
Show every durable volume, local volume and bind mount, with its node and its
latest snapshot. Local data can take a minute to appear. If a source cannot be
read, the rest is shown and the exit code is 3."""
EXAMPLES = """\
quorate cluster volume list
quorate cluster volume list --json"""


def parser() -> Parser:
    return common.new_parser("volume list", list_volumes, DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    return list_volumes(parser().parse_args(argv))


def list_volumes(arguments: argparse.Namespace) -> int:
    from quorate.client.node_names import NodeNames
    from quorate.cluster.volumes import listing

    client = open_client(arguments)
    found = listing.list_volumes(client)
    names = NodeNames(client.table, ask_ec2=False)
    if arguments.json:
        print_json({"cluster": client.table.cluster, **asdict(found)})
    elif found.volumes:
        rows = [[names(cell) for cell in _row(volume)] for volume in found.volumes]
        print(*output.table([COLUMNS, *rows]), *map(names, _advice(found.volumes)), sep="\n")
    elif not found.unknown:
        print(f"{client.table.cluster} has no durable volumes and no local data")
    for problem in found.unknown:
        complain(PROGRAM, names(problem))
    return EXIT_UNKNOWN if found.unknown else EXIT_SUCCESS


def _row(volume: ListedVolume) -> list[str]:
    size = "" if volume.size_gib is None else f"{volume.size_gib} GiB"
    used = "" if volume.used_percent is None else f" ({volume.used_percent}% used)"
    last = format_timestamp(volume.last_snapshot) if volume.last_snapshot else "never"
    cells = (
        volume.name,
        volume.storage,
        volume.state,
        size + used,
        volume.zone,
        volume.node or volume.instance,
        ",".join(volume.services),
        "unknown" if volume.last_snapshot is None else last + (" (overdue)" if volume.overdue else ""),
    )
    return [cell or "-" for cell in cells]


def _advice(volumes: Sequence[ListedVolume]) -> list[str]:
    lines = [printable(f"A task is waiting for {v.name}: {v.waiting}") for v in volumes if v.waiting]
    if any((volume.storage, volume.state) == ("local", "only copy") for volume in volumes):
        lines.append(
            f"Local data is lost with its instance. {suggest('cluster volume import NAME')} makes a volume "
            "durable."
        )
    if any(volume.storage == "retired" for volume in volumes):
        lines.append(
            f"Retired volumes are billed until you run {suggest('cluster volume delete NAME --retired')}."
        )
        lines.append(
            f"To use the data of one, run {suggest('cluster volume snapshot NAME --retired')}, and restore "
            "that."
        )
    return ["", *lines] if lines else []
