"""`quorate image prune`: list or delete old, unused AMIs."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.target import select_account, select_region
from quorate.cli.json_output import print_json
from quorate.plurals import counted

DESCRIPTION = """\
List old AMIs that are not published, in use or shared.
With --yes, delete them and their snapshots."""
EXAMPLES = """\
quorate image prune
quorate image prune --newest 1 --days 7 --yes"""


def parser() -> Parser:
    command = new_parser("quorate image prune", DESCRIPTION, EXAMPLES)
    options.add_region(command)
    options.add_parameter_options(command)
    command.add_argument("--newest", type=int, default=3, help="Images to keep per role (default: 3)")
    command.add_argument("--days", type=int, default=14, help="Keep images younger than this (default: 14)")
    command.add_argument(
        "--built-for", metavar="CLUSTER", help="Consider only the images that were built for this cluster"
    )
    command.add_argument("--yes", action="store_true", help="Delete the images")
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt("Run the command again to see which images remain"):
        return prune(parser().parse_args(argv))


def prune(arguments: argparse.Namespace) -> int:
    """Apply the retention rule and print the decision for each image."""
    from quorate.image import publish
    from quorate.image.amis import ImageRegion
    from quorate.image.retention import RetentionRule

    rule = RetentionRule(arguments.newest, arguments.days)
    target = select_account()
    owner = arguments.built_for
    region = ImageRegion.of(select_region(target, arguments))
    delete = arguments.yes and not arguments.check
    if delete:
        announce_account("images", region.name)
    decisions = publish.prune(
        region,
        options.ROLES,
        rule,
        prefix=target.prefix(arguments.prefix, region.name),
        really=delete,
        built_for=owner,
    )
    if arguments.json:
        images = [
            {"image": decision.image.id, "name": decision.image.name, "stays": decision.stays}
            for decision in decisions
        ]
        print_json({"removed": delete, "images": images})
        return 0
    action = "deleted" if delete else "would be deleted by --yes"
    for decision in decisions:
        print(f"{decision.image.id}  {decision.image.name}  {decision.stays or action}")
    print(
        f"{sum(decision.stays is None for decision in decisions)} of "
        f"{counted(len(decisions), 'image')} {action}"
    )
    return 0
