"""Describe where each of a stack's databases and volumes is, what it survives, and its latest backup."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import assert_never

from quorate.app.database.instances import StackInstances
from quorate.client.aws.errors import with_policy_hint
from quorate.cluster.status.databases import database_state
from quorate.cluster.status.efs_backups import latest_efs_backup
from quorate.cluster.volumes.operator_ebs import OperatorEbs
from quorate.contract.durable_volumes import TAG_REQUEST, VOLUMES_ITEM, VolumeRegistry
from quorate.contract.volume_requests import OF_RETIRED
from quorate.errors import Unknown
from quorate.suggestions import suggest
from quorate.swarm.data.record import Data, State, Storage
from quorate.swarm.data.servers import Program, holds_pgdata
from quorate.timestamps import format_timestamp

_UNKNOWN = "unknown"
_NONE = "none"
_ZONE_LOSS = "zone loss"
_NODE_LOSS = "node loss"


@dataclass(frozen=True)
class DataRow:
    """One database or volume. `latest_backup` is a time, `none` or `unknown`."""

    name: str
    kind: str
    storage: Storage
    state: State
    location: str = _UNKNOWN
    survives: str = _UNKNOWN
    latest_backup: str = _UNKNOWN
    note: str = ""


def data_rows(stack: StackInstances) -> list[DataRow]:
    """Return the databases, and then the volumes. A left instance counts as a copy instead."""
    databases = [entry for entry in stack.record.data if entry.is_database and entry.state is not State.LEFT]
    volumes = [entry for entry in stack.record.data if not entry.is_database]
    return [_row(stack, entry) for entry in (*databases, *volumes)]


def _row(stack: StackInstances, entry: Data) -> DataRow:
    name = min(entry.services, default=entry.name) if entry.is_database else entry.name
    kind = "database" if entry.is_database else "volume"
    row = DataRow(stack.application.short_name(name), kind, entry.storage, entry.state)
    if entry.external:
        return replace(row, location=entry.export or "a volume driver")
    match entry.storage:
        case Storage.RDS:
            return _on_rds(stack, entry, row)
        case Storage.CONTAINER:
            return _in_container(stack, entry, row)
        case Storage.DURABLE:
            return _on_ebs(stack, entry, row)
        case Storage.PINNED:
            return replace(row, location="a node's disk", survives="restarts", latest_backup=_NONE)
        case Storage.SHARED:
            return _on_efs(stack, row)
        case _:
            assert_never(entry.storage)


def _on_rds(stack: StackInstances, entry: Data, row: DataRow) -> DataRow:
    row = replace(row, location=f"RDS {entry.instance}")
    instance = stack.cluster.named(entry.instance)
    if instance is None:
        return replace(row, note=f"the cluster has no database {entry.instance}")
    state = database_state(stack.table, instance)
    row = replace(row, note=state.problem)
    if not state.version:
        return row
    survives = _ZONE_LOSS if state.standby_zone else _NODE_LOSS
    return replace(row, survives=survives, latest_backup=_time(state.restorable_until))


def _in_container(stack: StackInstances, entry: Data, row: DataRow) -> DataRow:
    """Only the volume with the data directory counts. Another one may hold dumps or sockets."""
    pgdata = Program.of_spec(stack.running.get(entry.name, {})).pgdata
    mounts = {
        user.path: volume
        for volume in stack.record.data
        for user in volume.users
        if user.service == entry.name and user.path and volume.state is entry.state
    }
    enclosing = [path for path in mounts if holds_pgdata(path, pgdata)]
    if not enclosing:
        return replace(row, location="a container")
    volume = _row(stack, mounts[max(enclosing, key=len)])
    location = f"volume {volume.name}"
    return replace(row, location=location, survives=volume.survives, latest_backup=volume.latest_backup)


def _on_ebs(stack: StackInstances, entry: Data, row: DataRow) -> DataRow:
    row = replace(row, location="EBS", survives=_NODE_LOSS)
    if "{{" in entry.name:
        return replace(row, note=f"{suggest('cluster volume snapshots')} lists the backups of {row.name}")
    table = stack.table
    try:
        registry = table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)
        snapshots = OperatorEbs(table.session).snapshots_of(table.cluster, [entry.name])
    except Unknown as error:
        return replace(row, note=f"cannot list the snapshots: {error}")
    completed = (snapshot for snapshot in snapshots if snapshot.state == "completed")
    times = [own.started for own in completed if OF_RETIRED not in own.tags.get(TAG_REQUEST, "")]
    row = replace(row, latest_backup=_time(max(times, default=None)))
    if volume := registry.active(entry.name) if registry else None:
        return replace(row, location=f"EBS in {volume.zone}")
    return replace(row, location="no EBS volume", survives=_UNKNOWN)


def _on_efs(stack: StackInstances, row: DataRow) -> DataRow:
    row = replace(row, location="EFS", survives=_ZONE_LOSS)
    try:
        latest = latest_efs_backup(stack.table)
    except Unknown as error:
        hint = f"Run {suggest('up')}, and attach the current stack output operatorPolicy"
        return replace(row, note=f"cannot list the backups of EFS: {with_policy_hint(error, hint)}")
    note = "" if latest else "EFS has no backup. With efsBackups, AWS Backup takes one every day"
    return replace(row, latest_backup=_time(latest), note=note)


def _time(at: float | None) -> str:
    return format_timestamp(at) if at else _NONE
