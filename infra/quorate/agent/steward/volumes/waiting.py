"""Explains why a task does not have its volume, and refuses the tasks that can never get it."""

from __future__ import annotations

from quorate.agent.steward.volumes.actions import CreateVolume
from quorate.agent.steward.volumes.attachment import (
    attach_action,
    attachment_state,
    detach_action,
    is_holder_full,
)
from quorate.agent.steward.volumes.claims import Claim
from quorate.agent.steward.volumes.creation import is_missing
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.codec import without_control_characters
from quorate.contract.durable_volumes import DurableVolume, Phase, Role
from quorate.contract.labels import LABEL_ZONE_PIN

_MAX_ERROR_CHARACTERS = 200


def explain_waits(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Note a reason for each task that is waiting, and warn about a volume that is lost or impaired."""
    if volume.role is not Role.ACTIVE:
        return
    loss = _loss(view, draft, volume)
    if loss and volume.ready:
        draft.warn("volume-lost", volume.name, loss)
    response = view.response(volume)
    if response and response.error and not response.damaged:
        error = without_control_characters(response.error[:_MAX_ERROR_CHARACTERS])
        draft.warn("volume-node-error", volume.name, f"{volume.holder} reports: {error}")
    if volume.name in view.unscheduled and volume.name not in view.claims:
        draft.waiting[volume.name] = f"no node in its zone, {volume.zone}, can run the task"
    for claim in view.claims.get(volume.name, ()):
        if claim.zone != volume.zone:
            draft.refuse(
                claim,
                f"it is in zone {volume.zone}, but the task is in {claim.zone}. Constrain service "
                f"{claim.service} to node.labels.quorate.zone=={volume.zone}",
            )
        elif loss:
            draft.refuse(claim, loss)
        elif claim.instance == volume.holder and is_holder_full(view, volume):
            # Swarm does not know this limit, but it avoids a node on which a service's tasks keep failing.
            draft.refuse(
                claim,
                f"{claim.instance} has reached its instance type's limit of attached volumes. If no other "
                f"node in {volume.zone} can run the task, scale its pool out",
            )
        elif reason := _reason(view, volume, claim):
            draft.waiting[volume.name] = reason


def explain_missing_zones(view: VolumeView, draft: VolumeDraft) -> None:
    """Explain why a service from another stack's backup has no node: its volume's zone was left out."""
    zones = {service.name: service.labels.get(LABEL_ZONE_PIN, "") for service in view.services}
    for name, service in view.unscheduled.items():
        zone = zones[service]
        if zone and zone not in view.zones and not draft.registry.active(name):
            draft.waiting[name] = (
                f"it was in {zone:.40}, which this cluster does not use. See "
                "`quorate docs backup restore-during-a-zone-outage`"
            )


def _loss(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> str:
    if volume.failure:
        return f"it cannot be created: {volume.failure}"
    ebs = view.ebs.get(volume.volume_id)
    remedy = f"Run `quorate cluster volume restore {volume.name}`"
    if volume.ready and ebs and ebs.state == "error":
        return f"EC2 reports that {ebs.id} has failed. {remedy}"
    if volume.ready and is_missing(view, draft, volume):
        return f"{volume.volume_id} no longer exists. {remedy}"
    return ""


def _reason(view: VolumeView, volume: DurableVolume, claim: Claim) -> str:
    """Return why the task is waiting, or an empty string if it can mount the volume."""
    if volume.held:
        return "a `quorate cluster volume` command is using it"
    if volume.phase is Phase.USE and (claim.instance != volume.holder or len(view.claims[claim.name]) > 1):
        return _with_ec2(view, volume, f"it is in use on {volume.holder}, and only one task can use it")
    if volume.phase is Phase.USE:
        attached = attachment_state(view, volume) == "attached" or volume.volume_id not in view.ebs
        response = view.response(volume)
        # A node reports the size only while the volume is mounted.
        if response and response.error and not response.size_bytes:
            return f"{volume.holder} cannot mount it"
        return "" if attached else f"attaching it to {volume.holder}"
    return _with_ec2(view, volume, _progress(view, volume))


def _with_ec2(view: VolumeView, volume: DurableVolume, reason: str) -> str:
    if volume.volume_id and volume.volume_id not in view.ebs:
        return f"EC2 has not described {volume.volume_id} in {volume.zone}"
    return reason


def _progress(view: VolumeView, volume: DurableVolume) -> str:
    holder = volume.holder
    ebs = view.ebs.get(volume.volume_id)
    error = ""
    match volume.phase:
        case Phase.ATTACH:
            text = f"attaching it to {holder}"
            error = view.failure(attach_action(volume))
        case Phase.PREPARE:
            text = f"{holder} is creating its file system"
        case Phase.RELEASE if view.node_of(holder) is None:
            text = f"{holder} has it and is down; the detach is forced unless the node returns"
        case Phase.RELEASE:
            text = (
                f"{holder} has not released it. If its task has stopped, run `quorate cluster volume detach "
                f"{volume.name} --force`"
            )
        case Phase.DETACH:
            text = f"detaching it from {holder}"
            error = view.failure(detach_action(volume))
        case _ if ebs and ebs.attachment:
            outside = "" if view.in_cluster(ebs.attachment.instance) else ", outside the cluster. Detach it"
            text = f"it is attached to {ebs.attachment.instance}{outside}"
        case _:
            text = "creating it"
            error = view.failure(CreateVolume(volume.key, volume))
    return f"{text}: {error}" if error else text
