"""`quorate cluster replace`: replace one manager or worker."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.cluster.roll import add_replacement_options
from quorate.cli.command import Parser
from quorate.suggestions import suggest

DESCRIPTION = """\
Replace one manager or worker with a new instance, even if it is up to date.
The successor joins first, unless the worker's pool is at its max. A node that
holds local data is replaced only with --delete-volumes."""
EXAMPLES = """\
quorate cluster replace manager-use1-az1-1 --check
quorate cluster replace ip-10-0-4-7
quorate cluster replace i-0a1b --delete-volumes shop_cache"""


def parser() -> Parser:
    parser = common.new_parser("replace", replace, DESCRIPTION, EXAMPLES)
    parser.add_argument("node", metavar="NODE", help="Hostname, instance ID, slot or node ID")
    add_replacement_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return replace(parser().parse_args(argv))


def replace(arguments: argparse.Namespace) -> int:
    hint = (
        f"A manager's replacement continues: watch it with {suggest('cluster follow')}. For a worker, run "
        f"the same command with --resume, or {suggest('cluster scale POOL=N')} to stop"
    )
    return playbook.execute("replace", arguments, resume_hint=hint, nodes=[arguments.node])
