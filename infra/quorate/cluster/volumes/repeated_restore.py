"""Tells a repeated restore from a new one, because restoring twice would discard the writes in between.

The command decides, and not the leader, because a restore also runs on a cluster with older agents.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from quorate.cluster.volumes.client import VolumeClient
from quorate.contract.durable_volumes import TAG_REQUEST, DurableVolume, Phase, Role, VolumeRegistry
from quorate.contract.volume_requests import MOVE, REPETITION_SECONDS, VolumeOperation
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.timestamps import format_timestamp

_LISTED_SECONDS = 30.0


def without_repetition(
    client: VolumeClient, preview: VolumeOperation, *, chosen: bool, replaces: str
) -> VolumeOperation:
    """Return the preview, without effects if the volume is already its result. Raises Failed if in doubt.

    `chosen` is true if the operator has named the snapshot, and `replaces` is the value of --replace.
    """
    request = preview.request
    registry = client.registry()
    volume = registry.active(request.name)
    if volume is None or not preview.effects:
        return preview
    if replaces and replaces == volume.volume_id:
        return preview
    last = volume.last_restore
    same = last.snapshot == request.snapshot
    # The latest snapshot may have been taken since the first run.
    recent = bool(last.snapshot) and not chosen and time.time() - last.at < REPETITION_SECONDS
    may_be_repetition = same or recent or bool(replaces)
    if not may_be_repetition or _is_lost(client, volume):
        return preview
    ambiguous = _may_be_moved(client, volume)
    action = "moved or restored" if ambiguous else "restored"
    history = f"{volume.name} was {action} from {last.snapshot} at {format_timestamp(last.at)}"
    again = f"To restore it again, which retires its writes since, pass --replace {volume.volume_id}"
    if same and request.zone == volume.zone and not ambiguous:
        return replace(
            preview, effects=(), notes=(f"{history}. {again}", *_old_writers(registry, volume.name))
        )
    if replaces:
        raise Failed(
            f"--replace {replaces} is not the current volume of {volume.name}, so nothing changed. That is "
            f"{volume.volume_id}"
        )
    raise Failed(f"{history}, so this may be a repetition, and nothing changed. {again}")


def _is_lost(client: VolumeClient, volume: DurableVolume) -> bool:
    """Return whether the EBS volume is gone or has failed. EC2 can omit a new volume for a while."""
    with suppress(Unknown):
        if listed := client.ebs.volumes([volume.volume_id]):
            return any(not ebs.exists or ebs.state == "error" for ebs in listed)
        created_at = volume.serial / 1000  # The serial is a Unix time in milliseconds.
        return time.time() - created_at >= _LISTED_SECONDS
    return False


def _may_be_moved(client: VolumeClient, volume: DurableVolume) -> bool:
    """A move leaves the same record as a restore if its leader was older, or the registry was rebuilt."""
    if volume.inherited_restore or not volume.snapshot:
        return False
    return any(
        snapshot.id == volume.snapshot and snapshot.tags.get(TAG_REQUEST, "").startswith(f"{MOVE}/")
        for snapshot in client.ebs.snapshots_of(client.table.cluster, [volume.name])
    )


def _old_writers(registry: VolumeRegistry, name: str) -> Iterator[str]:
    for volume in registry.named(name):
        if volume.role == Role.RETIRED and volume.phase == Phase.RELEASE:
            yield (
                f"{volume.holder} has not released the retired {volume.volume_id}, and its task may still "
                f"write to it. Run {suggest('cluster volume detach', name, '--force')}"
            )
