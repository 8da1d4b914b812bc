"""`quorate cluster volume snapshot`: take a snapshot now."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster.volume.operation import (
    PROGRAM,
    VolumeCommand,
    add_name,
    new_parser,
)
from quorate.cli.command import Parser
from quorate.contract.volume_requests import (
    SNAPSHOT,
    VolumeOperation,
    VolumeRequest,
)

DESCRIPTION = """\
Take a crash-consistent snapshot without stopping the service, and wait until
it has completed. Unlike scheduled snapshots, it never expires."""
EXAMPLES = """\
quorate cluster volume snapshot shop_db"""


def parser() -> Parser:
    parser = new_parser("snapshot", snapshot, DESCRIPTION, EXAMPLES, confirms=False)
    add_name(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    return snapshot(parser().parse_args(argv))


def snapshot(arguments: argparse.Namespace) -> int:
    return _Snapshot(arguments).run(VolumeRequest("", SNAPSHOT, arguments.name))


class _Snapshot(VolumeCommand):
    interrupted = f"The snapshot continues. Check it with `{PROGRAM} snapshots`"

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        self.client.wait_for_snapshot(operation.snapshot)
        return operation

    def summary(self, operation: VolumeOperation) -> str:
        return f"snapshot {operation.snapshot} of {operation.request.name} has completed"
