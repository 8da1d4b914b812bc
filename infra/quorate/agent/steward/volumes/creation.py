"""Decides whether a name gets an existing volume or a blank one, and follows its creation."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.agent.steward.volumes.actions import CreateVolume, Outcome
from quorate.agent.steward.volumes.claims import Claim
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import READY, TAG_STATE, DurableVolume, Phase, Role
from quorate.contract.inventory import MountKind
from quorate.contract.requests import FAILED, MAX_CHARACTERS
from quorate.contract.volume_options import VOLUME_NAME, parse_options
from quorate.contract.volume_requests import VolumeOperation, VolumeRequest
from quorate.swarm.state.ebs import EbsVolume

MISSING_SECONDS = 30.0  # EC2 may omit a volume for a while after creating it
RETRY_SECONDS = 60.0  # until a blank volume that EC2 could not create is tried again
MAX_VOLUMES = 400  # the registry is one table item, which holds at most 400 KB
_FINAL_ERRORS = (
    "IdempotentParameterMismatch",
    "InvalidParameter",
    "InvalidSnapshot",
    "InvalidZone",
    "MaxIOPSLimitExceeded",
    "UnknownVolumeType",
    "VolumeLimitExceeded",
    "VolumeTypeNotAvailableInZone",
)
"""Prefixes of the CreateVolume errors that repeating the same request cannot fix."""


def rebuild(draft: VolumeDraft, found: Iterable[EbsVolume], request: VolumeRequest | None) -> None:
    """Fill a missing registry from the volumes' tags.

    The last request may have been carried out long ago, and repeating a restore would discard later writes.
    """
    register_tagged(draft, found)
    if request:
        reason = "the volume registry was lost and rebuilt. Check `quorate cluster volume list`"
        draft.registry = replace(draft.registry, operation=VolumeOperation(request, FAILED, reason=reason))


def register_tagged(draft: VolumeDraft, found: Iterable[EbsVolume]) -> None:
    """Record the volumes that the registry lacks. Of several with one name, the latest ready one wins.

    A copy that was made with a volume's tags has the same serial, and loses to the original.
    """
    known = {volume.volume_id for volume in draft.registry.volumes}
    for ebs in sorted(found, key=_precedence):
        if ebs.exists and ebs.id not in known and VOLUME_NAME.fullmatch(ebs.name):
            volume = draft.register(ebs)
            draft.event("registered", volume, f"found {ebs.id} in {ebs.zone} by its tags ({volume.role})")


def _precedence(ebs: EbsVolume) -> tuple[bool, int, float, str]:
    """Sort ready volumes first, then the highest serial, then the oldest."""
    unready = ebs.tags.get(TAG_STATE) != READY
    return unready, -ebs.serial, ebs.created, ebs.id


def register_name(view: VolumeView, draft: VolumeDraft, claims: Sequence[Claim]) -> None:
    """Find or record the volume for a claimed name that has no active one."""
    name = claims[0].name
    if not VOLUME_NAME.fullmatch(name):
        draft.waiting[name] = "invalid name: only {{.Task.Slot}} and {{.Service.Name}} are expanded"
        return
    if any(volume.role is Role.STAGED for volume in draft.registry.named(name)):
        draft.waiting[name] = "it is being restored or imported"
        return
    if (
        view.tagged is None
        or view.snapshots is None
        or view.elsewhere is None
        or not view.inventories.restored
    ):
        draft.waiting[name] = "checking whether this name already has data"
        return
    # A retired volume can still be tagged as ready, so a known name ignores the tags. A deleted name does
    # not: `delete` has corrected them, and an interrupted `adopt` may have brought a volume since.
    if not draft.registry.named(name) or name in draft.registry.deleted:
        register_tagged(draft, (ebs for ebs in view.tagged if ebs.name == name))
    if draft.registry.active(name):
        return
    if name in draft.registry.deleted and any(ebs.exists and ebs.name == name for ebs in view.tagged):
        # The task is not refused, because EC2 can list a volume for a moment after its deletion.
        draft.waiting[name] = (
            f"its deletion is incomplete. Repeat `quorate cluster volume delete {name}` to start empty, or "
            f"run `quorate cluster volume restore {name}`"
        )
        return
    if reason := _existing_data(view, draft, name):
        for claim in claims:
            draft.refuse(claim, reason)
        return
    for claim in claims:
        if draft.registry.active(name) is None:
            _add_blank(view, draft, claim)


def _existing_data(view: VolumeView, draft: VolumeDraft, name: str) -> str:
    """Return why a blank volume would hide data of this name, or an empty string."""
    for instance, inventory in sorted(view.inventories.nodes.items()):
        if any(mount.kind is MountKind.VOLUME and mount.name == name for mount in inventory.mounts):
            return (
                f"{instance} has a local volume of this name. Run `quorate cluster volume import {name}`, "
                "or use another name"
            )
    if name in draft.registry.deleted:
        return ""
    has_snapshots = any(snapshot.name == name for snapshot in view.snapshots or ())
    if owners := (view.elsewhere or {}).get(name):
        # Only the operator knows which cluster this one replaces.
        other = f"`volume restore {name}`" if has_snapshots else "remove restoreFrom to start empty"
        return (
            f"this swarm was restored, and other clusters have data of this name: {owners:.200}. Run "
            f"`quorate cluster volume adopt --from CLUSTER` with the one that took the backup, or {other}"
        )
    start_empty = f"`quorate cluster volume delete {name}` to start empty"
    if has_snapshots:
        return f"only snapshots of it remain. Run `quorate cluster volume restore {name}`, or {start_empty}"
    if draft.registry.named(name):
        return (
            f"only retired volumes of it remain. Run `quorate cluster volume snapshot {name} --retired` and "
            f"restore that, or {start_empty}"
        )
    return ""


def _add_blank(view: VolumeView, draft: VolumeDraft, claim: Claim) -> None:
    try:
        options = parse_options(claim.options)
    except ValueError as error:
        draft.refuse(claim, str(error))
        return
    zone = options.zone or _zone_of_service(view, draft, claim.service) or claim.zone
    if zone not in view.zones:
        draft.refuse(claim, f"invalid zone {zone}: the cluster's zones are {', '.join(view.zones)}")
        return
    if len(draft.registry.volumes) >= MAX_VOLUMES:
        draft.refuse(claim, f"the cluster has reached its limit of {MAX_VOLUMES} volumes. Delete unused ones")
        return
    volume = draft.add(claim.name, zone, options)
    draft.event("creating", volume, f"creating {options.size} GiB in {zone} for service {claim.service}")


def _zone_of_service(view: VolumeView, draft: VolumeDraft, service: str) -> str:
    """Return the zone of the service's other volumes, because one constraint places all of its tasks."""
    for name, claims in view.claims.items():
        if not any(claim.service == service for claim in claims):
            continue
        if volume := draft.registry.active(name):
            return volume.zone
    return ""


def advance_creation(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    """Create a recorded volume, notice when it is gone, and forget records that stand for no data."""
    ebs = view.ebs.get(volume.volume_id)
    if volume.role is Role.RETIRED:
        if volume.phase is Phase.FREE and (not volume.volume_id or is_missing(view, draft, volume)):
            draft.registry = draft.registry.without_volume(volume.key)
    elif volume.failure:
        if volume.role is Role.ACTIVE and _may_retry(view, draft, volume):
            draft.registry = draft.registry.without_volume(volume.key)
    elif not volume.volume_id:
        _create(view, draft, volume)
    elif volume.ready:
        return
    elif is_missing(view, draft, volume) or (ebs and ebs.state == "error"):
        _fail(
            draft, volume, f"EC2 lost {volume.volume_id} while creating it. Check that its KMS key is enabled"
        )
    elif ebs is None or not ebs.usable:
        draft.watch(volume)
    elif volume.snapshot:
        draft.put(replace(volume, ready=True))


def is_missing(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> bool:
    """Return whether EC2 has consistently reported that the volume does not exist."""
    if volume.volume_id not in view.ebs:
        return False
    ebs = view.ebs[volume.volume_id]
    if ebs and ebs.exists:
        return False
    if ebs is None and draft.lasted("missing", volume.key) < MISSING_SECONDS:
        draft.watch(volume)
        return False
    return True


def _create(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> None:
    action = CreateVolume(volume.key, volume)
    outcome = view.outcomes.get(action, Outcome())
    if outcome.created:
        created = draft.put(replace(volume, volume_id=outcome.created))
        draft.watch(created)
    elif outcome.code.startswith(_FINAL_ERRORS):
        _fail(draft, volume, outcome.error)
    else:
        draft.do(action)


def _fail(draft: VolumeDraft, volume: DurableVolume, failure: str) -> None:
    failed = draft.put(replace(volume, failure=failure[:MAX_CHARACTERS]))
    draft.event("failed", failed, f"cannot be created: {failure}")


def _may_retry(view: VolumeView, draft: VolumeDraft, volume: DurableVolume) -> bool:
    """Return whether to forget a blank volume that failed. If it does exist, its tags bring it back."""
    if volume.ready or volume.phase is not Phase.FREE:
        return False
    wanted = [claim.valid_options for claim in view.claims.get(volume.name, ())]
    corrected = not volume.volume_id and any(wanted) and volume.options not in wanted
    return corrected or draft.lasted("failed", volume.key) >= RETRY_SECONDS
