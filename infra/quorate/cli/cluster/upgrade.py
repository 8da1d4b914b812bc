"""`quorate cluster upgrade`: roll the managers, and then every pool."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import common, playbook
from quorate.cli.cluster.roll import add_replacement_options
from quorate.cli.command import Parser
from quorate.suggestions import suggest

DESCRIPTION = """\
Replace every node that has an outdated image or launch template: first the
managers, then each pool. Nothing changes if a check of any of these rolls
fails. Publish the new images before you run this command. The exit code is 1
unless every node ends up current.

With --unattended, wait for a healthy cluster, take a backup, and test the
images on new nodes first. Nodes are skipped if they hold local data, or if a
service without the label quorate.maintenance=interrupt would stop. A faulty
image is rolled back."""
EXAMPLES = """\
quorate cluster upgrade --check
quorate cluster upgrade
quorate cluster upgrade --unattended
quorate cluster upgrade --interrupt --delete-volumes shop_cache"""


def parser() -> Parser:
    parser = common.new_parser("upgrade", upgrade, DESCRIPTION, EXAMPLES)
    parser.add_argument(
        "--unattended", action="store_true", help="Run from a scheduler, and finish any interrupted run"
    )
    add_replacement_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return upgrade(parser().parse_args(argv))


def upgrade(arguments: argparse.Namespace) -> int:
    if arguments.unattended:
        from quorate.cli.cluster.unattended import upgrade_unattended

        return upgrade_unattended(arguments)
    hint = (
        f"A manager roll continues unless you run {suggest('cluster cancel')}. To finish the upgrade, run "
        "the same command with --resume"
    )
    return playbook.execute("upgrade", arguments, resume_hint=hint)
