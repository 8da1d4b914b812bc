"""`quorate image roll-back`: return to the previous AMIs."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.publish_images import print_outcomes
from quorate.cli.image.target import select_target

DESCRIPTION = """\
Make a cluster's new instances boot the previous AMIs. Running nodes do not
change. A second rollback undoes the first."""
EXAMPLES = """\
quorate image roll-back --check
quorate image roll-back worker --cluster shop-prod"""


def parser() -> Parser:
    """Describe the command's arguments."""
    command = new_parser("quorate image roll-back", DESCRIPTION, EXAMPLES)
    options.add_roles(command, "those that the stack uses")
    options.add_target(command, repeatable=False)
    options.add_region(command)
    options.add_parameter_options(command)
    return command


def run(argv: Sequence[str]) -> int:
    """Parse the arguments and run the command."""
    with on_interrupt("Some roles may have been rolled back. Use --check before you repeat it"):
        return roll_back(parser().parse_args(argv))


def roll_back(arguments: argparse.Namespace) -> int:
    """Roll back the cluster's labels, or the parameters if no cluster is selected."""
    from quorate.contract.engines import is_older
    from quorate.operations.image import publish
    from quorate.operations.image.amis import ImageRegion
    from quorate.operations.image.compatibility import read_traits, require_no_downgrade

    target = select_target(arguments)
    region = ImageRegion.of(target.region(arguments))
    roles, cluster = arguments.roles or target.roles, next(iter(target.clusters), "")
    check = getattr(arguments, "check", False)
    if not check:
        announce_account("images", region.name)
    if cluster and "manager" in roles:
        (plan,) = publish.roll_back(["manager"], region, arguments.prefix, cluster, check=True)
        traits = read_traits(region.name, [plan["image"], plan["previous"]])
        # The check lists instances, which fails in a zone outage. Other rollbacks must not depend on that.
        if is_older(traits[plan["image"]].engine, traits[plan["previous"]].engine, major=True):
            require_no_downgrade(region.name, cluster, traits[plan["image"]])
    outcomes = publish.roll_back(roles, region, arguments.prefix, cluster, check=check)
    print_outcomes(outcomes, as_json=arguments.json, check=check)
    return 0
