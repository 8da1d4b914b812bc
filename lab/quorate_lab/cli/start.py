"""`quorate lab start`: start the local cloud without creating resources."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate_lab.cli.options import lab_parser
from quorate_lab.lab import Lab

DESCRIPTION = "Start the local cloud without creating resources."
EXAMPLES = "quorate lab start && quorate lab deploy"


def parser() -> Parser:
    return lab_parser("start", DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return start(Lab(arguments.directory), arguments)


def start(lab: Lab, _: argparse.Namespace) -> int:
    from quorate.cli.progress import Steps

    with Steps() as steps:
        lab.start(steps)
    print(f"the local cloud is listening on {lab.endpoint}; next: {lab.command('deploy')}")
    return 0
