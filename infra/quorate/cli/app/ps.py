"""`quorate ps`: list the services of an application."""

from __future__ import annotations

import argparse
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, cast

from quorate.cli.app import common
from quorate.cli.app.task_table import task_lines
from quorate.cli.cluster import access
from quorate.cli.cluster.services import service_lines
from quorate.cli.command import Parser, complain
from quorate.cli.json_output import print_json
from quorate.contract.routed_hosts import routed_hosts
from quorate.errors import EXIT_SUCCESS
from quorate.plurals import counted
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.app.application import Application
    from quorate.app.operate.recent_requests import RouteRequests
    from quorate.app.operate.usage import ServiceUsage
    from quorate.client.access.engine_tunnel import EngineTunnel
    from quorate.client.request_table import RequestTable
    from quorate.cluster.status.service_overview import ServiceRow

DESCRIPTION = """\
List the application's services with their states, replicas and images, and
the cause of each problem. CPU, in cores, and memory are the sums over a
service's replicas. Each route's recent failed requests, and out-of-memory kills
of the last day, are listed below. With SERVICE, each task follows, with its
revision, zone, age, CPU, memory against the limit, and last exit."""
EXAMPLES = """\
quorate ps
quorate ps web
quorate ps web --env staging --json"""


def parser() -> Parser:
    parser = common.new_parser("ps", DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    parser.add_argument(
        "services", nargs="*", metavar="SERVICE", help="List only these services, and their tasks"
    )
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    with common.logging_in(arguments):
        return _list_services(arguments)


def _list_services(arguments: argparse.Namespace) -> int:
    from quorate.app.database.overview import with_database
    from quorate.app.operate.overview import read_overview
    from quorate.app.operate.recent_requests import RecentRequests, read_recent_requests
    from quorate.app.operate.usage import read_task_usage
    from quorate.client.background import in_background

    application, table = common.open_application(arguments)
    with common.open_leader(table) as leader:
        pending = leader.ask(lambda _: in_background(lambda: read_recent_requests(leader.docker_host)))
        overview = leader.ask(lambda engine: read_overview(engine, application, arguments.services))
        shell = cast("EngineTunnel", leader.connection).run
        usage, by_task, errors = read_task_usage(shell, overview.nodes, overview.tasks, time.time())
        tasks = []
        if arguments.services:
            from quorate.app.operate.task_rows import read_task_rows

            tasks = read_task_rows(application, table, leader, overview, by_task, warn=_warn)
        is_routed = any(routed_hosts(spec["Labels"]) for spec in overview.specs.values())
        recent = pending.result() if is_routed else RecentRequests()
    failing = recent.failing_routes(overview.specs)
    if recent.error:
        _warn(f"cannot count all requests: {recent.error}")
    for node, error in errors.items():
        _warn(f"cannot read the usage on {node}: {error}")
    rows = [with_database(row, overview.databases.get(row.name, ""), table) for row in overview.rows]
    if arguments.json:
        listed = [
            asdict(row) | asdict(usage[row.name]) | {"service": application.short_name(row.name)}
            for row in rows
        ]
        document: dict[str, object] = {"cluster": table.cluster, "stack": application.stack}
        if arguments.services:
            document["tasks"] = list(map(asdict, tasks))
        requests = {"failing_routes": list(map(asdict, failing)), "requests_error": recent.error}
        is_stopped = overview.is_stopped and not overview.is_partly_stopped
        print_json({**document, "stopped": is_stopped, "services": listed, **requests})
    else:
        rows = [_with_kills(row, usage[row.name].oom_kills) for row in rows]
        rows = [_with_failures(row, failing) for row in rows]
        for line in service_lines(table, rows, time.time(), application.short_name, columns=_columns(usage)):
            print(line)
        if tasks:
            print("", *task_lines(tasks, time.time()), sep="\n")
        if overview.is_stopped:
            print(f"\n{_stopped_line(table, application, is_partial=overview.is_partly_stopped)}")
    return EXIT_SUCCESS


def _warn(message: str) -> None:
    complain("quorate ps", f"warning: {message}")


def _stopped_line(table: RequestTable, application: Application, *, is_partial: bool) -> str:
    from quorate.app.operate.stop_reason import stop_reason

    state = "only partly stopped" if is_partial else "stopped"
    if reason := stop_reason(table, application):
        return f"{application.stack} is {state}: {reason}"
    step = (
        f"Run {suggest('stop')} or {suggest('start')}"
        if is_partial
        else f"To start it, run {suggest('start')}"
    )
    return f"{application.stack} is {state}. {step}"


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
    note = (
        f"{counted(kills, 'out-of-memory kill')} in the last day. Run {suggest('cluster advise', row.name)}"
    )
    return _with_note(row, note)


def _with_failures(row: ServiceRow, failing: Sequence[RouteRequests]) -> ServiceRow:
    from quorate.cli.app.serving_text import describe_requests

    counts = [
        f"{count.address}: {describe_requests(count)}" for count in failing if count.service == row.name
    ]
    if not counts:
        return row
    return _with_note(row, f"{'; '.join(counts)}. See {suggest('logs', row.name)}")


def _with_note(row: ServiceRow, note: str) -> ServiceRow:
    return replace(row, cause="; ".join(filter(None, (row.cause, note))))
