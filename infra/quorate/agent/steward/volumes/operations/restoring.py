"""`restore` and `move`: both replace a volume with a new one that is created from a snapshot."""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.volumes.operations.run import (
    FAILING_SECONDS,
    STEP_SECONDS,
    Abort,
    Procedure,
    Run,
    Step,
    complete_snapshot,
    refuse_zone,
    release,
    require_room,
)
from quorate.agent.steward.volumes.operations.services import (
    durable_names,
    durable_users,
    eligible_nodes,
    require_restartable,
    stop_services,
)
from quorate.agent.steward.volumes.upkeep import is_tagged
from quorate.contract.durable_volumes import TAG_REQUEST, Phase, Role
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_options import VolumeOptions
from quorate.contract.volume_requests import MOVE, OF_RETIRED
from quorate.swarm.state.durable_mounts import durable_mounts
from quorate.swarm.state.ebs import EbsSnapshot
from quorate.swarm.state.volume_zone import excluding_constraints
from quorate.timestamps import format_timestamp

OLD_WRITER_SECONDS = 30.0  # until a responsive node that keeps the retired volume is reported


def _plan_restore(run: Run) -> None:
    request = run.request
    registry = run.draft.registry
    replaced = registry.active(run.name)
    origin = request.origin or run.name
    snapshot = _choose_snapshot(run, origin)
    if replaced and origin != run.name:
        other_zone = bool(request.zone) and request.zone != replaced.zone
        if replaced.snapshot != snapshot.id or other_zone:
            raise Abort(f"volume {run.name} already exists. Pass an unused name to --as")
        run.note(f"{run.name} was already created from {snapshot.id}, and keeps its writes since")
        return
    latest = max(registry.named(origin), key=lambda volume: volume.serial, default=None)
    model = registry.active(origin) or latest
    zone = request.zone
    if not zone and model:
        zone = model.zone
    if not zone:
        refuse_zone(run, f"{origin} has no volume whose zone could be used")
    if not request.zone and model and model.volume_id and model.volume_id not in run.view.ebs:
        refuse_zone(run, f"EC2 cannot describe {model.volume_id}, so its zone, {zone}, may be down")
    require_room(run, zone)
    options = model.options if model else VolumeOptions(snapshot.size)
    options = replace(options, size=max(options.size, snapshot.size), zone="")
    run.resolve(zone=zone, snapshot=snapshot.id, options=options)
    run.effect(
        f"create {run.name} in {zone} from {snapshot.id}, taken at {format_timestamp(snapshot.started)}"
    )
    if replaced:
        run.effect(f"retire {replaced.volume_id or 'the empty volume'}, which keeps all later writes")
    if replaced and replaced.ready:
        run.note(f"to undo the restore, start with `quorate cluster volume snapshot {run.name} --retired`")
    _describe_restarts(run)
    if problem := _placement_problem(run):
        run.note(problem)
    _note_zone_conflicts(run)


def _describe_restarts(run: Run) -> None:
    for service in durable_users(run):
        if service.replicas == 0:
            continue
        run.effect(f"restart {service.name} on the restored data")
        run.note(
            f"after the restore, {service.name} is down until it has restarted, and this command does not "
            "wait for that. Follow it with `quorate cluster services`"
        )
        others = [name for name in durable_names(run, service) if name != run.name]
        if others and len(durable_mounts(service.template)) > 1:
            run.note(
                f"{service.name} also mounts {', '.join(others):.200}, which this does not restore. If they "
                f"must match, scale {service.name} to 0 first, and restore each volume"
            )
        if service.may_give_up:
            run.note(f"the restart policy of {service.name} may leave it stopped: then deploy it again")


def _choose_snapshot(run: Run, origin: str) -> EbsSnapshot:
    """Return the requested snapshot, or else the latest one of the data that is in use."""
    wanted = run.request.snapshot
    current = run.draft.registry.active(origin)
    candidates = [snapshot for snapshot in run.snapshots if snapshot.name == origin and snapshot.completed]
    if wanted:
        candidates = [snapshot for snapshot in candidates if snapshot.id == wanted]
    if not candidates:
        requested_id = f" {wanted!r:.40}" if wanted else ""
        raise Abort(
            f"{origin} has no completed snapshot{requested_id}. "
            f"Check `quorate cluster volume snapshots {origin}`"
        )
    of_current = []
    if current:
        of_current = [
            snapshot
            for snapshot in candidates
            if snapshot.volume_id == current.volume_id or snapshot.id == current.snapshot
        ]
    if of_current:
        candidates = of_current
    elif not wanted:
        candidates = [
            snapshot for snapshot in candidates if OF_RETIRED not in snapshot.tags.get(TAG_REQUEST, "")
        ]
    if not candidates:
        raise Abort(
            f"{origin} has only snapshots of retired volumes. Pass --snapshot with one from `quorate cluster "
            f"volume snapshots {origin}`"
        )
    return max(candidates, key=lambda snapshot: snapshot.started)


def _plan_move(run: Run) -> None:
    volume = run.active
    zone = run.request.zone
    if zone == volume.zone:
        return
    require_room(run, zone)
    if problem := _placement_problem(run):
        raise Abort(problem)
    run.resolve(options=replace(volume.options, zone=""))
    run.effect(f"copy {run.name} from {volume.zone} to {zone} through two snapshots")
    for service in durable_users(run):
        require_restartable(run, service)
        if service.replicas:
            run.effect(f"stop {service.name} during the second snapshot, and start it in {zone}")
    run.effect(f"retire {volume.volume_id}")
    _note_zone_conflicts(run)


def _placement_problem(run: Run) -> str:
    """Return why a service could not follow the volume into the requested zone, or an empty string."""
    zone = run.request.zone
    for service in durable_users(run):
        if excluding := excluding_constraints(service.spec, zone):
            return f"{service.name} cannot run in {zone}. Remove its constraint {excluding[0]:.100}"
        if not any(node.labels[LABEL_ZONE] == zone for node in eligible_nodes(run, [service])):
            return f"no node in {zone} can run {service.name} now. Give its pool a node in that zone"
    return ""


def _note_zone_conflicts(run: Run) -> None:
    zone = run.request.zone
    for service in durable_users(run):
        volumes = (
            run.draft.registry.active(name) for name in durable_names(run, service) if name != run.name
        )
        if others := [volume.name for volume in volumes if volume and volume.zone != zone]:
            run.note(
                f"{service.name} also needs {', '.join(others):.200} in {zone}: move or restore them next"
            )


def _create(run: Run) -> bool:
    request = run.request
    if not run.operation.staged:
        assert request.options is not None
        snapshot = run.operation.snapshot or request.snapshot
        snapshot_sizes = [listed.size for listed in run.snapshots if listed.id == snapshot]
        size = max([request.options.size, *snapshot_sizes])
        options = replace(request.options, size=size)
        staged = run.draft.stage(run.name, request.zone, options, snapshot=snapshot)
        if request.kind == MOVE:
            run.draft.put(replace(staged, inherited_restore=run.active.last_restore))
        run.update(staged=staged.key)
    if run.staged.ready:
        run.draft.activate(run.staged.key)
        run.report(f"{run.staged.volume_id} in {request.zone} is now the current volume")
    return run.staged.ready


def _await_old_writer(run: Run) -> bool:
    """A node that reaches Swarm but not the table keeps serving clients from the retired volume."""
    holders = [
        volume.holder
        for volume in run.draft.registry.named(run.name)
        if volume.role is Role.RETIRED and volume.phase is Phase.RELEASE and run.view.node_of(volume.holder)
    ]
    if holders and run.lasted() >= OLD_WRITER_SECONDS:
        raise Abort(
            f"the data is restored, but {holders[0]} has not released the retired volume, and its task may "
            f"still write to it. Run `quorate cluster volume detach {run.name} --force`"
        )
    return not holders


def _settle(run: Run) -> bool:
    """Also wait for the new volume's tags, without which a rebuilt registry would undo the restore."""
    tagged = is_tagged(run.view, run.active)
    if not tagged and run.lasted() >= FAILING_SECONDS:
        raise Abort(
            f"the data is restored, but no task gets {run.active.volume_id} until the leader can tag it. "
            "Check `quorate cluster status`"
        )
    return _await_old_writer(run) and tagged


def _snapshot(run: Run) -> bool:
    return complete_snapshot(run, run.active)


def _stop(run: Run) -> bool:
    if not run.active.held:
        # Check again, because the first snapshot can take hours.
        problem = _placement_problem(run)
        if problem:
            raise Abort(problem)
    stopped = stop_services(run, durable_users(run))
    released = release(run, [run.active])
    return stopped and released


_CREATE = Step(
    "create",
    "creating the new volume",
    _create,
    STEP_SECONDS,
    advice="If its zone is down, pass --zone with another one",
)
RESTORE_VOLUME = Procedure(
    _plan_restore,
    [_CREATE, Step("fence", "stopping any task on the old volume", _settle, final=True)],
)
MOVE_VOLUME = Procedure(
    _plan_move,
    [
        # Snapshots are incremental, so the first one shortens the downtime of the second.
        Step("live-snapshot", "taking a snapshot while the volume is in use", _snapshot),
        Step("stop", "stopping its tasks and detaching it", _stop, STEP_SECONDS),
        Step("final-snapshot", "taking the final snapshot", _snapshot),
        _CREATE,
    ],
)
