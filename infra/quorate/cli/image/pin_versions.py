"""`quorate image pin`: update the versions that builds use."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.target import select_account, select_region

LABELS = {"base": "base AMI", "engine": "engine", "ssm-agent": "SSM agent"}

DESCRIPTION = """\
Write the latest Debian AMI, tested Docker Engine and SSM agent to the image
variables. Review and commit the change. Managers cannot return to an older
engine, so only `pin engine` selects a new major version."""
EXAMPLES = """\
quorate image pin
quorate image pin engine"""


def parser() -> Parser:
    command = new_parser("quorate image pin", DESCRIPTION, EXAMPLES)
    command.add_argument(
        "what", nargs="?", default="all", choices=["all", *LABELS], help="Pin to update (default: all)"
    )
    options.add_variables(command)
    options.add_region(command)
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt("Run the command again to update the remaining pins"):
        return pin(parser().parse_args(argv))


def pin(arguments: argparse.Namespace) -> int:
    """Update the selected pins and print each change."""
    from quorate.image.pin import update_pin

    region = select_region(select_account(), arguments) if arguments.what in ("all", "base") else ""
    for name in LABELS if arguments.what == "all" else [arguments.what]:
        old, new = update_pin(name, options.variables(arguments), region, keep_major=arguments.what == "all")
        print(f"{LABELS[name]}: " + (f"{new} (unchanged)" if old == new else f"{old or 'none'} -> {new}"))
    return 0
