"""`quorate cluster volume restore`: replace a volume with one of its snapshots."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster.volume.operation import (
    VolumeCommand,
    add_name,
    identifier,
    new_parser,
    volume_name,
)
from quorate.cli.command import Parser
from quorate.contract.volume_requests import (
    RESTORE,
    VolumeRequest,
)
from quorate.errors import UsageError

DESCRIPTION = """\
Create a volume from a snapshot, and restart the service on it. The volume that
it replaces is retired, not deleted, and its task is killed. With --zone, this
also works while the original zone is down."""
EXAMPLES = """\
quorate cluster volume restore shop_db --check
quorate cluster volume restore shop_db --zone use1-az2 --yes
quorate cluster volume restore shop_db --snapshot snap-0a1b --as shop_copy"""


def parser() -> Parser:
    parser = new_parser("restore", restore, DESCRIPTION, EXAMPLES)
    add_name(parser)
    parser.add_argument("--snapshot", type=identifier, metavar="ID", help="Snapshot ID (default: the latest)")
    parser.add_argument("--zone", type=identifier, metavar="ID", help="Zone ID (default: the volume's zone)")
    parser.add_argument(
        "--as", dest="new_name", type=volume_name, metavar="NEW", help="Create a copy under this name instead"
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return restore(parser().parse_args(argv))


def restore(arguments: argparse.Namespace) -> int:
    name, origin = (arguments.new_name, arguments.name) if arguments.new_name else (arguments.name, "")
    if name == origin:
        raise UsageError(f"--as {name} needs a new name. Omit it to replace the volume")
    zone, snapshot = arguments.zone or "", arguments.snapshot or ""
    return VolumeCommand(arguments).run(
        VolumeRequest("", RESTORE, name, origin=origin, zone=zone, snapshot=snapshot)
    )
