"""`quorate cluster rebalance`: spread tasks evenly across zones and nodes."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import (
    Parser,
)

DESCRIPTION = """\
Spread tasks evenly across zones, then across nodes, without reducing the
number of running tasks. Services with local data do not move, but data that they
have left behind is named. The exit code is 1 if it gives up on a service.
`level` is an alias of this command."""
EXAMPLES = """\
quorate cluster rebalance
quorate cluster rebalance shop_web --check"""


def parser() -> Parser:
    parser = common.new_parser("rebalance", rebalance, DESCRIPTION, EXAMPLES)
    parser.add_argument(
        "services", nargs="*", metavar="SERVICE", help="Service name (default: all that can move)"
    )
    playbook.add_options(parser, "Timeout. Tasks that have not moved stay where they are")
    return parser


def run(argv: Sequence[str]) -> int:
    return rebalance(parser().parse_args(argv))


def rebalance(arguments: argparse.Namespace) -> int:
    return playbook.execute("rebalance", arguments)
