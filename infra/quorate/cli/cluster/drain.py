"""`quorate cluster drain`: move all tasks off nodes."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import (
    Parser,
)

DESCRIPTION = """\
Move all tasks off the nodes, then mark the nodes as drained. Each replacement
task starts before the old one stops. Local volumes stay on the node: a pinned
service stays stopped until `undrain`, and any other moved task starts with an
empty volume."""
EXAMPLES = """\
quorate cluster drain ip-10-0-4-7 --check
quorate cluster drain ip-10-0-4-7
quorate cluster drain i-0a1b i-0c2d --timeout 30m"""


def parser() -> Parser:
    parser = common.new_parser("drain", drain, DESCRIPTION, EXAMPLES)
    playbook.add_nodes(parser)
    playbook.add_options(parser)
    playbook.add_interrupt(parser)
    playbook.add_force(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return drain(parser().parse_args(argv))


def drain(arguments: argparse.Namespace) -> int:
    return playbook.execute("drain", arguments)
