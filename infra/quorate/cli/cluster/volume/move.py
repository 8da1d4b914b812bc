"""`quorate cluster volume move`: move a volume to another zone."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster.volume.operation import (
    VolumeCommand,
    add_name,
    identifier,
    new_parser,
)
from quorate.cli.command import Parser
from quorate.contract.volume_requests import (
    MOVE,
    VolumeRequest,
)

DESCRIPTION = """\
Copy a volume to another zone without losing a write. Its service is stopped
during the second of two snapshots, and then starts in the new zone. The old
volume is retired, not deleted."""
EXAMPLES = """\
quorate cluster volume move shop_db --zone use1-az2 --check
quorate cluster volume move shop_db --zone use1-az2"""


def parser() -> Parser:
    parser = new_parser("move", move, DESCRIPTION, EXAMPLES)
    add_name(parser)
    parser.add_argument("--zone", type=identifier, required=True, metavar="ID", help="Zone ID to move to")
    return parser


def run(argv: Sequence[str]) -> int:
    return move(parser().parse_args(argv))


def move(arguments: argparse.Namespace) -> int:
    return _Move(arguments).run(VolumeRequest("", MOVE, arguments.name, zone=arguments.zone))


class _Move(VolumeCommand):
    unchanged = "it is already in that zone"
