"""`quorate cluster volume import`: turn a local volume into a durable one."""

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
from quorate.cli.options import integer
from quorate.contract.volume_options import DRIVER, VolumeOptions
from quorate.contract.volume_requests import (
    IMPORT,
    VolumeOperation,
    VolumeRequest,
)
from quorate.suggestions import suggest

DESCRIPTION = """\
Stop the service, copy a local volume into a new durable one, verify the copy,
and take a snapshot. Only then is the local volume removed, and the service
started on the copy. From a node without the volume plugin, or into another
zone, the data is streamed through this machine at about 25 minutes per GiB,
which --timeout does not limit. Needs the same access as `quorate cluster
shell`."""
EXAMPLES = """\
quorate cluster volume import shop_db --check
quorate cluster volume import shop_db --size 50
quorate cluster volume import shop_db --node ip-10-0-4-7"""


def parser() -> Parser:
    parser = new_parser("import", import_volume, DESCRIPTION, EXAMPLES)
    add_name(parser)
    parser.add_argument(
        "--node",
        type=identifier,
        help="Hostname, instance ID or node ID, if the volume exists on several nodes",
    )
    parser.add_argument(
        "--size",
        type=integer(1, 65536),
        metavar="GIB",
        help="Size of the durable volume (default: twice the data, and at least 10)",
    )
    parser.add_argument("--zone", type=identifier, metavar="ID", help="Zone ID (default: that of the node)")
    return parser


def run(argv: Sequence[str]) -> int:
    return import_volume(parser().parse_args(argv))


def import_volume(arguments: argparse.Namespace) -> int:
    request = VolumeRequest("", IMPORT, arguments.name, node=arguments.node or "", zone=arguments.zone or "")
    return _Import(arguments).run(request)


class _Import(VolumeCommand):
    unchanged = "it is already durable"
    _estimate: tuple[str, ...] = ()

    def interruption(self) -> str:
        return (
            "The service stays stopped until you repeat the command, or run "
            f"{suggest('cluster volume cancel')}"
        )

    def __init__(self, arguments: argparse.Namespace) -> None:
        from quorate.cluster.volumes.local_volume import ImportSteps

        super().__init__(arguments)
        self._steps = ImportSteps(self.client)

    def refine(self, preview: VolumeOperation) -> VolumeOperation:
        from quorate.cluster.volumes.local_volume import choose_size, describe_stream, measure

        if not preview.effects:
            return preview
        used = measure(self.client, preview.request)
        size = choose_size(used, self.arguments.size)
        effects = (f"create a volume of {size} GiB for {used / 2**20:,.0f} MiB of data", *preview.effects)
        request = replace(preview.request, options=VolumeOptions(size))
        self._estimate = (describe_stream(used),) if request.is_streamed else ()
        return replace(preview, request=request, effects=effects, notes=(*self._estimate, *preview.notes))

    def prepare(self) -> None:
        for text in self._estimate if self.arguments.yes else ():
            self.client.report(self.arguments.name, text)

    def take_part(self, operation: VolumeOperation) -> None:
        self._steps(operation)

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        size = operation.request.options.size if operation.request.options else "GIB"
        definition = f"{{driver: {DRIVER}, driver_opts: {{size: {size}}}}}"
        return replace(operation, notes=(*operation.notes, f"in the Compose file, define it as {definition}"))
