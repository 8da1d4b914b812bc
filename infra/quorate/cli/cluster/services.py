"""`quorate cluster services`: list the services, their states and the causes."""

from __future__ import annotations

import argparse
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import asdict, replace
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.render.phrases import rough_duration, some
from quorate.cli.cluster.render.stranded_volumes import restore_advice
from quorate.cli.command import Parser, printable
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS, Unknown
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.cluster.status.service_overview import ServicePort, ServiceRow

DESCRIPTION = """\
List the services with their states, replicas, images and ports, and the last
and next run of jobs. IMAGE is the one that is serving. Pending images and the
cause of each problem follow the table."""
EXAMPLES = """\
quorate cluster services
quorate cluster services shop
quorate cluster services shop_web --json"""
NOTES = """\
The exit code does not depend on the services' states. Requires the OpenSSH
client and the AWS session-manager-plugin."""
_COLUMNS = ("NAME", "STATE", "REPLICAS", "IMAGE", "PORTS", "LAST RUN", "NEXT RUN")
_CALL_SECONDS = 60.0
_PIN_CODES = frozenset({"pin-conflict", "pin-instance-gone", "pin-node-unavailable"})


def parser() -> Parser:
    parser = common.new_parser("services", services, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("selectors", nargs="*", metavar="NAME", help="List only these services or stacks")
    return parser


def run(argv: Sequence[str]) -> int:
    return services(parser().parse_args(argv))


def services(arguments: argparse.Namespace) -> int:
    from quorate.client.access.leader_engine import leader_engine
    from quorate.cluster.status.service_overview import service_overview
    from quorate.swarm.docker.stack_client import StackEngine

    table = common.open_table(arguments)
    with leader_engine(table) as tunnel, closing(StackEngine(tunnel.docker_host, _CALL_SECONDS)) as engine:
        now = time.time()
        rows = service_overview(engine, arguments.selectors, now)
    if arguments.json:
        listed = [asdict(row) for row in _explained(table, rows)]
        print_json({"cluster": table.cluster, "services": listed})
    elif rows:
        print(*service_lines(table, rows, now), sep="\n")
    else:
        print(f"{table.cluster} has no services. Deploy some with {suggest('cluster deploy STACK FILE')}")
    return EXIT_SUCCESS


def service_lines(
    table: RequestTable,
    rows: Sequence[ServiceRow],
    now: float,
    display_name: Callable[[str], str] = str,
    *,
    columns: Mapping[str, Mapping[str, str]] | None = None,
) -> list[str]:
    """Return the table of services, followed by the notes about them.

    `columns` follow the replicas. Each has its cells by service name.
    """
    shown = [replace(row, name=display_name(row.name)) for row in _explained(table, rows)]
    cells = [list(_COLUMNS), *(_cells(row, now) for row in shown)]
    for position, (title, column) in enumerate((columns or {}).items(), _COLUMNS.index("IMAGE")):
        for line, cell in zip(cells, [title, *(column.get(row.name, "-") for row in rows)], strict=True):
            line.insert(position, cell)
    lines = output.table(cells)
    notes = [
        *(f"{row.name}: {note}" for row in shown for note in _notes(row)),
        *_zone_notes(table, rows, now),
    ]
    return [*lines, "", *map(printable, notes)] if notes else lines


def _explained(table: RequestTable, rows: Sequence[ServiceRow]) -> list[ServiceRow]:
    """Name the nodes in each cause. Only the steward knows why a pinned service has no suitable node."""
    from quorate.client.node_names import NodeNames
    from quorate.swarm.state.service_state import Phase

    unschedulable = {row.name for row in rows if row.state == Phase.UNSCHEDULABLE}
    pin_causes = {}
    with suppress(Unknown):
        report = table.report() if unschedulable else None
        for warning in report.warnings if report else ():
            if warning.code in _PIN_CODES and warning.subject in unschedulable:
                pin_causes[warning.subject] = warning.message
    names = NodeNames(table, ask_ec2=False)
    return [replace(row, cause=names(pin_causes.get(row.name, row.cause))) for row in rows]


def _cells(row: ServiceRow, now: float) -> list[str]:
    mode = row.mode.removeprefix("replicated").removeprefix("-")
    wait = (row.next_run or now) - now
    cells = (
        row.name,
        row.state,
        f"{row.ready}/{row.desired} {mode}".rstrip(),
        _short_image(row.image),
        ", ".join(map(_port, row.ports)),
        f"{rough_duration(max(0.0, now - row.last_run))} ago" if row.last_run else "",
        f"in {rough_duration(wait)}" if wait > 0 else ("due" if row.next_run else ""),
    )
    return [cell or "-" for cell in cells]


def _notes(row: ServiceRow) -> Iterator[str]:
    if row.pending_image:
        pending = _short_image(row.pending_image)
        if pending == _short_image(row.image):  # The tag has moved, or the registry differs.
            name, at, digest = row.pending_image.partition("@")
            pending = f"{name}{at}{digest:.19}"
        yield f"the pending image is {pending}"
    if row.cause:
        yield row.cause


def _short_image(image: str) -> str:
    """Omit the registry, and the digest of a tagged image."""
    name, _, digest = image.partition("@")
    host, _, path = name.partition("/")
    name = path if path and ("." in host or ":" in host or host == "localhost") else name
    return f"{name}@{digest[:19]}" if digest and ":" not in name else name


def _port(port: ServicePort) -> str:
    protocol = "" if port.protocol == "tcp" else f"/{port.protocol}"
    return f"{port.published or '*'}->{port.target}{protocol}{' (host)' if port.mode == 'host' else ''}"


def _zone_notes(table: RequestTable, rows: Sequence[ServiceRow], now: float) -> Iterator[str]:
    """Name the services whose replicas are all in one zone, and the volumes whose zone is down."""
    replicated = {row.name for row in rows if row.ready > 1}
    waiting = {row.name for row in rows if row.ready < row.desired}
    with suppress(Unknown):
        report = table.report() if replicated or waiting else None
        if report is None:
            return
        if names := [name for name in report.fragile.one_zone if name in replicated]:
            yield f"A zone outage would stop all tasks of {some(names)}."
        for volume in report.volumes:
            if volume.restore_zone and waiting.intersection(volume.services):
                yield restore_advice(volume, now, table.cluster, table.session.region_name)
