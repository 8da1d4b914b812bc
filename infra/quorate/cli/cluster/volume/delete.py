"""`quorate cluster volume delete`: delete a volume."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import replace

from quorate.cli.cluster.volume.operation import (
    VolumeCommand,
    add_name,
    new_parser,
)
from quorate.cli.command import Parser
from quorate.contract.volume_requests import (
    DELETE,
    VolumeOperation,
    VolumeRequest,
)
from quorate.suggestions import suggest

DESCRIPTION = """\
Delete a volume that no service mounts, and the retired volumes of its name,
each after a final snapshot. Snapshots are never deleted, so `restore` undoes
this. Needs recoveryPolicy in addition to operatorPolicy."""
EXAMPLES = """\
quorate cluster volume delete shop_db --check
quorate cluster volume delete shop_db --retired"""


def parser() -> Parser:
    parser = new_parser("delete", delete, DESCRIPTION, EXAMPLES)
    add_name(parser)
    parser.add_argument(
        "--retired", action="store_true", help="Delete only the retired volumes, and keep the current one"
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return delete(parser().parse_args(argv))


def delete(arguments: argparse.Namespace) -> int:
    return _Delete(arguments).run(VolumeRequest("", DELETE, arguments.name, retired_only=arguments.retired))


class _Delete(VolumeCommand):
    interrupted = "Repeat the command to complete the deletion"
    unchanged = "nothing to delete"

    def authorize(self, preview: VolumeOperation) -> None:
        # The policy matches a tag, so it cannot allow a dry run on a volume that no longer exists.
        for ebs in self.client.ebs.tagged_volumes(self.client.table.cluster):
            if ebs.exists and ebs.id in preview.request.volume_ids:
                self.client.ebs.delete_volume(ebs.id, dry_run=True)

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        from quorate.cluster.volumes.ownership import delete_retired

        request = operation.request
        delete_retired(self.client, request)
        if not operation.snapshot:
            return operation
        options = ["--snapshot", operation.snapshot, "--zone", "ID"]
        if request.retired_only:
            options += ["--as", "NEW"]
        note = f"to get the data back, run {suggest('cluster volume restore', request.name, *options)}"
        return replace(operation, notes=(*operation.notes, note))

    def summary(self, operation: VolumeOperation) -> str:
        request = operation.request
        final = f". Its final snapshot is {operation.snapshot}" if operation.snapshot else ""
        return f"deleted {'the retired volumes of ' if request.retired_only else ''}{request.name}{final}"
