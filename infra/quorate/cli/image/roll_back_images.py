"""`quorate image roll-back`: return to the previous AMIs."""

from __future__ import annotations

import argparse
import re
from collections.abc import Sequence

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.publish_images import print_outcomes
from quorate.cli.image.target import select_region, select_target
from quorate.cli.options import invalid_value

DESCRIPTION = """\
Make a cluster's new instances boot the previous AMIs. Running nodes do not
change. Repeating a rollback changes nothing; `publish` undoes it."""
EXAMPLES = """\
quorate image roll-back --check
quorate image roll-back worker --cluster shop-prod"""


def parser() -> Parser:
    command = new_parser("quorate image roll-back", DESCRIPTION, EXAMPLES)
    options.add_roles(command, "those that the stack uses")
    options.add_target(command, repeatable=False)
    command.add_argument(
        "--from",
        dest="only_from",
        action="append",
        type=_image_id,
        metavar="AMI",
        help="Roll back a role only if this is its current image. Repeat it for each role",
    )
    options.add_region(command)
    options.add_parameter_options(command)
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt("Some roles may have been rolled back. Run the command again to finish"):
        return roll_back(parser().parse_args(argv))


def roll_back(arguments: argparse.Namespace) -> int:
    """Roll back the cluster's labels, or the parameters if no cluster is selected."""
    from quorate.image import publish
    from quorate.image.amis import ImageRegion
    from quorate.image.compatibility import require_safe_rollback

    target = select_target(arguments)
    region = ImageRegion.of(select_region(target, arguments))
    roles = arguments.roles or target.roles
    cluster = next(iter(target.clusters), "")
    prefix = target.prefix(arguments.prefix, region.name, cluster)
    check = arguments.check
    only_from = arguments.only_from or ()
    if not check:
        announce_account("images", region.name)
    if cluster:
        plans = publish.roll_back(roles, region, prefix, cluster, check=True, only_from=only_from)
        require_safe_rollback(region.name, cluster, plans)
    outcomes = publish.roll_back(roles, region, prefix, cluster, check=check, only_from=only_from)
    print_outcomes(outcomes, as_json=arguments.json, check=check)
    return 0


def _image_id(text: str) -> str:
    if not re.fullmatch(r"ami-[0-9a-f]{8,17}", text):
        raise invalid_value(text, "expected an AMI ID, such as ami-0123456789abcdef0")
    return text
