"""`quorate lab drill`: fail each zone and host, and verify the predicted outcome."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence

from quorate.cli.command import Parser, interrupt_on_sigterm
from quorate.cli.drill_report import table_of
from quorate_lab.cli.options import add_json, lab_parser
from quorate_lab.cli.output import print_json, print_table
from quorate_lab.lab import Lab

DESCRIPTION = """\
Fail each zone and host, and verify the predicted outcome.

Runs a service with clients, then fails and restores each zone, each pair of
zones if the layout tolerates two, and each host. The service runs on workers,
or on schedulable managers if there are none. Ctrl-C restores the hosts and
removes the service. Exits with 1 if a result differs from the prediction, or
if the cluster is unhealthy at the start."""
EXAMPLES = """\
quorate lab drill
quorate lab drill --only zones --json
quorate lab drill --pairs"""


def parser() -> Parser:
    command = lab_parser("drill", DESCRIPTION, EXAMPLES)
    add_arguments(command)
    return command


def add_arguments(verb: argparse.ArgumentParser) -> None:
    add_json(verb)
    scope = verb.add_mutually_exclusive_group()
    scope.add_argument(
        "--only", choices=("all", "zones", "hosts"), default="all", help="Failures to test (default: all)"
    )
    scope.add_argument(
        "--pairs",
        dest="only",
        action="store_const",
        const="pairs",
        help="Test only pairs of zones, even if the layout does not tolerate them",
    )


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return drill(Lab(arguments.directory), arguments)


def drill(lab: Lab, arguments: argparse.Namespace) -> int:
    from quorate.cli.progress import Steps
    from quorate_lab.drill.rehearse import drill as rehearse

    interrupt_on_sigterm()
    with Steps() as steps:
        results = list(rehearse(lab, arguments.only, steps))
    as_predicted = all(result.as_predicted for result in results)
    if arguments.json:
        rows = [result.to_json() for result in results]
        print_json({"schema": 1, "holds": as_predicted, "outages": rows})
    else:
        print_table(table_of(results))
    for result in results:
        for mismatch in result.mismatches:
            print(f"lab: {result.lost}: {mismatch}", file=sys.stderr)
    return 0 if as_predicted else 1
