"""`quorate cluster undrain`: make drained nodes schedulable again."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import (
    Parser,
)

DESCRIPTION = """\
Make drained nodes schedulable again. Services that are pinned to them start
again. Other tasks do not move back until you run `quorate cluster rebalance`.
Also names the data that moved services have left on the nodes."""
EXAMPLES = "quorate cluster undrain ip-10-0-4-7"


def parser() -> Parser:
    parser = common.new_parser("undrain", undrain, DESCRIPTION, EXAMPLES)
    playbook.add_nodes(parser)
    playbook.add_options(parser, "Time to wait for the nodes")
    return parser


def run(argv: Sequence[str]) -> int:
    return undrain(parser().parse_args(argv))


def undrain(arguments: argparse.Namespace) -> int:
    return playbook.execute("undrain", arguments)
