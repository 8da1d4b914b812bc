"""`quorate cluster volume adopt`: take over the volumes of another cluster."""

from __future__ import annotations

import argparse
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.cluster.volume.operation import (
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
from quorate.suggestions import Target, suggest

if TYPE_CHECKING:
    from quorate.cluster.volumes.ownership import Adoption
    from quorate.swarm.state.ebs import EbsSnapshot, EbsVolume

DESCRIPTION = """\
Take over the detached volumes and the snapshots of another cluster, such as a
destroyed one. Run it before you deploy their services. Needs recoveryPolicy in
addition to operatorPolicy. A new cluster with the same name finds its volumes
without this command."""
EXAMPLES = """\
quorate cluster volume adopt --from shop-old --check
quorate cluster volume adopt --from shop-old shop_db
quorate cluster volume adopt --from shop-old --snapshots-only"""


def parser() -> Parser:
    parser = new_parser("adopt", adopt, DESCRIPTION, EXAMPLES)
    parser.add_argument("names", type=volume_name, nargs="*", metavar="NAME", help="Volumes (default: all)")
    parser.add_argument(
        "--from", dest="owner", type=identifier, required=True, metavar="CLUSTER", help="Their cluster's name"
    )
    part = parser.add_mutually_exclusive_group()
    part.add_argument(
        "--snapshots-only",
        action="store_true",
        help="Leave the volumes, such as those in a zone that is down. Restore them afterwards",
    )
    part.add_argument(
        "--retired", action="store_true", help="Take the volumes as retired copies, which no task gets"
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

    def run(self, wanted: VolumeRequest) -> int:
        """Let an earlier adoption end first: its request does not say which names and options it was for."""
        self.client.require_enabled()
        if not self.arguments.check and (earlier := self.client.interrupted(wanted)):
            self.client.acknowledge(self.client.wait(earlier).request)
        return super().run(wanted)

    def refine(self, preview: VolumeOperation) -> VolumeOperation:
        from quorate.cluster.volumes.ownership import find_adoptable

        owner = self.arguments.owner
        names = set(self.arguments.names)
        snapshots_only = self.arguments.snapshots_only
        retired = self.arguments.retired
        found = find_adoptable(self.client, owner, names, snapshots_only=snapshots_only, retired=retired)
        self._adoption, role = found, (" as a retired copy" if retired else "")
        effects = [
            f"take over {ebs.name} ({ebs.id}, {ebs.size} GiB in {ebs.zone}){role}" for ebs in found.volumes
        ]
        if found.snapshots:
            effects.append(
                f"take over the snapshots of {', '.join(sorted({s.name for s in found.snapshots}))}"
            )
        self._require_known(names, {ebs.name for ebs in found.volumes} | {s.name for s in found.snapshots})
        notes = tuple(self._notes(found))
        request = replace(preview.request, volume_ids=tuple(ebs.id for ebs in found.volumes))
        self._preview = replace(preview, request=request, effects=(*effects, *preview.effects), notes=notes)
        return self._preview

    def _notes(self, found: Adoption) -> Iterator[str]:
        owner = self.arguments.owner
        plan = self.client.table.plan()
        registry = self.client.registry()
        if (found.volumes or found.snapshots) and self.client.ebs.is_running(owner):
            names = sorted({ebs.name for ebs in found.volumes} | {s.name for s in found.snapshots})
            options = ["--snapshots-only"] if self.arguments.snapshots_only else []
            adopt = Target(owner, self.arguments.region).command_line(
                "cluster volume adopt --from", self.client.table.cluster, *names, *options
            )
            yield (
                f"cluster {owner} is still running, and loses access to this data. To give it back, run "
                f"`{adopt}`"
            )
        for ebs in found.volumes:
            if found.retired:
                yield (
                    "to use its data, run "
                    f"{suggest('cluster volume snapshot', ebs.name, '--retired-volume', ebs.id)}"
                )
            elif plan and ebs.zone not in plan.zones:
                yield (
                    f"{ebs.name} is outside this cluster's zones: run "
                    f"{suggest('cluster volume move', ebs.name, '--zone', 'ID')}"
                )
        for name in sorted({snapshot.name for snapshot in found.snapshots}):
            if self.arguments.snapshots_only and not registry.active(name):
                yield (
                    f"{name} has no volume yet: run {suggest('cluster volume restore', name, '--zone', 'ID')}"
                )

    def _require_known(self, names: set[str], adoptable: set[str]) -> None:
        """Tell a mistyped name from a repeated command."""
        ebs = self.client.ebs
        cluster = self.client.table.cluster
        volumes = [] if self.arguments.snapshots_only else ebs.tagged_volumes(cluster)
        own: list[EbsVolume | EbsSnapshot] = [*volumes, *ebs.snapshots(cluster)]
        known = adoptable | {item.name for item in own}
        if names - known or not known:
            kinds = ["snapshot"] if self.arguments.snapshots_only else ["volume", "snapshot"]
            missing = " ".join([" or ".join(kinds), *sorted(names - known)[:1]])
            raise Failed(
                f"cluster {self.arguments.owner} has no {missing} in this region. Check the tag "
                "quorate:data-of of your EBS volumes"
            )

    def authorize(self, preview: VolumeOperation) -> None:
        from quorate.cluster.volumes.ownership import authorize_adoption

        authorize_adoption(self.client, self._adoption)

    def prepare(self) -> None:
        from quorate.cluster.volumes.ownership import take_over

        with on_interrupt(self.interruption()):
            take_over(self.client, self._adoption)

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        return self._preview or operation

    def summary(self, operation: VolumeOperation) -> str:
        return f"adopted the data of {self.arguments.owner}. {suggest('cluster volume list')} shows it"
