"""`quorate cluster volume detach`: detach a volume from its node."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster.volume.operation import (
    VolumeCommand,
    add_name,
    new_parser,
)
from quorate.cli.command import Parser
from quorate.contract.volume_requests import (
    DETACH,
    VolumeOperation,
    VolumeRequest,
)

DESCRIPTION = """\
Detach a volume that no task needs. With --force, take it from a node that does
not release it: like a power cut, this loses unsynced writes. A task that needs
the volume then gets it again."""
EXAMPLES = """\
quorate cluster volume detach shop_db
quorate cluster volume detach shop_db --force"""


def parser() -> Parser:
    parser = new_parser("detach", detach, DESCRIPTION, EXAMPLES)
    add_name(parser)
    parser.add_argument("--force", action="store_true", help="Do not wait for the node to release the volume")
    return parser


def run(argv: Sequence[str]) -> int:
    return detach(parser().parse_args(argv))


def detach(arguments: argparse.Namespace) -> int:
    return _Detach(arguments).run(VolumeRequest("", DETACH, arguments.name, force=arguments.force))


class _Detach(VolumeCommand):
    unchanged = "it is not attached"

    def summary(self, operation: VolumeOperation) -> str:
        return f"{operation.request.name} was detached from {operation.request.node}"
