"""`quorate image base`: build the base disk for local builds."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options

DESCRIPTION = """\
Build the plain Debian disk that `quorate image disk` starts from.
Requires Linux, root, mmdebstrap and QEMU."""
EXAMPLES = """\
quorate image base --fresh-base"""


def parser() -> Parser:
    command = new_parser("quorate image base", DESCRIPTION, EXAMPLES)
    options.add_build_options(command)
    command.add_argument("--fresh-base", action="store_true", help="Rebuild the base disk")
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt(options.BUILD_INTERRUPTED):
        return base(parser().parse_args(argv))


def base(arguments: argparse.Namespace) -> int:
    """Build the base disk if needed, and print its path."""
    from quorate.image.base import base_disk
    from quorate.image.platforms import read_platform

    shop = options.workshop(arguments)
    platform = read_platform(shop.packer.vars_folder)
    with shop.paths.one_build():
        print(base_disk(shop.paths, shop.say, fresh=arguments.fresh_base, platform=platform).image)
    return 0
