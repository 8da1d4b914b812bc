"""`quorate lab up`: start the lab and wait for a healthy cluster."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.cli.options import duration
from quorate_lab.cli.options import LONGEST_SECONDS, add_config, lab_parser, overrides
from quorate_lab.hosts.engines import engine_note
from quorate_lab.hosts.requirements import ACCESS_PACKAGES, describe_missing
from quorate_lab.lab import HEALTHY_SECONDS, Lab

DESCRIPTION = """\
Start the lab and wait for a healthy cluster.

Runs the current project's `lab` stack. Run it again to apply changes or to
continue after an interruption.

Hosts run the node image's Docker Engine, which is downloaded from Debian once.
If that fails, they run this machine's. QUORATE_LAB_ENGINE selects 20.10, 26.1
or 28.5."""
EXAMPLES = """\
quorate lab up
quorate lab up --config managers=3 --timeout 10m"""


def parser() -> Parser:
    command = lab_parser("up", DESCRIPTION, EXAMPLES)
    add_config(command)
    command.add_argument(
        "--timeout",
        "--patience",
        dest="patience",
        metavar="DURATION",
        type=duration(0, LONGEST_SECONDS),
        default=HEALTHY_SECONDS,
        help="Time to wait for a healthy cluster (default: %(default)gs)",
    )
    command.add_argument("--no-hints", action="store_true", help="Do not suggest the next commands")
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return up(Lab(arguments.directory), arguments)


def up(lab: Lab, arguments: argparse.Namespace) -> int:
    from quorate.cli.progress import Steps
    from quorate_lab.cli import tree

    with Steps() as steps:
        cluster = lab.up(overrides(arguments.config), steps, arguments.patience)
        if missing := describe_missing(ACCESS_PACKAGES):
            steps.note(f"logins, deployments, drills and durable volumes need {missing}")
        if note := engine_note(node.engine for node in cluster.nodes):
            steps.note(note)
        seconds = steps.seconds
    print()
    tree.show(cluster)
    if vars(arguments).get("no_hints"):
        return 0
    first = cluster.managers[0].hostname
    print(f"up in {seconds:.1f} s; next:")
    print(f"  {lab.command('status')}")
    print(f"  {lab.command('exec')} {first} -- docker node ls")
    print(f"  {lab.command('down')}")
    return 0
