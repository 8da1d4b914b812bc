"""The ordered rules for durable volumes. They are pure: the same view and timers give the same draft."""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.volumes.attachment import advance_attachment
from quorate.agent.steward.volumes.creation import advance_creation, register_name
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.operations.advance import advance_operation
from quorate.agent.steward.volumes.operations.stopped_services import watch_stopped_services
from quorate.agent.steward.volumes.retention import keep_last_snapshot, record_damage, take_first_snapshot
from quorate.agent.steward.volumes.upkeep import add_stack_tags, follow_options, mirror_tags
from quorate.agent.steward.volumes.view import VolumeView
from quorate.agent.steward.volumes.waiting import explain_missing_zones, explain_waits
from quorate.agent.steward.volumes.zone_constraints import constrain_services

_STEPS = (
    advance_creation,
    follow_options,
    record_damage,
    take_first_snapshot,
    keep_last_snapshot,
    advance_attachment,
    mirror_tags,
    add_stack_tags,
    explain_waits,
)


def decide_volumes(view: VolumeView, draft: VolumeDraft) -> None:
    """Advance every volume as far as the view allows."""
    if view.operating:
        with draft.isolated("the volume operation"):
            advance_operation(view, draft)

    for name, claims in view.claims.items():
        if draft.registry.active(name) is None:
            with draft.isolated(f"volume {name}"):
                register_name(view, draft, claims)

    for recorded in draft.registry.volumes:
        with draft.isolated(f"volume {recorded.name}"):
            for step in _STEPS:
                # An earlier step may have changed or removed the record.
                if volume := draft.volume(recorded.key):
                    step(view, draft, volume)

    explain_missing_zones(view, draft)
    watch_stopped_services(draft)
    constrain_services(view, draft)

    # A deleted name that has new data is protected again.
    registry = draft.registry
    unused = tuple(name for name in registry.deleted if not _has_ready_volume(draft, name))
    if unused != registry.deleted:
        draft.registry = replace(registry, deleted=unused)


def _has_ready_volume(draft: VolumeDraft, name: str) -> bool:
    volume = draft.registry.active(name)
    return volume is not None and volume.ready
