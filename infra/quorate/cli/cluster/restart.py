"""`quorate cluster restart`: replace the tasks of services."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import access, adjustment, common
from quorate.cli.command import Parser

DESCRIPTION = """\
Replace the tasks of services in their usual update order, and wait until the
new ones are ready. Refuses to lose data, or to run a job or a migration again.
To apply a changed file, use `quorate cluster deploy` instead."""
EXAMPLES = """\
quorate cluster restart shop_web
quorate cluster restart shop_web shop_worker --check"""


def parser() -> Parser:
    parser = common.new_parser("restart", restart, DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    parser.add_argument("services", nargs="+", metavar="SERVICE", help="Service name, such as shop_web")
    adjustment.add_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return restart(parser().parse_args(argv))


def restart(arguments: argparse.Namespace) -> int:
    from quorate.cli.cluster.stack_services import adjust

    return adjust(arguments, arguments.services, adjustment.restart)
