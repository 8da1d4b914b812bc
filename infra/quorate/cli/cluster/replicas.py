"""`quorate cluster replicas`: set the replica counts of services."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import access, adjustment, common
from quorate.cli.command import Parser

DESCRIPTION = """\
Set the number of replicas of services, and wait until they are ready. Refuses
a count that cannot be scheduled or that would lose data. `quorate cluster
deploy` keeps the count until the one in the Compose file changes."""
EXAMPLES = """\
quorate cluster replicas shop_web=4 shop_worker=2
quorate cluster replicas shop_web=12 --check

# Stop a service, or a migration that hangs
quorate cluster replicas shop_worker=0"""


def parser() -> Parser:
    parser = common.new_parser("replicas", replicas, DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    adjustment.add_counts(parser, example="shop_web=3")
    adjustment.add_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return replicas(parser().parse_args(argv))


def replicas(arguments: argparse.Namespace) -> int:
    counts = adjustment.read_counts(arguments)

    from quorate.cli.cluster.stack_services import adjust

    return adjust(
        arguments, list(counts), lambda names: adjustment.scale({name: counts[name] for name in names})
    )
