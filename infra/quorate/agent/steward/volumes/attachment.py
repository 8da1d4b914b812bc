"""Moves one volume through the phases of an attachment.

    FREE -> ATTACH -> [PREPARE] -> USE -> RELEASE -> DETACH -> FREE

Every phase before RELEASE can skip to it, and RELEASE returns to USE if the holder needs the volume again.
DETACH never turns back, because its EC2 call may be in flight. EC2's descriptions can be stale, but it
rejects a second attachment, so a stale description can delay a move and never causes two writers.
"""

from __future__ import annotations

from dataclasses import replace
from string import ascii_lowercase

from quorate.agent.steward.volumes.actions import AttachVolume, DetachVolume
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.upkeep import is_tagged
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import DurableVolume, Phase, Role

LINGER_SECONDS = 30.0  # an unclaimed volume stays attached, because its task usually returns to the node
STUCK_ATTACH_SECONDS = 90.0  # until an attachment is abandoned and tried with another device name
STUCK_DETACH_SECONDS = 60.0  # until the detach of a released volume is forced
STALE_SECONDS = 10.0  # until a description that contradicts the record is believed
# /dev/xvdba to /dev/xvdcz
_DEVICES = tuple(f"/dev/xvd{first}{second}" for first in "bc" for second in ascii_lowercase)


def advance_attachment(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Take every step that needs no further input."""
    if volume.holder and view.node_of(volume.holder) is None and not view.drilling:
        draft.lasted("silent", volume.holder)  # Keep the timer running for `_cause_to_force`.
    for _ in range(len(Phase)):  # At most one full cycle in each step.
        _RULES[volume.phase](view, draft, volume)
        after = draft.volume(volume.key)
        if after is None or after.phase is volume.phase:
            return
        volume = after


def claimants(view: VolumeView, volume: DurableVolume) -> list[str]:
    """Return the instances that may have the volume, the first in line first."""
    if volume.failure or (volume.snapshot and not volume.ready):
        return []
    if volume.role is Role.STAGED:
        return [volume.prepare_on] if volume.prepare_on and not volume.ready else []
    if volume.role is Role.RETIRED or volume.held:
        return []
    return [claim.instance for claim in view.claims.get(volume.name, ()) if claim.zone == volume.zone]


def attachment_state(view: VolumeView, volume: DurableVolume) -> str:
    """Return the state of the recorded attachment. The device name tells it from an earlier one."""
    ebs = view.ebs.get(volume.volume_id)
    attachment = ebs.attachment if ebs else None
    if attachment and attachment.instance == volume.holder and attachment.device == volume.device:
        return attachment.state
    return ""


def attach_action(volume: DurableVolume) -> AttachVolume:
    return AttachVolume(volume.volume_id, volume.holder, volume.device, volume.generation)


def is_holder_full(view: VolumeView, volume: DurableVolume) -> bool:
    """Return whether EC2 has refused the attachment because the instance cannot take another."""
    outcome = view.outcomes.get(attach_action(volume))
    return volume.phase is Phase.ATTACH and outcome is not None and outcome.code == "AttachmentLimitExceeded"


def _when_free(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    ebs = view.ebs.get(volume.volume_id)
    wanted = claimants(view, volume)
    if ebs and ebs.attachment:
        # A deposed leader's call arrived late, or the registry was rebuilt. An instance outside the cluster
        # keeps the volume: an operator attached it there.
        stray = ebs.attachment
        if wanted or view.in_cluster(stray.instance):
            draft.watch(volume)
        if view.in_cluster(stray.instance) and draft.lasted("stray", volume.key, stray) >= STALE_SECONDS:
            draft.enter(
                replace(volume, holder=stray.instance, device=stray.device, forced=False), Phase.RELEASE
            )
    elif ebs and ebs.state == "available" and wanted:
        device = _next_device(draft, volume, wanted[0])
        draft.enter(replace(volume, holder=wanted[0], device=device, forced=False), Phase.ATTACH)
    elif wanted and volume.volume_id:
        draft.watch(volume)


def _next_device(draft: VolumeDraft, volume: DurableVolume, instance: str) -> str:
    """Rotate through the names, because one that got stuck tends to get stuck again."""
    taken = {other.device for other in draft.registry.volumes if other.holder == instance}
    start = _DEVICES.index(volume.device) + 1 if volume.device in _DEVICES else 0
    rotated = _DEVICES[start:] + _DEVICES[:start]
    return next((name for name in rotated if name not in taken), rotated[0])


def _when_attaching(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    action = attach_action(volume)
    accepted = view.succeeded(action) or attachment_state(view, volume) in {"attaching", "attached"}
    if volume.holder not in claimants(view, volume) or _is_stuck(view, draft, volume, accepted=accepted):
        draft.enter(volume, Phase.RELEASE)
        return
    granted = accepted and _grant(view, draft, volume)
    if not granted and not attachment_state(view, volume):
        draft.do(action)


def _when_preparing(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    if not volume.ready and _holder_is_done(view, volume):
        volume = draft.put(replace(volume, ready=True))
        draft.event("prepared", volume, f"{volume.volume_id} has a file system")
    if _should_release(view, draft, volume):
        draft.enter(volume, Phase.RELEASE)
    elif not volume.ready:
        draft.await_response(volume)
    else:
        _grant(view, draft, volume)


def _when_in_use(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    if _should_release(view, draft, volume):
        draft.enter(volume, Phase.RELEASE)


def _when_releasing(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    wanted = claimants(view, volume)
    state = attachment_state(view, volume)
    if volume.holder in wanted and state == "attached" and _grant(view, draft, volume):
        return
    if _holder_is_done(view, volume):
        # The generation stays, so the node's grant does not change.
        draft.put(replace(volume, phase=Phase.DETACH))
        draft.event("released", volume, f"released by {volume.holder}")
    elif cause := _cause_to_force(view, draft, volume):
        draft.force(volume.key, *cause)
    else:
        draft.await_response(volume)
        if state != "attached":
            draft.watch(volume)


def _holder_is_done(view: VolumeView, volume: DurableVolume) -> bool:
    """Return whether the holder has carried out its current grant."""
    response = view.response(volume)
    return response is not None and response.done


def _when_detaching(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    draft.watch(volume)
    stuck = draft.lasted("detaching", volume.key, volume.generation) >= STUCK_DETACH_SECONDS
    if volume.volume_id not in view.ebs:
        return
    state = attachment_state(view, volume)
    if not state:
        draft.put(replace(volume, phase=Phase.FREE, holder=""))
    elif volume.forced or stuck or state not in {"detaching", "busy"}:
        draft.do(detach_action(volume, stuck=stuck))


def detach_action(volume: DurableVolume, *, stuck: bool = False) -> DetachVolume:
    return DetachVolume(volume.volume_id, volume.holder, volume.forced or stuck, volume.generation)


def _grant(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> bool:
    """Let the holder prepare or use the volume, and return whether that was possible.

    No task writes before the tags say so, or a rebuilt registry could take the volume for a blank or old one.
    """
    if not volume.ready:
        draft.enter(volume, Phase.PREPARE)
    elif volume.role is Role.ACTIVE and is_tagged(view, volume):
        draft.enter(volume, Phase.USE)
        draft.event("granted", volume, f"{volume.volume_id} is granted to {volume.holder}")
    else:
        return False
    return True


def _should_release(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> bool:
    wanted = claimants(view, volume)
    if _is_stuck(view, draft, volume, accepted=True):
        return True
    if volume.holder in wanted:
        return False
    if volume.held or volume.role is not Role.ACTIVE or volume.holder in view.leaving:
        return True
    node = view.node_of(volume.holder)
    if view.drilling and view.in_cluster(volume.holder):
        # The holder keeps it through the cut, and until Swarm has placed the task again.
        return node is not None and (bool(wanted) or node.availability != "active")
    lingered = draft.lasted("unclaimed", volume.key) >= LINGER_SECONDS
    if volume.volume_id not in view.ebs:
        return False  # Without EC2 it cannot move, and its holder can still restart the task.
    return bool(wanted) or lingered or node is None or node.availability != "active"


def _is_stuck(view: VolumeView, draft: VolumeDraft, volume: DurableVolume, *, accepted: bool) -> bool:
    """Return whether EC2 has failed for too long to show the recorded attachment as complete."""
    state = attachment_state(view, volume)
    if state == "attached":
        return False
    draft.watch(volume)
    if volume.volume_id not in view.ebs:
        return False
    ebs = view.ebs[volume.volume_id]
    waited = draft.lasted("unattached", volume.key, volume.holder, volume.device)
    has_attachment = ebs is not None and ebs.attachment is not None
    contradicted = not state and (accepted or has_attachment)
    lost = contradicted and draft.lasted("lost", volume.key, volume.device) >= STALE_SECONDS
    return lost or waited >= STUCK_ATTACH_SECONDS


def _cause_to_force(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> tuple[str, str] | None:
    """Return a reason code and an explanation if the holder need not be waited for."""
    if view.node_of(volume.holder) is not None:
        return None
    if volume.holder in view.stopped:
        return "instance-stopped", "its instance is not running"
    if view.drilling:
        return None
    needed = claimants(view, volume) or volume.held or volume.holder in view.leaving
    if needed and draft.lasted("silent", volume.holder) >= draft.timers.unresponsive:
        return "node-unresponsive", f"its node has been down for {draft.timers.unresponsive:.0f} s"
    return None


_RULES = {
    Phase.FREE: _when_free,
    Phase.ATTACH: _when_attaching,
    Phase.PREPARE: _when_preparing,
    Phase.USE: _when_in_use,
    Phase.RELEASE: _when_releasing,
    Phase.DETACH: _when_detaching,
}
