"""`quorate scale`: set the replica counts of an application's services."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import common, stack_change
from quorate.cli.cluster import adjustment
from quorate.cli.command import Parser

DESCRIPTION = """\
Set the number of replicas of services, and wait until they are ready.
Deployments and rollbacks keep it until the count in the Compose file changes."""
EXAMPLES = """\
quorate scale web=4 worker=2
quorate scale worker=0 --env staging

# Stop a migration that hangs
quorate scale migrate=0"""


def parser() -> Parser:
    parser = stack_change.new_parser("scale", DESCRIPTION, EXAMPLES)
    adjustment.add_counts(parser, example="web=3")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    counts = adjustment.read_counts(arguments)
    application, table = common.open_application(arguments)
    change = adjustment.scale({application.service(name): count for name, count in counts.items()})
    return stack_change.adjust(application, table, change, arguments)
