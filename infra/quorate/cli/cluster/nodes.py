"""`quorate cluster nodes`: list the nodes, without logging in to one."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser, complain, nearest
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS, EXIT_UNKNOWN, UsageError
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.cluster.status.node_overview import NodeRow
    from quorate.contract.node_list import NodeLoad

DESCRIPTION = """\
List the nodes with their states, reservations, data and versions. It combines
the leader's latest list with the current state in AWS, so it needs no access
to a node and also works without a leader."""
EXAMPLES = """\
quorate cluster nodes
quorate cluster nodes general use1-az1
quorate cluster nodes --json"""
NOTES = """\
CPU and MEMORY are reserved/total. `?` is unknown. If the leader has not
reported or AWS does not respond, the rest is shown and the exit code is 3."""
_COLUMNS = (
    *("HOSTNAME", "INSTANCE", "ZONE", "ROLE/POOL", "STATE", "TASKS"),
    *("CPU", "MEMORY", "DISK", "DATA", "ENGINE", "AGENT"),
)
_GIB = 2**30


def parser() -> Parser:
    parser = common.new_parser("nodes", nodes, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument(
        "selectors",
        nargs="*",
        metavar="SELECTOR",
        help="List only the nodes with one of these names, pools, roles or zone IDs",
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return nodes(parser().parse_args(argv))


def nodes(arguments: argparse.Namespace) -> int:
    from quorate.cluster.status.node_overview import node_overview

    table = common.open_table(arguments)
    found = node_overview(table)
    found.nodes = _select(found.nodes, arguments.selectors, complete=not found.unknown)
    if arguments.json:
        print_json({"cluster": table.cluster, **asdict(found)})
    else:
        lines = output.table([_COLUMNS, *map(_cells, found.nodes)], right=(5, 6, 7, 8))
        print(*lines, sep="\n", flush=True)
    for problem in (*found.unknown, *found.notes):
        complain(common.PROGRAM, problem)
    return EXIT_UNKNOWN if found.unknown else EXIT_SUCCESS


def _select(rows: list[NodeRow], selectors: Sequence[str], *, complete: bool) -> list[NodeRow]:
    if not selectors:
        return rows
    known = {selector for row in rows for selector in row.selectors}
    for selector in selectors:
        if complete and selector not in known:
            raise UsageError(
                f"no node has the name, pool, role or zone ID {selector!r:.80}{nearest(selector, known)}. "
                f"Run {suggest('cluster nodes')} to list them all"
            )
    return [row for row in rows if not row.selectors.isdisjoint(selectors)]


def _cells(row: NodeRow) -> list[str]:
    cells = (
        row.hostname,
        row.instance,
        row.zone,
        "leader" if row.leader else row.role if row.role == "manager" else row.pool or row.role,
        row.state,
        *(_load(row.load) if row.load else ("", "", "")),
        "" if row.disk_percent is None else f"{row.disk_percent}%",
        _data(row),
        row.engine,
        "old" if row.agent == "" else row.agent or "",
    )
    return [cell or "?" for cell in cells]


def _load(load: NodeLoad) -> tuple[str, str, str]:
    return (
        str(load.tasks),
        f"{round(load.reserved_cpus / 1e9, 2):g}/{round(load.cpus / 1e9, 2):g}",
        f"{load.reserved_memory / _GIB:.1f}/{load.memory / _GIB:.1f} GiB",
    )


def _data(row: NodeRow) -> str:
    if not row.data:
        return "" if row.data is None else "-"
    first, *others = row.data
    name = first.name if len(first.name) <= 30 else f"{first.name[:27]}..."
    return f"{name} +{len(others)}" if others else name
