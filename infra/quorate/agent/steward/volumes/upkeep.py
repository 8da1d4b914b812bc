"""Keeps a volume's size, performance and tags in line with its service and its record."""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.volumes.actions import ModifyVolume, TagVolume
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import DurableVolume, Role
from quorate.contract.volume_options import VolumeOptions, parse_options
from quorate.swarm.state.ebs import EbsVolume, state_tags


def follow_options(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Apply the options of the newest task. Options that cannot apply never keep a task from its data."""
    ebs = view.ebs.get(volume.volume_id)
    if volume.role is not Role.ACTIVE or not volume.ready or ebs is None or not ebs.usable:
        return
    options = volume.options
    if claims := view.claims.get(volume.name):
        try:
            newest_claim = claims[-1]
            options = parse_options(newest_claim.options)
        except ValueError as error:
            draft.warn("volume-options", volume.name, f"its options are ignored: {error}")
    options = replace(options, size=max(options.size, ebs.size), zone=volume.options.zone)
    if options.size > volume.options.size and options.size > ebs.size:
        draft.event("growing", volume, f"growing from {ebs.size} to {options.size} GiB")
    if options != volume.options:
        draft.put(replace(volume, options=options))
    if changes := _changes(options, ebs):
        action = ModifyVolume(ebs.id, changes)
        draft.do(action)
        if failure := view.failure(action):
            draft.warn("volume-options", volume.name, f"its options are not applied yet: {failure}")
        else:
            draft.watch(volume)


def _changes(options: VolumeOptions, ebs: EbsVolume) -> tuple[tuple[str, int | str], ...]:
    """Return the parameters that differ. Performance that the options leave unset stays as it is."""
    settings: tuple[tuple[str, int | str, int | str], ...] = (
        ("Size", options.size, ebs.size),
        ("VolumeType", options.type, ebs.type),
        # A change of type resets whatever the call omits.
        ("Iops", options.iops, ebs.iops if options.type == ebs.type else 0),
        ("Throughput", options.throughput, ebs.throughput if options.type == ebs.type else 0),
    )
    return tuple((name, wanted) for name, wanted, actual in settings if wanted and wanted != actual)


def mirror_tags(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Write the tags from which a lost registry is rebuilt, and by which snapshots are scheduled."""
    ebs = view.ebs.get(volume.volume_id)
    if ebs is None or not ebs.usable or _has_tags(view, volume):
        return
    action = _tagging(view, volume)
    draft.do(action)
    draft.watch(volume)
    if error := view.failure(action):
        draft.warn("volume-tags", volume.name, f"cannot tag {ebs.id}: {error}")


def add_stack_tags(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Tag a volume that is older than one of the stack's tags. No task waits for this."""
    ebs = view.ebs.get(volume.volume_id)
    if ebs is None or not ebs.usable or set(view.config.tags) <= ebs.tags.items():
        return
    action = TagVolume(ebs.id, view.config.tags)
    draft.do(action)
    if error := view.failure(action):
        draft.warn("volume-tags", volume.name, f"cannot give {ebs.id} the stack's tags: {error}")


def is_tagged(view: VolumeView, volume: DurableVolume) -> bool:
    """Return whether a rebuilt registry would agree with this record."""
    return _has_tags(view, volume) or view.succeeded(_tagging(view, volume))


def _has_tags(view: VolumeView, volume: DurableVolume) -> bool:
    ebs = view.ebs.get(volume.volume_id)
    return ebs is not None and state_tags(view.cluster, volume).items() <= ebs.tags.items()


def _tagging(view: VolumeView, volume: DurableVolume) -> TagVolume:
    return TagVolume(volume.volume_id, tuple(state_tags(view.cluster, volume).items()))
