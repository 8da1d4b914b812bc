"""`quorate lab down`: stop the lab and delete its hosts and their data."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate_lab.cli.options import lab_parser
from quorate_lab.lab import Lab

DESCRIPTION = """\
Stop the lab and delete its hosts and their data.

Works in any state. Only the logs of the last run are kept, in .lab/log."""
EXAMPLES = "quorate lab down"


def parser() -> Parser:
    return lab_parser("down", DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return down(Lab(arguments.directory), arguments)


def down(lab: Lab, _: argparse.Namespace) -> int:
    removed = lab.down()
    print(
        f"the lab in {lab.directory} is down: removed {removed}"
        if removed
        else f"no lab is running in {lab.directory}"
    )
    return 0
