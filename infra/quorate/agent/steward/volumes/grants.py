"""Derives each node's grants from the registry, so that a new leader arrives at the same instructions."""

from __future__ import annotations

from collections.abc import Mapping

from quorate.contract.durable_volumes import DurableVolume, Phase, Role, VolumeRegistry
from quorate.contract.requests import MAX_CHARACTERS
from quorate.contract.volume_grants import Grant, Grants, GrantState

_STATES = {
    Phase.PREPARE: GrantState.PREPARE,
    Phase.USE: GrantState.USE,
    Phase.RELEASE: GrantState.RELEASE,
    Phase.DETACH: GrantState.RELEASE,
}


def grants_of(registry: VolumeRegistry, refusals: Mapping[str, Mapping[str, str]]) -> dict[str, Grants]:
    """Return the grants of each instance that has any, or that must refuse a Mount."""
    granted = [volume for volume in registry.volumes if volume.phase in _STATES]
    holders = {volume.holder for volume in granted}
    by_instance = {}
    for instance in holders | refusals.keys():
        grants = tuple(_grant(volume) for volume in granted if volume.holder == instance)
        reasons = {name: reason[:MAX_CHARACTERS] for name, reason in refusals.get(instance, {}).items()}
        by_instance[instance] = Grants(registry.revision, grants, reasons)
    return by_instance


def _grant(volume: DurableVolume) -> Grant:
    state = _STATES[volume.phase]
    source = volume.source if state is GrantState.PREPARE else ""
    stop = volume.forced or volume.role is Role.RETIRED
    return Grant(volume.name, volume.volume_id, state, volume.generation, source, stop, volume.options.owner)
