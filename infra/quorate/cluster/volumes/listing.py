"""Collects where a cluster's data is, durable or local, and when it was last copied."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TypeVar

from quorate.client.access.find_nodes import running_nodes
from quorate.cluster.volumes.client import VolumeClient
from quorate.contract.durable_volumes import VOLUMES_ITEM, DurableVolume, Role, VolumeRegistry
from quorate.contract.inventory import MountKind
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.reports import ReportedVolume
from quorate.errors import Unknown
from quorate.swarm.cloud.inventory_store import LISTS, decode
from quorate.swarm.state.ebs import EbsSnapshot, EbsVolume
from quorate.swarm.state.inventories import NodeInventory

_T = TypeVar("_T")

DURABLE = "durable"
_LOCAL_KINDS = {MountKind.VOLUME: "local", MountKind.ANONYMOUS: "anonymous", MountKind.BIND: "bind mount"}


@dataclass(frozen=True)
class ListedVolume:
    """One place with data. `last_snapshot` is a Unix time, 0 if there is none, or None if unknown."""

    name: str
    storage: str
    state: str
    volume_id: str = ""
    zone: str = ""
    size_gib: int | None = None
    used_percent: int | None = None
    instance: str = ""
    node: str = ""
    services: tuple[str, ...] = ()
    last_snapshot: float | None = 0.0
    overdue: bool = False
    waiting: str = ""


@dataclass
class Listing:
    """A cluster's volumes. `unknown` explains each source that could not be read."""

    volumes: list[ListedVolume] = field(default_factory=list)
    unknown: list[str] = field(default_factory=list)

    def read(self, source: str, reader: Callable[[], _T]) -> _T | None:
        try:
            return reader()
        except (Unknown, ValueError) as error:
            self.unknown.append(f"cannot read {source}: {error}")
            return None


def list_volumes(client: VolumeClient) -> Listing:
    """Read every source that responds, because the list is needed most during an outage."""
    table = client.table
    listing = Listing()
    volumes = list(_durable_volumes(client, listing)) if client.is_enabled() else []
    earlier_failures = len(listing.unknown)
    inventories = listing.read("the local volumes", lambda: table.read_item(INVENTORY_ITEM, decode))
    read_failed = len(listing.unknown) > earlier_failures
    if inventories is None and not read_failed:
        listing.unknown.append("the leader has not listed the local volumes yet")
    listing.unknown += [
        f"{instance} may have further local data"
        for instance, inventory in sorted((inventories or {}).items())
        if inventory.truncated
    ]
    volumes += _local_volumes(inventories or {})
    nodes = listing.read("the nodes' names", lambda: running_nodes(table)) or []
    names = {node.instance: node.name for node in nodes}
    named = (replace(volume, node=names.get(volume.instance, "")) for volume in volumes)
    # Among volumes of the same name, the durable one comes first.
    listing.volumes = sorted(
        named, key=lambda volume: (volume.name, volume.storage != DURABLE, volume.instance)
    )
    return listing


def _durable_volumes(client: VolumeClient, listing: Listing) -> Iterator[ListedVolume]:
    table = client.table
    registry = listing.read("the registry", lambda: table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json))
    report = listing.read("the leader's report", table.report)
    snapshots = listing.read("the snapshots", lambda: client.ebs.snapshots(table.cluster))
    tagged = listing.read("the EBS volumes", lambda: client.ebs.tagged_volumes(table.cluster))
    existing = {ebs.id: ebs for ebs in tagged or () if ebs.exists}
    reported = {volume.name: volume for volume in report.volumes} if report else {}
    names = set()
    registered = registry.volumes if registry else ()
    for volume in registered:
        ebs = existing.pop(volume.volume_id, None)
        missing = tagged is not None and not ebs
        if missing and volume.role is Role.RETIRED:
            continue
        names.add(volume.name)
        row = _registered(volume, ebs, reported.get(volume.name), missing=missing)
        yield replace(row, last_snapshot=_latest(snapshots, volume.volume_id, volume.snapshot))
    for ebs in existing.values():
        names.add(ebs.name)
        last = _latest(snapshots, ebs.id)
        yield ListedVolume(
            ebs.name, "unregistered", ebs.state, ebs.id, ebs.zone, ebs.size, last_snapshot=last
        )
    completed = [snapshot for snapshot in snapshots or () if snapshot.completed]
    completed.sort(key=lambda snapshot: snapshot.started)
    latest_by_name = {snapshot.name: snapshot.started for snapshot in completed if snapshot.name not in names}
    for name, started in latest_by_name.items():
        yield ListedVolume(name, "snapshots only", "no volume", last_snapshot=started)


def _registered(
    volume: DurableVolume, ebs: EbsVolume | None, reported: ReportedVolume | None, *, missing: bool
) -> ListedVolume:
    holder = volume.holder
    if not holder and ebs and ebs.attachment:
        holder = ebs.attachment.instance
    if volume.failure or (ebs and ebs.state == "error"):
        state = "failed"
    elif not volume.ready and volume.role is not Role.RETIRED:
        state = "creating"
    elif missing:
        state = "missing"
    elif holder:
        state = "attached"
    else:
        state = "detached"
    row = ListedVolume(
        volume.name,
        DURABLE if volume.role is Role.ACTIVE else volume.role.value,
        state,
        volume.volume_id,
        volume.zone,
        ebs.size if ebs else volume.options.size,
        instance=holder,
    )
    if reported is None or reported.volume_id != volume.volume_id:
        return row
    return replace(
        row,
        used_percent=reported.used_percent,
        services=reported.services,
        overdue=reported.overdue,
        waiting=reported.waiting,
    )


def _latest(snapshots: Sequence[EbsSnapshot] | None, volume_id: str, source: str = "") -> float | None:
    """Return the time of a volume's latest snapshot, or of the one that it was created from."""
    if snapshots is None:
        return None
    own = (snapshot for snapshot in snapshots if snapshot.volume_id == volume_id or snapshot.id == source)
    return max((snapshot.started for snapshot in own if snapshot.completed), default=0.0)


def _local_volumes(inventories: Mapping[str, NodeInventory]) -> Iterator[ListedVolume]:
    for instance, inventory in inventories.items():
        for mount_class in LISTS:
            state = "only copy" if mount_class == "data" else mount_class
            for mount in getattr(inventory, mount_class):
                yield ListedVolume(
                    mount.name,
                    _LOCAL_KINDS[mount.kind],
                    f"{state} (assumed)" if inventory.from_specs else state,
                    instance=instance,
                    services=tuple(service for service in mount.services if service),
                )
