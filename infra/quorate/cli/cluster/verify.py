"""`quorate cluster verify`: test a cluster with short-lived probes."""

from __future__ import annotations

import argparse
import os
import re
import shlex
import textwrap
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import WIDTH, Parser, complain, on_interrupt, printable
from quorate.cli.json_output import json_document, print_json
from quorate.cli.options import duration, invalid_value
from quorate.cluster.verify.results import (
    CHECKS,
    CheckResult,
    Status,
    exit_code,
    failed,
    passed,
    select_checks,
    without_empty_success,
)
from quorate.errors import EXIT_SUCCESS, Failed, Unknown, UsageError
from quorate.plurals import counted
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.cluster.verify.node_checks import VerifyOptions

DESCRIPTION = """\
Test the cluster's networks, storage and access to AWS with a short-lived probe
on one node per zone and pool. No service is changed, and the probes are
removed afterwards. A new run also removes those of any earlier run."""
EXAMPLES = """\
quorate cluster verify
quorate cluster verify --skip backup volume --report verify.json
quorate cluster verify --only registry --image nginx:1.27
quorate cluster verify --cleanup"""
NOTES = f"""\
{textwrap.fill(f"checks: {', '.join(CHECKS)}", WIDTH, break_on_hyphens=False)}

exit codes: 0 every check passed or was skipped; 1 a check failed; 3 a result
is unknown, such as after a denied permission or if every check was skipped"""
_IMAGE = re.compile(r"[A-Za-z0-9][\w.:/-]{0,400}(?<![:/])(@sha256:[0-9a-f]{64})?", re.ASCII)


def parser() -> Parser:
    parser = common.new_parser("verify", verify, DESCRIPTION, EXAMPLES, NOTES)
    add = parser.add_argument
    for option, description in (("--only", "Run only these checks"), ("--skip", "Leave out these checks")):
        add(option, choices=CHECKS, nargs="+", action="extend", default=[], metavar="CHECK", help=description)
    add("--image", type=_image, help="Image to pull (default: that of a running service)")
    add(
        "--via",
        type=_command,
        metavar="COMMAND",
        help="Connect to listeners through this command, such as 'ssh bastion', which must find python3",
    )
    add("--report", type=_report_path, metavar="FILE", help="Write a report without names or addresses")
    add(
        "--timeout",
        type=duration(1, 3600),
        default=60.0,
        metavar="DURATION",
        help="How long a check waits for success (default: 60s). Starts, pulls, mounts and backups get five "
        "times as long",
    )
    add("--cleanup", action="store_true", help="Only remove what an interrupted run has left")
    common.add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return verify(parser().parse_args(argv))


def verify(arguments: argparse.Namespace) -> int:
    from quorate.cluster.verify import run as steps
    from quorate.cluster.verify.report import collect_report

    options = _options(arguments)
    table = common.open_table(arguments)
    if arguments.check:
        checks, nodes, leftovers = steps.preview(table, options)
        if arguments.cleanup:
            checks = []
            nodes = []
        _print_preview(arguments, table.cluster, checks, nodes, leftovers)
        return EXIT_SUCCESS
    progress = partial(output.print_event, table.cluster)
    with on_interrupt(f"To remove any remaining probes, run {suggest('cluster verify --cleanup')}"):
        if arguments.cleanup:
            return _print_results(arguments, table.cluster, [steps.clean_up(table, options, progress)])
        verification = steps.verify(table, options, partial(_check_cluster, table), progress)
    verification = replace(verification, results=without_empty_success(verification.results, arguments.only))
    code = _print_results(arguments, table.cluster, verification.results)
    if arguments.report:
        try:
            arguments.report.write_text(json_document(collect_report(table, verification), indent=2) + "\n")
        except OSError as error:
            raise Failed(f"cannot write {arguments.report}: {error.strerror}. Choose another file") from error
    return code


def _options(arguments: argparse.Namespace) -> VerifyOptions:
    from quorate.cluster.verify.node_checks import VerifyOptions

    given = [f"--{name}" for name in ("only", "skip", "image", "via", "report") if getattr(arguments, name)]
    if arguments.cleanup and given:
        raise UsageError(f"--cleanup runs no checks: remove {given[0]}")
    if arguments.check and arguments.report:
        raise UsageError("--check runs no checks: remove --report")
    if not (checks := select_checks(arguments.only, arguments.skip)):
        raise UsageError("--skip leaves no check to run: skip fewer checks. Most checks need `probes`")
    for option, check in (("--image", "registry"), ("--via", "ingress")):
        if option in given and check not in checks and arguments.only:
            raise UsageError(f"{option} applies only to the {check} check: add {check} to --only")
    return VerifyOptions(checks, arguments.timeout, arguments.image or "", arguments.via or ())


def _check_cluster(table: RequestTable) -> CheckResult:
    """Judge the managers as `status` does, and check that every node could be replaced."""
    from quorate.cli.cluster.render.cluster_state import ClusterState
    from quorate.cluster.pools.group_states import group_states
    from quorate.cluster.status.launch_images import unavailable_images
    from quorate.cluster.status.stopped_voters import VoterStates, voter_states

    report = table.report()
    voters = voter_states(table.cluster, table.session, report) if report else VoterStates()
    state = ClusterState(table.cluster, time.time(), report, (), voters=voters)
    if state.unknown or report is None:
        raise Unknown(state.unknown)
    if state.trouble:
        return failed("cluster", "unhealthy", state.trouble, f"Run {suggest('cluster status')} for details")
    groups = [group.name for group in group_states(table.cluster, table.session)]
    if warnings := unavailable_images(table, groups):
        return failed("cluster", warnings[0].code, warnings[0].message, "Publish an available image")
    return passed("cluster", f"healthy with {counted(len(report.managers), 'manager')}")


def _print_results(arguments: argparse.Namespace, cluster: str, results: Sequence[CheckResult]) -> int:
    code = exit_code(results)
    if arguments.json:
        fields = ("name", "status", "code", "message", "fix", "seconds")
        checks = [{name: getattr(result, name) for name in fields} for result in results]
        print_json({"cluster": cluster, "ok": code == EXIT_SUCCESS, "checks": checks})
    else:
        for result in results:
            print(printable(f"{result.status:<8} {result.name}: {result.message}"))
            if result.fix:
                print(printable(f"{'':<8} -> {result.fix}"))
        counts = Counter(result.status for result in results)
        print(
            "\n" + ", ".join(f"{status}: {counts[status]}" for status in Status if counts[status]), flush=True
        )
    for status in (Status.FAILED, Status.UNKNOWN):
        if names := [result.name for result in results if result.status is status]:
            complain(common.PROGRAM, f"{status}: {', '.join(names)}")
    return code


def _print_preview(
    arguments: argparse.Namespace, cluster: str, checks: list[str], nodes: list[str], leftovers: list[str]
) -> None:
    if arguments.json:
        found = {"checks": checks, "nodes": nodes, "leftovers": leftovers}
        print_json({"cluster": cluster, "check": True, **found})
        return
    parts = {"would remove": leftovers, "would start probes on": nodes, "would check": checks}
    lines = [f"{action} {', '.join(names)}" for action, names in parts.items() if names]
    print(*map(printable, lines or ["nothing to do"]), sep="\n")


def _image(text: str) -> str:
    if not _IMAGE.fullmatch(text):
        raise invalid_value(text, "expected an image, such as nginx:1.27")
    return text


def _command(text: str) -> list[str]:
    with suppress(ValueError):
        if argv := shlex.split(text):
            return argv
    raise invalid_value(text, "expected a command with balanced quotes, such as 'ssh bastion'")


def _report_path(text: str) -> Path:
    """Refuse an unusable path before the checks run."""
    path = Path(text)
    with suppress(OSError, ValueError):
        if not path.is_dir() and os.access(path if path.exists() else f"{path.parent}/", os.W_OK):
            return path
    raise invalid_value(text, "expected a writable file in an existing directory")
