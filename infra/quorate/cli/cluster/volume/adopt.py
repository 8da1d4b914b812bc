"""`quorate cluster volume adopt`: take over the volumes of another cluster."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.cluster.volume.operation import (
    PROGRAM,
    VolumeCommand,
    identifier,
    new_parser,
    volume_name,
)
from quorate.cli.command import Parser, on_interrupt
from quorate.contract.volume_requests import (
    ADOPT,
    VolumeOperation,
    VolumeRequest,
)
from quorate.errors import Failed

if TYPE_CHECKING:
    from quorate.operations.cluster.volumes.ownership import Adoption
    from quorate.swarm.state.ebs import EbsSnapshot, EbsVolume

DESCRIPTION = """\
Take over the detached volumes and the snapshots of another cluster, such as a
destroyed one. Run it before you deploy their services. Needs recoveryPolicy in
addition to operatorPolicy. A new cluster with the same name finds its volumes
without this command."""
EXAMPLES = """\
quorate cluster volume adopt --from shop-old --check
quorate cluster volume adopt --from shop-old shop_db"""


def parser() -> Parser:
    parser = new_parser("adopt", adopt, DESCRIPTION, EXAMPLES)
    parser.add_argument("names", type=volume_name, nargs="*", metavar="NAME", help="Volumes (default: all)")
    parser.add_argument(
        "--from", dest="owner", type=identifier, required=True, metavar="CLUSTER", help="Their cluster's name"
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return adopt(parser().parse_args(argv))


def adopt(arguments: argparse.Namespace) -> int:
    return _Adopt(arguments).run(VolumeRequest("", ADOPT, origin=arguments.owner))


class _Adopt(VolumeCommand):
    interrupted = "Repeat the command to complete the adoption"
    unchanged = "that cluster has nothing left to adopt"
    _adoption: Adoption
    _preview: VolumeOperation | None = None

    def refine(self, preview: VolumeOperation) -> VolumeOperation:
        from quorate.operations.cluster.volumes.ownership import find_adoptable

        owner, names = self.arguments.owner, set(self.arguments.names)
        found = self._adoption = find_adoptable(self.client, owner, names)
        effects = [f"take over {ebs.name} ({ebs.id}, {ebs.size} GiB in {ebs.zone})" for ebs in found.volumes]
        if found.snapshots:
            effects.append(
                f"take over the snapshots of {', '.join(sorted({s.name for s in found.snapshots}))}"
            )
        self._require_known(names, {ebs.name for ebs in found.volumes} | {s.name for s in found.snapshots})
        plan = self.client.table.plan()
        notes = tuple(
            f"{ebs.name} is outside this cluster's zones: run `{PROGRAM} move {ebs.name} --zone ID`"
            for ebs in found.volumes
            if plan and ebs.zone not in plan.zones
        )
        request = replace(preview.request, volume_ids=tuple(ebs.id for ebs in found.volumes))
        self._preview = replace(preview, request=request, effects=(*effects, *preview.effects), notes=notes)
        return self._preview

    def _require_known(self, names: set[str], adoptable: set[str]) -> None:
        """Tell a mistyped name from a repeated command."""
        ebs, cluster = self.client.ebs, self.client.table.cluster
        own: list[EbsVolume | EbsSnapshot] = [*ebs.tagged_volumes(cluster), *ebs.snapshots(cluster)]
        known = adoptable | {item.name for item in own}
        if names - known or not known:
            missing = f"volume or snapshot {min(names - known)}" if names else "volumes or snapshots"
            raise Failed(
                f"cluster {self.arguments.owner} has no {missing} in this region. Check the tag "
                "quorate:data-of of your EBS volumes"
            )

    def prepare(self) -> None:
        from quorate.operations.cluster.volumes.ownership import take_over

        with on_interrupt(self.interrupted):
            take_over(self.client, self._adoption)

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        return self._preview or operation

    def summary(self, operation: VolumeOperation) -> str:
        return f"adopted the data of {self.arguments.owner}. `{PROGRAM} list` shows it"
