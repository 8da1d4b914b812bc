"""`quorate cluster scale`: resize a worker pool."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import (
    Parser,
)
from quorate.cli.options import duration, invalid_value
from quorate.suggestions import suggest

DESCRIPTION = """\
Resize a worker pool, draining nodes before they are terminated. Nodes that
hold local data are terminated only with --delete-volumes. To scale a service,
use `quorate cluster replicas`."""
EXAMPLES = """\
quorate cluster scale general=6 --rebalance
quorate cluster scale general=2 --check
quorate cluster scale general=2 --delete-volumes shop_cache

# Scale to eight nodes and pause autoscaling for two hours
quorate cluster scale web=8 --hold 2h"""
MAX_HOLD_SECONDS = 30 * 86_400


def parser() -> Parser:
    parser = common.new_parser("scale", scale, DESCRIPTION, EXAMPLES)
    parser.add_argument("size", type=_pool_size, metavar="POOL=N", help="Pool name and number of nodes")
    parser.add_argument(
        "--rebalance", "--level", dest="level", action="store_true", help="Move tasks onto the new nodes"
    )
    parser.add_argument(
        "--hold",
        type=duration(0, MAX_HOLD_SECONDS, whole=True),
        metavar="DURATION",
        help="Pause autoscaling of the pool for up to 30d; 0 resumes it",
    )
    parser.add_argument(
        "--accept-exposure",
        action="store_true",
        help="Scale in even if a zone outage would then leave tasks unschedulable",
    )
    playbook.add_options(parser)
    playbook.add_interrupt(parser)
    playbook.add_delete_volumes(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return scale(parser().parse_args(argv))


def scale(arguments: argparse.Namespace) -> int:
    pool, size = arguments.size
    hint = "Run the same command again to continue"
    return playbook.execute("scale", arguments, resume_hint=hint, pool=pool, size=size, level=arguments.level)


def _pool_size(text: str) -> tuple[str, int]:
    pool, _, size = text.partition("=")
    if "_" in pool:  # The name of every service of a stack has an underscore, and that of a pool never.
        raise invalid_value(
            text, f"this resizes a pool. For a service, use {suggest('cluster replicas SERVICE=N')}"
        )
    if not pool or not size.isdecimal() or len(size) > 5:
        raise invalid_value(text, "expected POOL=N, such as general=6")
    return pool, int(size)
