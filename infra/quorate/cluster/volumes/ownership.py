"""The parts of `volume delete` and `volume adopt` that need recoveryPolicy."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.client.waiting import polls
from quorate.cluster.volumes.client import VolumeClient
from quorate.contract.durable_volumes import BLANK, READY, TAG_STATE, Role
from quorate.contract.volume_requests import VolumeRequest
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.swarm.cloud.ebs import error_code
from quorate.swarm.state.ebs import EbsSnapshot, EbsVolume

DETACHED_SECONDS = 30.0  # EC2 can describe a volume as available before it can be deleted


def delete_retired(client: VolumeClient, request: VolumeRequest) -> None:
    """Delete the request's EBS volumes, provided that the registry lists them as retired."""
    for volume in client.registry().named(request.name):
        if volume.volume_id and volume.volume_id in request.volume_ids and volume.role is Role.RETIRED:
            try:
                _delete(client, volume.volume_id)
            except (Failed, Unknown) as error:
                raise type(error)(f"{error}. {_describe_remains(request, volume.volume_id)}") from error
            client.report(request.name, f"deleted {volume.volume_id}")


def _describe_remains(request: VolumeRequest, volume_id: str) -> str:
    if request.retired_only:
        return f"{volume_id} remains until you repeat the command"
    return (
        f"{volume_id} remains, but is retired. Repeat the command, or get the data back with "
        f"{suggest('cluster volume restore', request.name)}"
    )


def _delete(client: VolumeClient, volume_id: str) -> None:
    for elapsed in polls(1.0):
        try:
            return client.ebs.delete_volume(volume_id)
        except Unknown as error:
            if error_code(error) == "IncorrectState":  # It is already being deleted.
                if not any(ebs.exists for ebs in client.ebs.volumes([volume_id])):
                    return None
            elif error_code(error) != "VolumeInUse":
                raise
            if elapsed >= DETACHED_SECONDS:
                raise
    return None


@dataclass(frozen=True)
class Adoption:
    """Another cluster's volumes, the latest first, and its snapshots.

    With `retired`, the volumes become retired copies of this cluster's.
    """

    volumes: tuple[EbsVolume, ...]
    snapshots: tuple[EbsSnapshot, ...]
    retired: bool = False


def find_adoptable(
    client: VolumeClient, owner: str, names: set[str], *, snapshots_only: bool = False, retired: bool = False
) -> Adoption:
    """Return what `owner` has of these names, or of all. Raises Failed if any of it cannot be adopted."""
    if owner == client.table.cluster:
        return Adoption((), ())
    tagged = [] if snapshots_only else client.ebs.tagged_volumes(owner)
    volumes = [ebs for ebs in tagged if ebs.exists]
    snapshots = list(client.ebs.snapshots(owner))
    if names:
        volumes = [ebs for ebs in volumes if ebs.name in names]
        snapshots = [snapshot for snapshot in snapshots if snapshot.name in names]
    registry = client.registry()
    for ebs in volumes:
        if ebs.attachment:
            raise Failed(
                f"{ebs.name} ({ebs.id}) is attached to {ebs.attachment.instance}. Remove its service from "
                f"{owner} or destroy that stack, or name only the other volumes. If {ebs.zone} is down, pass "
                "--snapshots-only, and then restore the volume in another zone"
            )
        own = registry.active(ebs.name)
        is_name_taken = own is not None and own.volume_id != ebs.id
        would_be_active = not retired and ebs.tags.get(TAG_STATE) in {READY, BLANK}
        if is_name_taken and would_be_active:
            raise Failed(
                f"this cluster already has a volume {ebs.name}. Run "
                f"{suggest('cluster volume delete', ebs.name)} first, pass --retired to keep both, or name "
                "only the other volumes"
            )
    latest_first = sorted(volumes, key=lambda ebs: (-ebs.serial, ebs.created))
    return Adoption(tuple(latest_first), tuple(snapshots), retired)


def authorize_adoption(client: VolumeClient, adoption: Adoption) -> None:
    """Raise Failed unless the operator may retag each volume, and a snapshot of each name."""
    one_per_name = {snapshot.name: snapshot for snapshot in adoption.snapshots}
    for snapshot in one_per_name.values():
        client.ebs.assign(snapshot.id, client.table.cluster, dry_run=True)
    for ebs in adoption.volumes:
        client.ebs.assign(ebs.id, client.table.cluster, retired=adoption.retired, dry_run=True)


def take_over(client: VolumeClient, adoption: Adoption) -> None:
    """Retag the snapshots first: they keep a task from getting a blank volume if this is interrupted."""
    for snapshot in adoption.snapshots:
        client.ebs.assign(snapshot.id, client.table.cluster)
    for ebs in adoption.volumes:
        client.ebs.assign(ebs.id, client.table.cluster, retired=adoption.retired)
        client.report(ebs.name, f"{ebs.id} now belongs to {client.table.cluster}")
