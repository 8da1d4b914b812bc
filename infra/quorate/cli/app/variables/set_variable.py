"""`quorate variables set`: store one variable."""

from __future__ import annotations

import getpass
import sys
from collections.abc import Sequence

from quorate.cli.app import common
from quorate.cli.cluster.common import add_check
from quorate.cli.command import Parser
from quorate.errors import UsageError

DESCRIPTION = """\
Store one variable. Without =VALUE, the value is read from a prompt or from
standard input, which keeps it out of your shell's history."""
EXAMPLES = """\
quorate variables set SECRET_KEY
quorate variables set SIGNING_KEY < key.pem
quorate variables set LOG_LEVEL=debug --env staging"""


def parser() -> Parser:
    parser = common.new_parser("variables set", DESCRIPTION, EXAMPLES)
    parser.add_argument("variable", metavar="NAME[=VALUE]", help="Name, and a value that is not secret")
    add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    try:
        arguments = parser().parse_args(argv)
    except UsageError:
        # The parser's error repeats an argument, which may be a secret.
        raise UsageError("expected one NAME or NAME=VALUE, and options from --help") from None
    from quorate.cli.app.variables.change import change_variables

    name, has_value, value = arguments.variable.partition("=")
    return change_variables(arguments, {name: value if has_value else _read_value(name)})


def _read_value(name: str) -> str:
    from quorate.app.variables.store import MAX_VALUE_BYTES, check_variable

    check_variable(name)
    if sys.stdin.isatty():
        try:
            value = getpass.getpass(f"Value of {name}: ")
        except EOFError:
            value = ""
    else:
        text = sys.stdin.buffer.read(2 * MAX_VALUE_BYTES).decode("utf-8-sig", errors="surrogateescape")
        value = text.removesuffix("\n").removesuffix("\r")
    if not value:  # usually a failed command in a pipe
        raise UsageError(f"no value was given for {name}. To store an empty one, pass {name}=")
    return value
