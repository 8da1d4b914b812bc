"""Takes a volume's first snapshot, and keeps Data Lifecycle Manager from deleting its last good one.

Snapshots expire by age, even if the later ones have failed or hold a damaged file system. They stop expiring
while their volume lacks its schedule tag, which `state_tags` derives from what these rules record.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.volumes.actions import TakeSnapshot
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import TAG_REQUEST, DurableVolume, Role, retention_seconds
from quorate.contract.volume_options import NO_SNAPSHOTS

_FIRST_SECONDS = 1800.0  # after its creation, so that the snapshot has the first release's data
_MARGIN_SECONDS = 12 * 3600.0  # before the expiry
_RETRY_SECONDS = 6 * 3600.0  # until a replacement that has not completed is taken again


def record_damage(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Remember a node's verdict on the file system, because it ends with the node's grant."""
    response = view.response(volume)
    if response is None:
        return
    # A file system counts as intact only while it is mounted, which is when the node reports its size.
    has_verdict = response.damaged or bool(response.size_bytes)
    if has_verdict and response.damaged != volume.damaged:
        draft.put(replace(volume, damaged=response.damaged))


def take_first_snapshot(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Give a new volume something to restore, because its schedule may not start for a day."""
    ebs = view.ebs.get(volume.volume_id)
    if view.history is None or ebs is None or not ebs.usable or view.utc - ebs.created < _FIRST_SECONDS:
        return
    if volume.role is not Role.ACTIVE or not volume.ready or volume.held:
        return
    if volume.options.snapshots == NO_SNAPSHOTS or ebs.id in view.last_snapshots:
        return
    _take_snapshot(view, draft, volume, "first")


def keep_last_snapshot(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Suspend the schedule before the last snapshot expires, until one that never expires has replaced it."""
    if view.history is None or volume.role is not Role.ACTIVE:
        return
    if not _is_expiring(view, volume):
        if volume.expiring:
            draft.put(replace(volume, expiring=False))
        return
    if not volume.expiring:
        volume = draft.put(replace(volume, expiring=True))
        draft.event("retaining", volume, "its last snapshot is about to expire, so retention is suspended")
    _take_snapshot(view, draft, volume, "retention")


def _take_snapshot(view: VolumeView, draft: VolumeDraft, volume: DurableVolume, reason: str) -> None:
    recently_taken = bool(volume.replaced_at) and view.utc - volume.replaced_at < _RETRY_SECONDS
    if volume.damaged or recently_taken:
        return
    action = TakeSnapshot(volume.volume_id, volume.name, f"{reason}/{volume.replaced_at:.0f}")
    if view.succeeded(action):
        draft.put(replace(volume, replaced_at=view.utc))
    else:
        draft.do(action)


def _is_expiring(view: VolumeView, volume: DurableVolume) -> bool:
    last = view.last_snapshots.get(volume.volume_id)
    schedule = volume.options.snapshots
    days = view.config.retention_days
    if last is None or TAG_REQUEST in last.tags or schedule == NO_SNAPSHOTS or not days:
        return False
    return view.utc - last.started >= retention_seconds(days, schedule) - _MARGIN_SECONDS
