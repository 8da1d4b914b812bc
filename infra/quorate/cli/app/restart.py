"""`quorate restart`: replace the tasks of an application's services."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import common, stack_change
from quorate.cli.cluster import adjustment
from quorate.cli.command import Parser

DESCRIPTION = """\
Replace the tasks of services in their usual update order, and wait until the
new ones are ready. Jobs and migrations do not run again. To apply changed
files or variables, use `quorate deploy` instead."""
EXAMPLES = """\
quorate restart web
quorate restart --env staging"""


def parser() -> Parser:
    parser = stack_change.new_parser("restart", DESCRIPTION, EXAMPLES)
    parser.add_argument("services", nargs="*", metavar="SERVICE", help="Service to restart (default: all)")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    application, table = common.open_application(arguments)
    change = adjustment.restart([application.service(name) for name in arguments.services])
    return stack_change.adjust(application, table, change, arguments)
