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
    command = lab_parser("start", DESCRIPTION, EXAMPLES)
    command.add_argument("--no-hints", action="store_true", help="Do not suggest the next commands")
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return start(Lab(arguments.directory), arguments, hints=not arguments.no_hints)


def start(lab: Lab, _: argparse.Namespace, *, hints: bool = True) -> int:
    from quorate.cli.progress import Steps

    with Steps() as steps:
        lab.start(steps)
    hint = f"; next: {lab.command('deploy')}" if hints else ""
    print(f"the local cloud is listening on {lab.endpoint}{hint}")
    return 0
