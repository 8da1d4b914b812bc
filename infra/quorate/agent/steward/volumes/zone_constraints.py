"""Keeps each service constrained to the zone of its volumes.

`deploy` writes the constraint with the spec. It is missing after `docker stack deploy`, and stale after a
restore or a move into another zone. The user's own constraints are never changed.
"""

from __future__ import annotations

from collections.abc import Sequence

from quorate.agent.steward.pins.write_rules import may_run_again, reason_to_wait
from quorate.agent.steward.volumes.actions import UpdateService
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.labels import LABEL_ZONE, LABEL_ZONE_PIN
from quorate.contract.volume_options import DRIVER
from quorate.swarm.state.durable_mounts import durable_mounts, other_volume_mounts, volume_names
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.stacks import by_path
from quorate.swarm.state.volume_zone import excluding_constraints, with_volume_zone


def constrain_services(view: VolumeView, draft: VolumeDraft) -> None:
    """Write the missing and stale zone constraints, and warn about services that cannot have one."""
    # A run cannot be changed, and its job gets the same warnings.
    for service in view.services:
        if service.run_of:
            continue
        with draft.isolated(f"service {service.name}"):
            if durable_mounts(service.template) or LABEL_ZONE_PIN in service.labels:
                _constrain(view, draft, service, [task for task in view.tasks if task.service == service.id])
            if draft.registry.volumes and not view.operating:
                _warn_about_missing_driver(draft, service)


def _constrain(
    view: VolumeView, draft: VolumeDraft, service: SwarmService, tasks: Sequence[ServiceTask]
) -> None:
    names = volume_names(service, durable_mounts(service.template), tasks)
    volumes = {name: draft.registry.active(name) for name in names}
    zones = {name: volume.zone for name, volume in volumes.items() if volume}
    if names and not zones:
        return  # The first task decides, unless `deploy` has chosen a zone.
    # A service that no longer has durable volumes gets an empty zone, which removes its constraint.
    name, zone = next(iter(zones.items()), ("", ""))
    if others := [f"{other} is in {place}" for other, place in zones.items() if place != zone]:
        message = (
            f"it is in {zone}, but {', '.join(others):.300}, and service {service.name} needs them in one "
            "zone. Run `quorate cluster volume move`"
        )
        draft.warn("volume-zone-conflict", name, message)
        return
    excluding = excluding_constraints(service.spec, zone) if zone else None
    if excluding:
        message = (
            f"it is in {zone}, but service {service.name} requires {' and '.join(excluding):.300}. Remove "
            f"that constraint, or run `quorate cluster volume move {name}`"
        )
        draft.warn("volume-zone-conflict", name, message)
        return
    spec = with_volume_zone(service.spec, zone)
    if spec == service.spec and not (zone and _rollback_undoes(service, zone)):
        return
    if may_run_again(service, tasks):
        if _is_pinned_elsewhere(service, zone):
            message = f"it is in {zone} now, and an update could rerun {service.name}. Deploy that again"
            draft.warn("volume-zone-conflict", name, message)
    elif _is_due(view, service, tasks, zone):
        draft.do(UpdateService(service, spec))


def _is_due(view: VolumeView, service: SwarmService, tasks: Sequence[ServiceTask], zone: str) -> bool:
    """Return whether to update now. A service that cannot reach its volume has nothing to lose."""
    if _is_pinned_elsewhere(service, zone):
        return True
    nodes = [node for node in view.nodes if not node.down]
    if zone:
        nodes = [node for node in nodes if node.labels.get(LABEL_ZONE) == zone]
    return not reason_to_wait(service, tasks, {node.id for node in nodes})


def _is_pinned_elsewhere(service: SwarmService, zone: str) -> bool:
    pinned_zone = service.labels.get(LABEL_ZONE_PIN)
    return bool(zone) and pinned_zone is not None and pinned_zone != zone


def _rollback_undoes(service: SwarmService, zone: str) -> bool:
    """Return whether Swarm would respond to a failing task by reverting nothing but the constraint.

    Writing the same spec again ends that loop, because it also becomes the spec to roll back to.
    """
    constrained = with_volume_zone(service.former_spec, zone)
    return (
        (service.spec.get("UpdateConfig") or {}).get("FailureAction") == "rollback"
        and constrained != service.former_spec
        and by_path(constrained) == by_path(service.spec)
    )


def _warn_about_missing_driver(draft: VolumeDraft, service: SwarmService) -> None:
    for name in volume_names(service, other_volume_mounts(service.template)):
        if draft.registry.active(name):
            message = (
                f"service {service.name} mounts it without `driver: {DRIVER}`, and may be writing to a local "
                "volume instead. Deploy it with the driver"
            )
            draft.warn("volume-driver-missing", name, message)
