"""`quorate cluster unpin`: start a pinned service without its data."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import Parser

DESCRIPTION = """\
Start a pinned service with empty volumes, because its node is gone, down or
drained. The service is then pinned to its new node. Nothing is deleted: if the
old node returns, `quorate cluster pin` moves the service back."""
EXAMPLES = """\
quorate cluster unpin shop_db --check
quorate cluster unpin shop_db"""


def parser() -> Parser:
    parser = common.new_parser("unpin", unpin, DESCRIPTION, EXAMPLES)
    parser.add_argument("service", metavar="SERVICE", help="Service name")
    common.add_timeout(parser, "Time to wait for the task to start")
    common.add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return unpin(parser().parse_args(argv))


def unpin(arguments: argparse.Namespace) -> int:
    return playbook.execute_request("unpin", arguments, services=[arguments.service])
