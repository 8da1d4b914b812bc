"""`quorate ps`: list the services of an application."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, cast

from quorate.cli.app import common
from quorate.cli.app.suggestions import application_errors, for_application
from quorate.cli.cluster import access
from quorate.cli.cluster.services import service_lines
from quorate.cli.command import Parser, complain
from quorate.errors import EXIT_SUCCESS
from quorate.plurals import counted

if TYPE_CHECKING:
    from quorate.operations.app.daily.usage import ServiceUsage
    from quorate.operations.cluster.access.engine_tunnel import EngineTunnel
    from quorate.operations.cluster.service_overview import ServiceRow

DESCRIPTION = """\
List the application's services with their states, replicas and images, and
the cause of each problem. CPU, in cores, and memory are the sums over a
service's replicas. Out-of-memory kills of the last day are listed below."""
EXAMPLES = """\
quorate ps
quorate ps web --env staging --json"""


def parser() -> Parser:
    parser = common.new_parser("ps", DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    parser.add_argument("services", nargs="*", metavar="SERVICE", help="List only these services")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    application, table = common.open_application(arguments)

    from quorate.operations.app.daily.overview import read_overview
    from quorate.operations.app.daily.usage import read_usage
    from quorate.operations.app.database.overview import with_database

    with application_errors(application), common.open_leader(table) as leader:
        overview = leader.ask(lambda engine: read_overview(engine, application, arguments.services))
        shell = cast("EngineTunnel", leader.connection).run
        usage, errors = read_usage(shell, overview.nodes, overview.tasks, time.time())
    for node, error in errors.items():
        complain("quorate ps", f"warning: cannot read the usage on {node}: {error}")
    rows = [with_database(row, overview.databases.get(row.name, ""), table) for row in overview.rows]
    if arguments.json:
        listed = [
            asdict(row) | asdict(usage[row.name]) | {"service": application.short_name(row.name)}
            for row in rows
        ]
        document = {"schema": 1, "cluster": table.cluster, "stack": application.stack}
        print(json.dumps({**document, "stopped": overview.is_stopped, "services": listed}))
    else:
        rows = [_with_kills(row, usage[row.name].oom_kills) for row in rows]
        for line in service_lines(table, rows, time.time(), application.short_name, columns=_columns(usage)):
            print(for_application(application, line))
        if overview.is_stopped:
            print(
                f"\n{application.stack} is stopped. To start it, run `{common.suggest(arguments, 'start')}`"
            )
    return EXIT_SUCCESS


def _columns(usage: Mapping[str, ServiceUsage]) -> dict[str, dict[str, str]]:
    return {
        "CPU": {name: f"{own.cpu_cores:.2f}" for name, own in usage.items() if own.cpu_cores is not None},
        "MEMORY": {
            name: f"{own.memory_bytes / 2**20:.0f} MiB"
            for name, own in usage.items()
            if own.memory_bytes is not None
        },
    }


def _with_kills(row: ServiceRow, kills: int | None) -> ServiceRow:
    if not kills:
        return row
    note = f"{counted(kills, 'out-of-memory kill')} in the last day. Run `quorate cluster advise {row.name}`"
    return replace(row, cause="; ".join(filter(None, (row.cause, note))))
