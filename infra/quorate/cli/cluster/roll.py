"""`quorate cluster roll`: replace the outdated nodes of a worker pool."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.command import (
    Parser,
)
from quorate.cli.options import duration, integer

DESCRIPTION = """\
Replace the nodes of a worker pool that have an outdated image or launch
template. Nodes are drained before they are terminated. Nodes that hold local
data are replaced only with --delete-volumes."""
EXAMPLES = """\
quorate cluster roll general --check
quorate cluster roll general --surge 2 --bake-time 5m
quorate cluster roll general --window 'Sat 02:00-04:00 UTC'
quorate cluster roll general --delete-volumes shop_cache"""
RESUME_HINT = "Run the same command with --resume to continue, or `quorate cluster scale POOL=N` to stop"


def parser() -> Parser:
    parser = common.new_parser("roll", roll, DESCRIPTION, EXAMPLES)
    count = integer(1, 10_000)
    parser.add_argument("pool", metavar="POOL", help="Pool name")
    parser.add_argument(
        "--surge",
        type=count,
        default=0,
        metavar="N",
        help="Nodes to launch at a time after the first (default: a quarter of the pool)",
    )
    parser.add_argument(
        "--bake-time",
        type=duration(),
        default=60.0,
        metavar="DURATION",
        help="How long the first new node must be schedulable before an old node is removed (default: 1m)",
    )
    parser.add_argument("--max", type=count, default=0, metavar="N", help="Pause after replacing N nodes")
    parser.add_argument("--resume", action="store_true", help="Continue an interrupted roll")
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
        help="Replace only these zones, instance IDs or hostnames. Each node is terminated before its "
        "replacement is launched",
    )
    playbook.add_options(parser)
    playbook.add_interrupt(parser)
    playbook.add_force(parser)
    playbook.add_delete_volumes(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return roll(parser().parse_args(argv))


def roll(arguments: argparse.Namespace) -> int:
    return playbook.execute(
        "roll",
        arguments,
        resume_hint=RESUME_HINT,
        pool=arguments.pool,
        only=arguments.only,
        surge=arguments.surge,
        bake_seconds=arguments.bake_time,
        most=arguments.max,
        resume=arguments.resume,
        window=arguments.window,
        interrupt=arguments.interrupt,
        force=getattr(arguments, "force", False),
        **playbook.volume_consent(arguments),
    )
