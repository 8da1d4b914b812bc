"""`quorate image disk`: build disks for local VMs."""

from __future__ import annotations

import argparse
import json
from collections.abc import Sequence

from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options

DESCRIPTION = """\
Build the node images as disks for local VMs.
Requires Linux, root, Packer, mmdebstrap and QEMU."""
EXAMPLES = """\
quorate image disk
quorate image disk worker --accelerator kvm"""


def parser() -> Parser:
    command = new_parser("quorate image disk", DESCRIPTION, EXAMPLES)
    options.add_roles(command)
    options.add_build_options(command)
    options.add_without_ssm_agent(command)
    command.add_argument(
        "--accelerator", default="tcg", choices=["tcg", "kvm"], help="QEMU accelerator (default: tcg)"
    )
    command.add_argument("--fresh-base", action="store_true", help="Rebuild the base disk")
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt(options.BUILD_INTERRUPTED):
        return disk(parser().parse_args(argv))


def disk(arguments: argparse.Namespace) -> int:
    """Build each role's disk, and print its path, size and checksum."""
    from quorate.image.build import build_disk

    shop = options.workshop(arguments)
    shop.packer.require_programs()
    for role in arguments.roles or options.ROLES:
        built = build_disk(
            shop,
            role,
            accelerator=arguments.accelerator,
            fresh_base=arguments.fresh_base,
            without_ssm_agent=arguments.without_ssm_agent,
        )
        facts = json.loads(built.manifest.read_text())["disk"]
        print(f"{built.image}  {facts['bytes'] / 2**20:.0f} MiB  sha256:{facts['sha256'][:16]}…")
    return 0
