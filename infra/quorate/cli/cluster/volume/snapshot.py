"""`quorate cluster volume snapshot`: take a snapshot now."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import replace

from quorate.cli.cluster.volume.operation import (
    VolumeCommand,
    add_name,
    identifier,
    new_parser,
)
from quorate.cli.command import Parser
from quorate.contract.durable_volumes import Role
from quorate.contract.volume_requests import (
    SNAPSHOT,
    VolumeOperation,
    VolumeRequest,
)
from quorate.errors import Failed
from quorate.suggestions import suggest

DESCRIPTION = """\
Take a crash-consistent snapshot without stopping the service, and wait until
it has completed. Unlike scheduled snapshots, it never expires.

To undo a restore, take a snapshot of the retired volume, and restore that."""
EXAMPLES = """\
quorate cluster volume snapshot shop_db
quorate cluster volume snapshot shop_db --retired"""


def parser() -> Parser:
    parser = new_parser("snapshot", snapshot, DESCRIPTION, EXAMPLES, confirms=False)
    add_name(parser)
    source = parser.add_mutually_exclusive_group()
    source.add_argument("--retired", action="store_true", help="Use the latest retired volume of this name")
    source.add_argument("--retired-volume", type=identifier, metavar="ID", help="Use this retired volume")
    return parser


def run(argv: Sequence[str]) -> int:
    return snapshot(parser().parse_args(argv))


def snapshot(arguments: argparse.Namespace) -> int:
    command = _Snapshot(arguments)
    retired = command.latest_retired() if arguments.retired else arguments.retired_volume or ""
    return command.run(VolumeRequest("", SNAPSHOT, arguments.name, retired_volume=retired))


class _Snapshot(VolumeCommand):
    def interruption(self) -> str:
        return f"The snapshot continues. Check it with {suggest('cluster volume snapshots')}"

    def latest_retired(self) -> str:
        self.client.require_enabled()
        name = self.arguments.name
        retired = [v for v in self.client.registry().named(name) if v.role is Role.RETIRED and v.ready]
        if not retired:
            raise Failed(f"{name} has no retired volume with data. Check {suggest('cluster volume list')}")
        return max(retired, key=lambda volume: volume.serial).volume_id

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        self.client.wait_for_snapshot(operation.snapshot)
        if not (retired := operation.request.retired_volume):
            return operation
        restore = suggest("cluster volume restore", operation.request.name, "--snapshot", operation.snapshot)
        note = f"to return to the data of {retired}, run {restore}. Add --as NEW for a copy instead"
        return replace(operation, notes=(*operation.notes, note))

    def summary(self, operation: VolumeOperation) -> str:
        return f"snapshot {operation.snapshot} of {operation.request.name} has completed"
