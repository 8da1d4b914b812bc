"""`quorate ps`: list the services of an application."""

from __future__ import annotations

import json
import time
from collections.abc import Sequence
from dataclasses import asdict

from quorate.cli.app import common
from quorate.cli.app.suggestions import application_errors, for_application
from quorate.cli.cluster import access
from quorate.cli.cluster.services import service_lines
from quorate.cli.command import Parser
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = """\
List the application's services with their states, replicas and images, and
the cause of each problem."""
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

    from quorate.operations.app.daily.overview import application_overview

    with application_errors(application), common.open_leader(table) as leader:
        rows = leader.ask(lambda engine: application_overview(engine, application, arguments.services))
    if arguments.json:
        listed = [asdict(row) | {"service": application.short_name(row.name)} for row in rows]
        print(
            json.dumps(
                {"schema": 1, "cluster": table.cluster, "stack": application.stack, "services": listed}
            )
        )
    else:
        for line in service_lines(table, rows, time.time(), application.short_name):
            print(for_application(application, line))
    return EXIT_SUCCESS
