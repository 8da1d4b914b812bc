"""`quorate status`: show whether the application is serving, and the health of its cluster."""

from __future__ import annotations

import argparse
import time
from collections.abc import Sequence
from contextlib import closing
from dataclasses import asdict, replace
from typing import TYPE_CHECKING

from quorate.cli.app.common import select_application
from quorate.cli.cluster import common
from quorate.cli.cluster import status as cluster_status
from quorate.cli.command import Parser
from quorate.errors import UsageError

if TYPE_CHECKING:
    from concurrent.futures import Future

    from quorate.app.application import Application
    from quorate.app.operate.serving import DownService
    from quorate.app.operate.serving_reader import ServingReader
    from quorate.client.request_table import RequestTable
    from quorate.contract.reports import Report

DESCRIPTION = """\
Show whether the application is serving, which services are down, and each
route's response, recent failed requests, 404s and durations. The health of its
cluster follows, and sets the exit code.
Outside an application, this is `quorate cluster status`."""
EXAMPLES = """\
examples:
  quorate status
  quorate status --env staging --watch"""


def parser() -> Parser:
    parser = cluster_status.parser()
    parser.prog = "quorate status"
    parser.description = DESCRIPTION
    parser.epilog = f"{EXAMPLES}\n\n{cluster_status.NOTES}"
    parser.add_argument("--env", metavar="NAME", help="Environment, such as staging (default: the main one)")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.application import find_application, find_root

    if arguments.cluster or arguments.pulumi_stack:
        if arguments.env is not None:
            raise UsageError("--env, --cluster and --stack each select a cluster. Pass only one of them")
    elif arguments.env is not None or find_root():
        application = find_application(arguments.env)
        arguments.cluster = application.cluster or None
        arguments.region = arguments.region or application.region or None
        select_application(application, arguments)
        if not arguments.scaling:
            return _show_application(application, arguments)
    return cluster_status.status(arguments)


def _show_application(application: Application, arguments: argparse.Namespace) -> int:
    from quorate.app.operate.serving_reader import ServingReader
    from quorate.client.background import in_background

    table = common.open_table(arguments)
    with closing(ServingReader(table, application)) as reader:

        def start_preface() -> Future[cluster_status.Preface]:
            report = table.report()  # In this thread, because the first call can ask for an MFA code.
            return in_background(lambda: _preface(application, reader, report, table))

        return cluster_status.show_status(table, arguments, "quorate status", start_preface)


def _preface(
    application: Application, reader: ServingReader, report: Report | None, table: RequestTable
) -> cluster_status.Preface:
    from quorate.app.operate.serving import Serving
    from quorate.cli.app.serving_text import serving_lines
    from quorate.cli.cluster.render.stranded_volumes import restore_advice
    from quorate.contract.reports import OLD_SECONDS

    if report is None or report.age(time.time()) > OLD_SECONDS:
        # A login would only wait for its timeout.
        serving = Serving("unknown", "its routes cannot be read without a leader. Try its URL")
    else:
        serving = reader.read()
        serving = replace(serving, down=[_with_memory_kills(entry, report) for entry in serving.down])
    down = {entry.service for entry in serving.down}
    advice = [
        restore_advice(volume, time.time(), table.cluster, table.session.region_name)
        for volume in (report.volumes if report else ())
        if volume.restore_zone and down.intersection(volume.services)
    ]
    text = "\n".join(serving_lines(application, serving, advice))
    return cluster_status.Preface(
        f"{text}\n\n", {"application": {"stack": application.stack, **asdict(serving)}}
    )


def _with_memory_kills(down: DownService, report: Report) -> DownService:
    """Swarm knows only the exit code of a task that ran out of memory."""
    for warning in report.warnings:
        if warning.code == "out-of-memory" and warning.subject == down.service:
            return replace(down, cause=f"{down.cause}; {warning.message}")
    return down
