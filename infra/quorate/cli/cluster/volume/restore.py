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
    VolumeOperation,
    VolumeRequest,
)
from quorate.errors import UsageError

DESCRIPTION = """\
Create a volume from a snapshot, and restart the service on it. The volume that
it replaces is retired, not deleted, and its task is killed. With --zone, this
also works while the original zone is down.

Repeating a restore keeps the writes since, unless you pass --replace. To undo
one, run `quorate cluster volume snapshot NAME --retired`, and restore that."""
EXAMPLES = """\
quorate cluster volume restore shop_db --check
quorate cluster volume restore shop_db --zone use1-az2 --yes
quorate cluster volume restore shop_db --snapshot snap-0a1b --as shop_copy"""


def parser() -> Parser:
    parser = new_parser("restore", restore, DESCRIPTION, EXAMPLES)
    add_name(parser)
    parser.add_argument("--snapshot", type=identifier, metavar="ID", help="Snapshot ID, or latest (default)")
    parser.add_argument("--zone", type=identifier, metavar="ID", help="Zone ID (default: the volume's zone)")
    result = parser.add_mutually_exclusive_group()
    result.add_argument(
        "--as", dest="new_name", type=volume_name, metavar="NEW", help="Create a copy under this name instead"
    )
    result.add_argument(
        "--replace", type=identifier, metavar="ID", help="The current volume's ID, to restore it once more"
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return restore(parser().parse_args(argv))


def restore(arguments: argparse.Namespace) -> int:
    name, origin = (arguments.new_name, arguments.name) if arguments.new_name else (arguments.name, "")
    if name == origin:
        raise UsageError(f"--as {name} needs a new name. Omit it to replace the volume")
    zone = arguments.zone or ""
    snapshot = "" if arguments.snapshot in {None, "latest"} else arguments.snapshot
    return _Restore(arguments).run(
        VolumeRequest("", RESTORE, name, origin=origin, zone=zone, snapshot=snapshot)
    )


class _Restore(VolumeCommand):
    unchanged = "it is already restored, so nothing changed"

    def refine(self, preview: VolumeOperation) -> VolumeOperation:
        from quorate.cluster.volumes.repeated_restore import without_repetition

        chosen = self.arguments.snapshot not in {None, "latest"}
        return without_repetition(self.client, preview, chosen=chosen, replaces=self.arguments.replace or "")
