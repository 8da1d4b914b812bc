"""`quorate cluster pin`: move a pinned service to another copy of its data."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import Parser

DESCRIPTION = """\
Restart a service on another node that has a copy of its local data, and keep
it there. Nothing is copied or deleted. Requires pinVolumes, which pins
services automatically: use this command only to change the node."""
EXAMPLES = """\
quorate cluster pin shop_db ip-10-0-4-7 --check
quorate cluster pin shop_db i-0a1b"""


def parser() -> Parser:
    parser = common.new_parser("pin", pin, DESCRIPTION, EXAMPLES)
    parser.add_argument("service", metavar="SERVICE", help="Service name")
    parser.add_argument("node", metavar="NODE", help="Hostname, instance ID, slot or node ID")
    parser.add_argument(
        "--force",
        action="store_true",
        help="Allow a node that has reported no copy, or that the service's constraints exclude",
    )
    common.add_timeout(parser, "Time to wait for the task to start")
    common.add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return pin(parser().parse_args(argv))


def pin(arguments: argparse.Namespace) -> int:
    return playbook.execute_request(
        "pin", arguments, services=[arguments.service], nodes=[arguments.node], force=arguments.force
    )
