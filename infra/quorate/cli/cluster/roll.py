"""`quorate cluster roll`: replace the outdated managers, or the outdated nodes of a pool."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import (
    Parser,
)
from quorate.cli.options import duration, integer
from quorate.errors import UsageError
from quorate.suggestions import suggest

DESCRIPTION = """\
Replace the nodes of a worker pool that have an outdated image or launch
template. Nodes are drained before they are terminated. Nodes that hold local
data are replaced only with --delete-volumes.

With --managers, the steward takes a backup if backups are configured, and
replaces the outdated managers one at a time, with the leader last. It
continues if you interrupt the command."""
EXAMPLES = """\
quorate cluster roll --managers
quorate cluster roll general --check
quorate cluster roll general --surge 2 --bake-time 5m
quorate cluster roll general --window 'Sat 02:00-04:00 UTC'
quorate cluster roll general --delete-volumes shop_cache"""
POOL_OPTIONS = ("surge", "bake_time", "max", "window", "only")


def parser() -> Parser:
    parser = common.new_parser("roll", roll, DESCRIPTION, EXAMPLES)
    count = integer(1, 10_000)
    parser.add_argument("pool", nargs="?", metavar="POOL", help="Pool name")
    parser.add_argument("--managers", action="store_true", help="Roll the managers instead of a pool")
    parser.add_argument(
        "--surge",
        type=count,
        default=0,
        metavar="N",
        help="Nodes to launch at a time after the first (default: a quarter of the pool)",
    )
    parser.add_argument("--max", type=count, default=0, metavar="N", help="Pause after replacing N nodes")
    parser.add_argument(
        "--window",
        default="",
        metavar="TIMES",
        help="Replace nodes only in this maintenance window, and wait outside it",
    )
    parser.add_argument(
        "--only",
        nargs="+",
        default=(),
        metavar="ZONE|NODE",
        help="Replace only these zones or nodes. Each node is terminated before its replacement is launched",
    )
    add_replacement_options(parser)
    return parser


def add_replacement_options(parser: Parser) -> None:
    """Add the options that `roll`, `replace` and `upgrade` share."""
    parser.add_argument(
        "--bake-time",
        type=duration(),
        default=60.0,
        metavar="DURATION",
        help="How long the first new worker must be schedulable before an old one is removed (default: 1m)",
    )
    parser.add_argument(
        "--resume", action="store_true", help="Continue an interrupted replacement of workers"
    )
    playbook.add_options(parser, "Timeout for each launch, drain and manager replacement")
    playbook.add_interrupt(parser)
    playbook.add_force(parser)
    playbook.add_delete_volumes(parser)


def run(argv: Sequence[str]) -> int:
    return roll(parser().parse_args(argv))


def roll(arguments: argparse.Namespace) -> int:
    if arguments.managers == (arguments.pool is not None):
        raise UsageError(
            f"specify either a POOL or --managers. To roll everything, run {suggest('cluster upgrade')}"
        )
    if arguments.managers:
        for name in POOL_OPTIONS:
            if getattr(arguments, name) != parser().get_default(name):
                raise UsageError(f"--{name.replace('_', '-')} applies only to pools. Omit it with --managers")
        return playbook.execute("roll-managers", arguments)
    hint = f"Run the same command with --resume to continue, or {suggest('cluster scale POOL=N')} to stop"
    return playbook.execute("roll", arguments, resume_hint=hint)
