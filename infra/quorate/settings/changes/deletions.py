"""Warn about each change of the settings that deletes stored data.

Changes that terminate nodes are in `pools` and `stack`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.egress import FlowLogTarget


@dataclass(frozen=True)
class StoredData:
    """The data that a deployed stack holds. A retention is 0 days if it is absent or unknown."""

    file_system: str = ""
    retains_files: bool | None = False
    """None if it is unknown."""
    databases: tuple[str, ...] = ()
    has_logs: bool = False
    has_flow_logs: bool = False
    log_days: float = 0
    backup_days: int = 0
    snapshot_days: int = 0
    database_logs: tuple[str, ...] = ()
    """The databases that have a log group."""


def deletion_warnings(settings: Settings, stored: StoredData) -> Iterator[str]:
    """Yield one line for each kind of data that the update deletes or detaches."""
    yield from _removals(settings, stored)
    for data, days, keys in (
        ("log events", stored.log_days, settings.logs),
        ("swarm backups", stored.backup_days, settings.backup),
        ("scheduled snapshots of durable volumes", stored.snapshot_days, settings.durable_volumes),
    ):
        if keys and keys.retention_days < days:
            yield f"this update deletes the {data} that are older than {keys.retention_days} days"


def _removals(settings: Settings, stored: StoredData) -> Iterator[str]:
    if stored.file_system and not settings.efs:
        if stored.retains_files is None:
            yield (
                f"this update deletes the EFS file system {stored.file_system} with all its files, "
                "unless the previous update had efsRetain"
            )
        elif stored.retains_files:
            yield f"this update detaches the EFS file system {stored.file_system}, and keeps its files"
        else:
            yield f"this update deletes the EFS file system {stored.file_system} with all its files"
    for name in stored.databases:
        if name not in settings.databases:
            yield f"this update deletes the RDS instance of database {name}, and leaves a final snapshot"
    shipping = settings.databases if settings.logs and settings.logs.databases else {}
    for name in sorted(stored.database_logs - shipping.keys()):
        yield f"this update deletes the log group of database {name} with all its events"
    if stored.has_logs and settings.logs is None:
        yield "this update deletes the cluster's log groups with all their events"
    if stored.has_flow_logs and settings.flow_logs is not FlowLogTarget.CLOUDWATCH:
        yield "this update deletes the VPC's flow logs in CloudWatch Logs"
