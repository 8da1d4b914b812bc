"""`quorate cluster status`: show the health of the cluster."""

from __future__ import annotations

import argparse
import os
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from typing import TYPE_CHECKING, cast

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.render.scaling import NO_LEADER, is_present, scaling_lines
from quorate.cli.command import Parser, complain, printable
from quorate.cli.json_output import print_json
from quorate.cli.options import duration
from quorate.cli.terminal import GREEN, RED, YELLOW, paint, paint_label
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, EXIT_UNKNOWN

if TYPE_CHECKING:
    from concurrent.futures import Future

    from boto3 import Session

    from quorate.cli.cluster.render.cluster_state import ClusterState
    from quorate.client.request_table import RequestTable
    from quorate.contract.scaling_reports import ScalingReport

DESCRIPTION = """\
Show a verdict, a summary of the managers, pools, services, backups and alarms,
and one line for each problem with its next step. It combines the leader's
latest report with the current state in AWS."""
EXAMPLES = """\
quorate cluster status
quorate cluster status --watch 10s
quorate cluster status --scaling --json"""
NOTES = """\
exit codes: 0 the managers are healthy; 1 a manager is missing, unreachable,
stopped or terminated, the swarm cannot commit a write, or a certificate has
expired; 3 no recent report. Warnings, services and alarms do not change it."""


@dataclass(frozen=True)
class Preface:
    """Text that precedes the cluster's status, and the fields that it adds to the JSON document."""

    text: str
    fields: dict[str, object]


def parser() -> Parser:
    parser = common.new_parser("status", status, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("--scaling", action="store_true", help="Show only autoscaling and its decisions")
    parser.add_argument(
        "--watch",
        type=duration(),
        nargs="?",
        const=5.0,
        metavar="INTERVAL",
        help="Refresh until interrupted (default interval: 5s)",
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return status(parser().parse_args(argv))


def status(arguments: argparse.Namespace) -> int:
    table = common.open_table(arguments)
    if arguments.scaling:
        return show_scaling(table, watch=arguments.watch, as_json=arguments.json)
    return show_status(table, arguments, common.PROGRAM)


def show_status(
    table: RequestTable,
    arguments: argparse.Namespace,
    program: str,
    start_preface: Callable[[], Future[Preface]] | None = None,
) -> int:
    """Print the status, and return its exit code. The preface is read while the cluster's state is."""
    from quorate.cli.cluster.render.cluster_state import ClusterState
    from quorate.cli.cluster.render.status import shown, status_document
    from quorate.client.background import SharedSession
    from quorate.client.node_names import NodeNames
    from quorate.cluster.read_status import read_facts
    from quorate.cluster.status.probe_output import ProbeOutput

    table.session = cast("Session", SharedSession(table.session))
    probes = ProbeOutput(table)
    for clear in _refreshes(arguments.watch):
        pending = start_preface() if start_preface else None
        state = ClusterState(**vars(read_facts(table)))
        state = replace(state, report=state.report and probes.add_to_report(state.report))
        preface = pending.result() if pending else Preface("", {})
        if arguments.json:
            print_json(status_document(state) | preface.fields)
        else:
            names = NodeNames(table, ask_ec2=False)  # In a zone outage, EC2 would delay the output.
            print(clear + preface.text + _painted(names(shown(state)), state), flush=True)
    reason = state.unknown or state.failure
    if reason and (arguments.json or not _errors_follow_output()):
        complain(program, reason)
    if state.unknown:
        return EXIT_UNKNOWN
    return EXIT_FAILURE if state.failure else EXIT_SUCCESS


def _errors_follow_output() -> bool:
    """Return whether both streams go to one terminal or file, where an error would repeat the verdict."""
    try:
        return os.path.sameopenfile(sys.stdout.fileno(), sys.stderr.fileno())
    except (AttributeError, OSError, ValueError):  # A stream is closed, or is not a file.
        return False


def _painted(text: str, state: ClusterState) -> str:
    """Colour the verdict, and the label of each problem."""
    from quorate.cli.cluster.render.problems import find_problems

    if state.stopped or state.failure or state.unknown:
        style = RED
    else:
        style = YELLOW if find_problems(state) else GREEN
    verdict, *lines = text.split("\n")
    return "\n".join([paint(verdict, style, sys.stdout), *(paint_label(line, sys.stdout) for line in lines)])


def show_scaling(table: RequestTable, *, watch: float | None, as_json: bool) -> int:
    """Run `status --scaling`. The exit code is EXIT_UNKNOWN if there is no current report."""
    from quorate.client.node_names import NodeNames

    for clear in _refreshes(watch):
        now = time.time()
        report = table.scaling_report()
        unknown = _scaling_unknown(table, report, now)
        if report is not None and not unknown and not is_present(report, now):
            report = None  # Autoscaling was turned off after this report.
        if as_json:
            document = {"cluster": table.cluster, "known": not unknown}
            age = round(max(0.0, now - report.at), 1) if report else None
            print_json({**document, "report_age_seconds": age, "scaling": report and asdict(report)})
        else:
            text = "\n".join(map(printable, scaling_lines(table.cluster, report, now, unknown)))
            print(clear + NodeNames(table, ask_ec2=False)(text))
        sys.stdout.flush()
    if unknown:
        complain(common.PROGRAM, unknown)
    return EXIT_UNKNOWN if unknown else EXIT_SUCCESS


def _refreshes(interval: float | None) -> Iterator[str]:
    """Yield once, or at every `interval`. The value clears the screen when watching on a terminal."""
    clear = "\033[2J\033[H" if interval and output.is_terminal(sys.stdout) else ""
    yield clear
    while interval:
        time.sleep(interval)
        yield clear


def _scaling_unknown(table: RequestTable, report: ScalingReport | None, now: float) -> str:
    """Return why the autoscaling state is unknown. A leader with nothing to scale writes no such report."""
    from quorate.contract.reports import OLD_SECONDS

    if report is not None and is_present(report, now):
        return ""
    general = table.report()
    if general is None or general.age(now) > OLD_SECONDS:
        return f"no recent report: {NO_LEADER}"
    # A leader that stops autoscaling writes a final empty report, unless it was replaced first.
    if report is not None and not report.empty and report.epoch >= general.epoch:
        return f"the last scaling report is {now - report.at:.0f} s old; check the leader's journal"
    return ""
