"""`quorate up`: create a project's cluster and deploy its application."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from quorate.cli.command import Parser, nearest, new_parser
from quorate.cli.json_output import print_json
from quorate.cli.lifecycle import common
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.cli.lifecycle.console import TerminalConsole, say
from quorate.cli.options import duration
from quorate.cli.output import table
from quorate.cli.terminal import is_interactive
from quorate.deploy.codes import ALLOWABLE, HAZARDS
from quorate.durations import format_duration
from quorate.errors import QuorateError, UsageError
from quorate.project.lifecycle.data_kinds import CODES
from quorate.project.lifecycle.steps import UpOptions
from quorate.project.lifecycle.timings import Timings
from quorate.pulumi_project import Project, Stack
from quorate.suggestions import suggest

_DESCRIPTION = """\
Create or update the project's cluster, and deploy its application.

This checks your tools and your account, shows the cost, and asks once. It then
builds the application's images for a new cluster, and node images if none are
published. It runs `pulumi up`, waits for the nodes, and deploys the ingress and
the application. It is safe to interrupt and repeat.
After `quorate down`, it restores each database from its final snapshot.
Deleting data needs --allow; --yes is not enough.
If your own program calls Cluster, it guards each cluster of the stack.
In a lab project, it starts the lab."""
_EXAMPLES = """\
quorate up
quorate up --check
quorate up --yes --no-deploy
quorate up --allow delete-logs"""


def parser() -> Parser:
    command = common.add_options(new_parser("quorate up", _DESCRIPTION, _EXAMPLES))
    add = command.add_argument
    add("--no-deploy", action="store_true", help="Stop when the cluster is ready")
    allow = add(
        "--allow",
        action="append",
        type=_code,
        default=[],
        metavar="CODE",
        help="Accept a reported deletion of data, or a hazard of `quorate deploy` (repeatable)",
    )
    vars(allow)["suggestions"] = sorted({*CODES, *HAZARDS})
    add(
        "--timeout",
        type=duration(),
        default=1200.0,
        metavar="DURATION",
        help="Limit of each wait: certificate, nodes and release. A release gets at least 15m (default: 20m)",
    )
    return command


def _code(code: str) -> str:
    if code not in (known := {*CODES, *ALLOWABLE}):
        raise UsageError(
            f"invalid --allow {code!r:.80}{nearest(code, sorted(known))}: expected the code of a deletion or "
            f"a hazard, which {suggest('up --check')} or {suggest('deploy --check')} prints in brackets"
        )
    return code


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    timings = Timings()
    try:
        return common.run_on_stack(arguments, partial(_up, timings))
    except (QuorateError, KeyboardInterrupt) as error:
        if len(timings) > 1 and not arguments.check:  # More than the checks has run.
            _print_timings(timings)
            if arguments.json:
                print_json({"error": str(error), "timings": timings})
        raise


def _up(timings: Timings, arguments: argparse.Namespace, project: Project, stack: Stack) -> common.Result:
    from quorate.project.lifecycle.up_steps import bring_up

    options = UpOptions(
        stack=arguments.stack,
        check=arguments.check,
        deploys=not arguments.no_deploy,
        allowed=arguments.allow,
        is_confirmed=arguments.yes,
        timeout=arguments.timeout,
    )
    commands = InProcessCommands(arguments.json)
    outcome = bring_up(project, stack, options, TerminalConsole(arguments), commands, timings=timings)
    result = outcome.result
    if outcome.cluster:
        _print_timings(timings)
        if is_interactive(as_json=arguments.json):
            deployed = result["deployment"] is not None
            _print_summary(outcome.cluster, deployed=deployed, needs_records=bool(result["records"]))
    return result


def _print_timings(timings: Timings) -> None:
    rows = [
        (format_duration(entry["seconds"]), entry["step"], entry["status"].removeprefix("ok"))
        for entry in timings
    ]
    rows.append((format_duration(sum(entry["seconds"] for entry in timings)), "total", ""))
    with suppress(OSError):  # A closed terminal must not hide the error.
        say("Time taken:")
        for line in table(rows, right=[0]):
            say(f"  {line}")


def _print_summary(cluster: str, *, deployed: bool, needs_records: bool) -> None:
    if deployed:
        outcome = "the application is released"
        step = f"run {suggest('status')} to check its health"
    else:
        outcome = "no application was deployed"
        step = f"run {suggest('deploy')} in the application's repository"
    if needs_records:
        step = f"create the DNS records above, and {step}"
    print(f"\nCluster {cluster} is running, and {outcome}.\nNext: {step}.")
