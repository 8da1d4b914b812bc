"""Notice that a migration's database is no longer the one that it ran on. This module performs no I/O.

A migration's label records the volumes that it and its dependencies had, and the copy of each one: the EBS
volume behind a durable volume, or the node of a local one.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass

from quorate.contract.durable_volumes import VolumeRegistry
from quorate.operations.deploy.read.dependencies import Dependencies
from quorate.operations.deploy.stack_specs import container_of
from quorate.swarm.state.durable_mounts import durable_mounts, volume_names
from quorate.swarm.state.migrations import LABEL_MIGRATION, is_migration
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import VolumePlace, volume_place


@dataclass(frozen=True)
class VolumeCopy:
    """`id` is an EBS volume ID or a node ID, or empty if it is unknown."""

    id: str = ""
    durable: bool = False
    from_snapshot: bool = False


def database_services(name: str, dependencies: Dependencies) -> set[str]:
    """Return a migration and the services that it depends on, directly or not."""
    found, unread = {name}, [name]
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
    """Return the writable volumes of a migration's `database_services` by name."""
    found = {}
    for other in sorted(database_services(name, dependencies) & specs.keys()):
        service = SwarmService(other, 0, specs[other])
        durable = durable_mounts(service.template)
        for source in _writable(service.spec).keys() - {mount.source for mount in durable}:
            found[source] = VolumeCopy(_node_of(source, state))
        for source in volume_names(service, durable):
            volume = registry.active(source) if registry else None
            found[source] = VolumeCopy(
                volume.volume_id if volume else "", True, bool(volume and volume.snapshot)
            )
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


def volume_change(record: Mapping[str, str], volumes: Mapping[str, VolumeCopy]) -> str:
    """Return how a volume differs from the record, or an empty string."""
    for name, copy in sorted(volumes.items()):
        if name not in record:
            return f"it has not run on volume {name}"
        # Without an ID to compare, a volume from a snapshot may be older than the migration.
        if copy.id and copy.id != record[name] and (record[name] or copy.from_snapshot):
            return f"volume {name} {'was replaced or restored' if copy.durable else 'is on another node'}"
    return ""


def _writable(spec: Raw) -> dict[str, Raw]:
    mounts = container_of(spec).get("Mounts") or ()
    return {
        mount["Source"]: mount
        for mount in mounts
        if mount.get("Type") == "volume" and mount.get("Source") and not mount.get("ReadOnly")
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
        if volume_place(mount) is VolumePlace.NODE
    }
    return nodes.pop() if len(nodes) == 1 else ""
