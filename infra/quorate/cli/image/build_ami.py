"""`quorate image ami`: build AMIs without publishing them."""

from __future__ import annotations

import argparse
import json
from collections.abc import Sequence
from dataclasses import replace

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.target import select_account

DESCRIPTION = """\
Build AMIs from the pinned versions and write their manifests to .images.
No cluster uses them until you run `quorate image publish`."""
EXAMPLES = """\
quorate image ami
quorate image ami worker"""


def parser() -> Parser:
    command = new_parser("quorate image ami", DESCRIPTION, EXAMPLES)
    options.add_roles(command)
    options.add_build_options(command)
    options.add_without_ssm_agent(command)
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt(options.BUILD_INTERRUPTED):
        return ami(parser().parse_args(argv))


def ami(arguments: argparse.Namespace) -> int:
    """Build each role's AMI and print its ID in each region."""
    from quorate.image.build import build_ami
    from quorate.image.variables import read_variables

    target = select_account()
    shop = replace(options.workshop(arguments), tags=target.tags, network=target.network)
    shop.packer.require_programs()
    announce_account("images", read_variables("region", options.variables(arguments))["region"])
    for role in arguments.roles or options.ROLES:
        manifest = build_ami(shop, role, without_ssm_agent=arguments.without_ssm_agent)
        amis = json.loads(manifest.read_text())["amis"]
        print(f"{role}: {', '.join(f'{region} {image}' for region, image in amis.items())}")
    print("Not published yet. Next: quorate image publish")
    return 0
