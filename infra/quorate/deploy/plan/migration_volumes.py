"""Notice that a migration's database is no longer the one that it ran on. This module performs no I/O.

A migration's label records the volumes that it and its dependencies had, and the copy of each one: the EBS
volume behind a durable volume, or the node of a local one.
"""

from __future__ import annotations

import json
import math
from collections.abc import Mapping
from dataclasses import dataclass

from quorate.contract.durable_volumes import VolumeRegistry
from quorate.deploy.read.dependencies import Dependencies
from quorate.deploy.stack_specs import container_of
from quorate.swarm.state.durable_mounts import durable_mounts, volume_names
from quorate.swarm.state.migrations import LABEL_MIGRATION, is_migration
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import local_mount


@dataclass(frozen=True)
class VolumeCopy:
    """The storage behind a volume. `id` is an EBS volume ID or a node ID, or empty if it is unknown.

    A durable volume has been in use since the Unix time `active_since`, unless it is `deleted`.
    """

    id: str = ""
    durable: bool = False
    active_since: float = 0.0
    deleted: bool = False


def database_services(name: str, dependencies: Dependencies) -> set[str]:
    """Return a migration and the services that it depends on, directly or not."""
    services = {name}
    unread = [name]
    while unread:
        direct = dependencies.get(unread.pop(), {})
        new = direct.keys() - services
        services |= new
        unread += new
    return services


def database_volumes(
    name: str,
    specs: Mapping[str, Raw],
    dependencies: Dependencies,
    state: StackState,
    registry: VolumeRegistry | None,
) -> dict[str, VolumeCopy]:
    """Return the writable volumes and host paths of a migration's `database_services` by name."""
    volumes = {}
    for other in sorted(database_services(name, dependencies) & specs.keys()):
        service = SwarmService(other, version=0, spec=specs[other])
        durable = durable_mounts(service.template)
        for source in _writable(service.spec).keys() - {mount.source for mount in durable}:
            volumes[source] = VolumeCopy(_node_of(source, state))
        for source in volume_names(service, durable):
            volume = registry.active(source) if registry else None
            if volume:
                active_since = volume.serial / 1000  # The serial is a Unix time in milliseconds.
                volumes[source] = VolumeCopy(volume.volume_id, durable=True, active_since=active_since)
            else:
                # A service that is about to start gets a blank volume.
                will_start = service.replicas != 0 and not _tasks_in_state(other, "running", state)
                is_known_absent = registry is not None
                volumes[source] = VolumeCopy(durable=True, deleted=is_known_absent and will_start)
    return volumes


def with_volume_record(spec: Raw, volumes: Mapping[str, VolumeCopy]) -> Raw:
    """Mark a spec as that of a migration that runs on these volumes."""
    record = json.dumps({name: copy.id for name, copy in volumes.items()}, sort_keys=True)
    return {**spec, "Labels": {**(spec.get("Labels") or {}), LABEL_MIGRATION: record}}


def volume_record(service: SwarmService) -> dict[str, str] | None:
    """Return the ID of each copy that a migration has run on, or None if it has no valid record."""
    try:
        return {name: str(key) for name, key in json.loads(service.labels[LABEL_MIGRATION]).items()}
    except (KeyError, ValueError, AttributeError, RecursionError):
        return None


def volume_change(
    migration: str, record: Mapping[str, str], volumes: Mapping[str, VolumeCopy], state: StackState
) -> str:
    """Return how a volume differs from a completed migration's record, or an empty string."""
    runs = _tasks_in_state(migration, "complete", state)
    completed_at = max((task.changed for task in runs), default=math.inf)
    for name, copy in sorted(volumes.items()):
        if name not in record:
            return f"it has not run on volume {name}"
        if copy.deleted:
            return f"volume {name} was deleted"
        if not copy.id:
            continue
        if recorded_id := record[name]:
            is_other_copy = copy.id != recorded_id
        else:
            # The same deployment created the volume, or could not read the registry.
            is_other_copy = copy.active_since > completed_at
        if is_other_copy:
            change = "was replaced or restored" if copy.durable else "is on another node"
            return f"volume {name} {change}"
    return ""


def _tasks_in_state(name: str, task_state: str, state: StackState) -> list[ServiceTask]:
    service = state.service(name)
    return [task for task in state.tasks_of(service) if task.state == task_state] if service else []


def _writable(spec: Raw) -> dict[str, Raw]:
    mounts = container_of(spec).get("Mounts") or ()
    writable = [mount for mount in mounts if mount.get("Source") and not mount.get("ReadOnly")]
    return {
        mount["Source"]: mount
        for mount in writable
        if mount.get("Type") == "volume" or local_mount(mount, service="")
    }


def _node_of(volume: str, state: StackState) -> str:
    """Return the node on which running tasks use a local volume, unless there are several."""
    nodes = set()
    for service in state.services:
        if service.is_job or is_migration(service):
            continue
        for task in state.serving_tasks(service):
            mount = _writable({"TaskTemplate": task.template}).get(volume)
            if mount and local_mount(mount, service.name):
                nodes.add(task.node)
    return nodes.pop() if len(nodes) == 1 else ""
