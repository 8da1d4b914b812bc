"""`quorate lab exec`: run a program on a host."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.errors import UsageError
from quorate_lab.cli.options import add_host, lab_parser
from quorate_lab.lab import Lab

DESCRIPTION = """\
Run a program on a host.

Exits with the program's exit code."""
EXAMPLES = "quorate lab exec ip-10-20-0-4 -- docker node ls"


def parser() -> Parser:
    command = lab_parser("exec", DESCRIPTION, EXAMPLES)
    add_host(command)
    command.add_argument("words", metavar="-- CMD", nargs=argparse.REMAINDER, help="Program and arguments")
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return execute(Lab(arguments.directory), arguments)


def execute(lab: Lab, arguments: argparse.Namespace) -> int:
    command = arguments.words[1:] if arguments.words[:1] == ["--"] else arguments.words
    if not command:
        raise UsageError(
            f"exec {arguments.host}: no command given. Example: quorate lab exec HOST -- docker ps"
        )
    argv, environment = lab.exec_argv(arguments.host, command)
    if "TERM" in os.environ:
        environment["TERM"] = os.environ["TERM"]
    sys.stdout.flush()
    os.execvpe(argv[0], argv, environment)  # noqa: S606 - no shell is wanted
