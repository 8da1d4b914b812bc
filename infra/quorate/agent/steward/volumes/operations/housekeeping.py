"""`snapshot`, `detach`, `delete` and `adopt`. Only the operator deletes a volume or changes its owner."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from quorate.agent.steward.volumes.creation import MAX_VOLUMES, is_missing, register_tagged
from quorate.agent.steward.volumes.operations.run import (
    FAILING_SECONDS,
    STEP_SECONDS,
    Abort,
    Procedure,
    Run,
    Step,
    complete_snapshot,
    release,
    start_snapshot,
)
from quorate.agent.steward.volumes.operations.services import durable_users
from quorate.agent.steward.volumes.upkeep import is_tagged
from quorate.contract.durable_volumes import DurableVolume, Phase, Role
from quorate.contract.volume_requests import REPETITION_SECONDS
from quorate.timestamps import format_timestamp


def _selected(run: Run) -> list[DurableVolume]:
    return [
        volume for volume in run.draft.registry.named(run.name) if volume.volume_id in run.request.volume_ids
    ]


def _select(run: Run, volumes: Iterable[DurableVolume]) -> None:
    """Record the volumes to act on. The operator has confirmed only those of the preview."""
    ids = tuple(volume.volume_id for volume in volumes)
    if not run.request.check and not set(ids) <= set(run.request.volume_ids):
        raise Abort(f"the volumes of {run.name} have changed since the preview. Repeat the command")
    run.resolve(volume_ids=ids)


def _snapshot_source(run: Run) -> DurableVolume:
    wanted = run.request.retired_volume
    if not wanted:
        return run.active
    for volume in run.draft.registry.named(run.name):
        if volume.volume_id == wanted and volume.role is Role.RETIRED and volume.ready:
            return volume
    raise Abort(
        f"{run.name} has no retired volume {wanted!r:.40} with data. Check `quorate cluster volume list`"
    )


def _plan_snapshot(run: Run) -> None:
    volume = _snapshot_source(run)
    run.effect(f"take a snapshot of {volume.volume_id}")
    if volume.role is Role.RETIRED and volume.holder:
        run.note(f"{volume.holder} has not released {volume.volume_id}, and may still write to it")


def _snapshot(run: Run) -> bool:
    """End without waiting for the snapshot to complete, so that other operations can run meanwhile."""
    return start_snapshot(run, _snapshot_source(run)) is not None


def _plan_detach(run: Run) -> None:
    request = run.request
    volumes = run.draft.registry.named(run.name)
    if not volumes:
        raise Abort(f"there is no durable volume {run.name}. Check `quorate cluster volume list`")
    attached = [volume for volume in volumes if volume.holder]
    # A retired volume that is stuck must not cost the current one its task.
    stuck = [volume for volume in attached if volume.phase in {Phase.RELEASE, Phase.DETACH}]
    chosen = stuck or attached
    if request.force and attached and not stuck:
        _refuse_repeated_force(run, volumes)
    holder = chosen[0].holder if chosen else ""
    if chosen and request.node and request.node != holder:
        raise Abort(f"{run.name} has left {request.node}. Check `quorate cluster volume list`")
    for volume in chosen:
        claims = run.view.claims.get(run.name) if volume.role is Role.ACTIVE else None
        if claims and not request.force:
            raise Abort(
                f"{claims[0].service} needs {run.name}. Stop the service, or pass --force if "
                f"{volume.holder} does not release the volume"
            )
        how = " by force: like a power cut, this loses unsynced writes" if request.force else ""
        run.effect(f"detach {volume.volume_id} from {volume.holder}{how}")
    _select(run, chosen)
    run.resolve(node=holder)
    if request.force:
        for volume in chosen:
            run.draft.put(replace(volume, operator_forced_at=run.view.utc))
            run.draft.force(volume.key)


def _refuse_repeated_force(run: Run, volumes: Iterable[DurableVolume]) -> None:
    """A repetition would cut the power of the task that the first run has given the volume to."""
    forced_at = max(volume.operator_forced_at for volume in volumes)
    claims = run.view.claims.get(run.name)
    if claims and run.view.utc - forced_at < REPETITION_SECONDS:
        raise Abort(
            f"{run.name} was detached by force at {format_timestamp(forced_at)}, and {claims[0].service} has "
            "it again, so this may be a repetition. To force another detach, first scale the service to 0"
        )


def _detach(run: Run) -> bool:
    return release(run, _selected(run))


def _plan_delete(run: Run) -> None:
    request = run.request
    draft = run.draft
    register_tagged(draft, [ebs for ebs in run.tagged if ebs.name == run.name])
    volumes = draft.registry.named(run.name)
    has_snapshots = any(snapshot.name == run.name for snapshot in run.snapshots)
    if not (volumes or has_snapshots or run.name in draft.registry.deleted):
        raise Abort(f"there is no durable volume {run.name}. Check `quorate cluster volume list`")
    existing = {ebs.id for ebs in run.tagged}
    retired = [volume for volume in volumes if volume.role is Role.RETIRED and volume.volume_id in existing]
    active = None if request.retired_only else draft.registry.active(run.name)
    if active:
        _require_unused(run)
        run.effect(f"delete {active.volume_id or 'the empty volume'}, after a final snapshot")
    for volume in retired:
        how = "after a final snapshot" if _has_data(run, volume) else "which is incomplete or has failed"
        run.effect(f"delete the retired {volume.volume_id}, {how}")
    if not request.retired_only and run.name not in draft.registry.deleted:
        run.effect(f"let the next task that mounts {run.name} start on an empty volume")
        run.note(f"its snapshots remain, and are billed: see `quorate cluster volume snapshots {run.name}`")
    _select(run, [active, *retired] if active else retired)


def _require_unused(run: Run) -> None:
    users = [service.name for service in durable_users(run)]
    if not users:
        users = [claim.service for claim in run.view.claims.get(run.name, ())]
    if users:
        raise Abort(f"{users[0]} mounts {run.name}. Remove the service first, or pass --retired")


def _has_data(run: Run, volume: DurableVolume) -> bool:
    ebs = run.view.ebs.get(volume.volume_id)
    lost = is_missing(run.view, run.draft, volume) or (ebs is not None and ebs.state == "error")
    return volume.ready and not lost


def _retire(run: Run) -> bool:
    """Retire the current volume once every volume to be deleted has a final snapshot."""
    draft = run.draft
    active = None if run.request.retired_only else draft.registry.active(run.name)
    if active:
        _require_unused(run)
    volumes = [volume for volume in _selected(run) if volume.role is Role.RETIRED]
    if active:
        # The current volume comes last, so that the operation records its snapshot.
        volumes.append(active)
    # Build a list, so that every snapshot starts without waiting for the previous one.
    completed = [complete_snapshot(run, volume) for volume in volumes if _has_data(run, volume)]
    if not all(completed):
        return False
    if active:
        draft.retire(active.key)
    deleted = [name for name in draft.registry.deleted if name != run.name]
    # A deleted name starts on an empty volume. With --retired, the preview has not announced that, so the
    # name is taken off the list, even after an incomplete deletion.
    if not run.request.retired_only:
        deleted.append(run.name)
    draft.registry = replace(draft.registry, deleted=tuple(deleted[-MAX_VOLUMES:]))
    return True


def _await_tags(run: Run) -> bool:
    """Return whether the selected volumes are tagged as retired.

    Until then, a rebuilt registry could hand out a volume that the operator is about to delete.
    """
    for volume in _selected(run):
        ebs = run.view.ebs.get(volume.volume_id)
        if ebs and ebs.usable and not is_tagged(run.view, volume):
            return False
    return True


def _plan_adopt(run: Run) -> None:
    known = {volume.volume_id for volume in run.draft.registry.volumes}
    tagged = {ebs.id for ebs in run.tagged}
    new = tagged.union(run.request.volume_ids) - known
    if len(known) + len(new) > MAX_VOLUMES:
        raise Abort(f"the cluster would exceed its limit of {MAX_VOLUMES} volumes. Delete unused ones")
    if new:
        run.effect(f"register {', '.join(sorted(new)):.300}")


def _register(run: Run) -> bool:
    """Wait for all the new tags, so that the current volume of each name is chosen among all."""
    if not {ebs.id for ebs in run.tagged}.issuperset(run.request.volume_ids):
        return False
    register_tagged(run.draft, run.tagged)
    return True


_DETACH = Step("detach", "detaching it", _detach, STEP_SECONDS)
SNAPSHOT_VOLUME = Procedure(
    _plan_snapshot, [Step("snapshot", "starting a snapshot", _snapshot, STEP_SECONDS)]
)
DETACH_VOLUME = Procedure(_plan_detach, [_DETACH])
DELETE_VOLUME = Procedure(
    _plan_delete,
    [
        _DETACH,
        Step("retire", "taking the final snapshots", _retire),
        Step("tag", "marking it as retired", _await_tags, STEP_SECONDS, final=True),
    ],
)
ADOPT_VOLUMES = Procedure(
    _plan_adopt, [Step("register", "registering the volumes", _register, FAILING_SECONDS)]
)
