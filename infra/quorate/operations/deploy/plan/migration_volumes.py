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
from quorate.operations.deploy.read.dependencies import Dependencies
from quorate.operations.deploy.stack_specs import container_of
from quorate.swarm.state.durable_mounts import durable_mounts, volume_names
from quorate.swarm.state.migrations import LABEL_MIGRATION, is_migration
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import local_mount


@dataclass(frozen=True)
class VolumeCopy:
    """`id` is an EBS volume ID or a node ID, or empty if it is unknown.

    A durable volume has been in use since the Unix time `active_since`, unless it is `deleted`.
    """

    id: str = ""
    durable: bool = False
    active_since: float = 0.0
    deleted: bool = False


def database_services(name: str, dependencies: Dependencies) -> set[str]:
    """Return a migration and the services that it depends on, directly or not."""
    found = {name}
    unread = [name]
    while unread:
        new = dependencies.get(unread.pop(), {}).keys() - found
        found |= new
        unread += new
    return found


def database_volumes(
    name: str,
    specs: Mapping[str, Raw],
    dependencies: Dependencies,
    state: StackState,
    registry: VolumeRegistry | None,
) -> dict[str, VolumeCopy]:
    """Return the writable volumes and host paths of a migration's `database_services` by name."""
    found = {}
    for other in sorted(database_services(name, dependencies) & specs.keys()):
        service = SwarmService(other, 0, specs[other])
        durable = durable_mounts(service.template)
        for source in _writable(service.spec).keys() - {mount.source for mount in durable}:
            found[source] = VolumeCopy(_node_of(source, state))
        for source in volume_names(service, durable):
            if registry and (volume := registry.active(source)):
                found[source] = VolumeCopy(volume.volume_id, True, volume.serial / 1000)
            else:
                # A service that is about to start gets a blank volume.
                starts = service.replicas != 0 and not _times(other, "running", state)
                found[source] = VolumeCopy(durable=True, deleted=registry is not None and starts)
    return found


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
    completed = max(_times(migration, "complete", state), default=math.inf)
    for name, copy in sorted(volumes.items()):
        if name not in record:
            return f"it has not run on volume {name}"
        if copy.deleted:
            return f"volume {name} was deleted"
        # The record has no ID if the same deployment created the volume, or could not read the registry.
        if copy.id and (copy.id != record[name] if record[name] else copy.active_since > completed):
            return f"volume {name} {'was replaced or restored' if copy.durable else 'is on another node'}"
    return ""


def _times(name: str, task_state: str, state: StackState) -> list[float]:
    """Return when each task of a service that is in `task_state` has reached it."""
    tasks = (task for service in state.services if service.name == name for task in state.tasks_of(service))
    return [task.changed for task in tasks if task.state == task_state]


def _writable(spec: Raw) -> dict[str, Raw]:
    mounts = container_of(spec).get("Mounts") or ()
    return {
        mount["Source"]: mount
        for mount in mounts
        if mount.get("Source") and not mount.get("ReadOnly")
        if mount.get("Type") == "volume" or local_mount(mount, "")
    }


def _node_of(volume: str, state: StackState) -> str:
    """Return the node on which running tasks use a local volume, unless there are several."""
    nodes = {
        task.node
        for service in state.services
        if not (service.is_job or is_migration(service))
        for task in state.tasks_of(service)
        if task.state == "running" and task.stays
        if (mount := _writable({"TaskTemplate": task.template}).get(volume))
        if local_mount(mount, service.name)
    }
    return nodes.pop() if len(nodes) == 1 else ""
