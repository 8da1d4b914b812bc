"""`quorate variables import`: store the variables of an env file."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from quorate.cli.app import common
from quorate.cli.cluster.common import add_check
from quorate.cli.command import Parser, complain
from quorate.errors import UsageError

DESCRIPTION = """\
Store the variables of an env file. Its definitions override the shell's.
Stored variables that the file lacks are kept."""
EXAMPLES = """\
quorate variables import .env --check
quorate variables import staging.env --env staging"""


def parser() -> Parser:
    parser = common.new_parser("variables import", DESCRIPTION, EXAMPLES)
    parser.add_argument("file", metavar="FILE", type=Path, help="File with NAME=VALUE lines")
    parser.add_argument(
        "--keep-stored", action="store_true", help="Skip the names that are already stored or unset"
    )
    add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.variables.dotenv import read_dotenv, shell_dependencies
    from quorate.cli.app.variables.change import change_variables

    if not (values := read_dotenv(arguments.file, os.environ, strict=True)):
        raise UsageError(f"{str(arguments.file)!r:.200} has no variables: expected NAME=VALUE lines")
    for name, taken in shell_dependencies(arguments.file, values, os.environ).items():
        warning = f"{name} takes {', '.join(taken)} from this shell, because no earlier line defines it"
        complain("quorate variables import", f"warning: {warning}")
    return change_variables(arguments, values, keep_stored=arguments.keep_stored)
