"""Warn about each change of the settings that deletes stored data, and refuse one that no key asks for.

Changes that terminate nodes are in `pools` and `stack`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from quorate.settings.problems import Problem
from quorate.settings.schema.backup import BackupKeys
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.durable_volumes import DurableVolumesKeys
from quorate.settings.schema.egress import FlowLogTarget
from quorate.settings.schema.logs import LogKeys

CONSENT_KEYS = ("logs", "flowLogs")
"""The keys whose default value deletes data, and so must not be passed on a stack's behalf."""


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
    for _, data, keys in _shortened(settings, stored):
        yield f"this update deletes the {data} that are older than {keys.retention_days} days"


def unintended_deletions(settings: Settings, stored: StoredData) -> Iterator[Problem]:
    """Yield each omitted key whose default would delete data. Only an explicit value is consent."""
    for key, data, keys in _shortened(settings, stored):
        if "retention" not in keys.model_fields_set:
            reason = (
                f"its default would delete the {data} that are older than {keys.retention_days} days. "
                f"Restore the previous value to keep them, or set {keys.retention} to delete them"
            )
            yield Problem(f"{key}.retention", "(not set)", "must be set to shorten a retention", reason)
    deletes_files = stored.file_system and not settings.efs and not stored.retains_files
    if deletes_files and "efs_retain" not in settings.model_fields_set:
        reason = (
            f"{stored.file_system} is not known to be retained, so this update could delete all its files. "
            "To keep them, first run an update with efs: true"
        )
        yield Problem("efsRetain", "(not set)", "must be false to delete the file system", reason)
    for key, value, data in _omitted_log_keys(settings, stored):
        reason = f"its default would delete {data}. Restore the previous value to keep them"
        yield Problem(key, "(not set)", f"must be {value} to delete stored logs", reason)


def _omitted_log_keys(settings: Settings, stored: StoredData) -> Iterator[tuple[str, str, str]]:
    """Yield each omitted key that has log groups, the value that deletes them, and their data."""
    if stored.has_logs and "logs" not in settings.model_fields_set:
        yield "logs", "false", "the cluster's log groups with all their events"
    remaining = sorted(stored.database_logs & settings.databases.keys())
    if remaining and settings.logs and "databases" not in settings.logs.model_fields_set:
        yield "logs.databases", "false", f"the log events of database {', '.join(remaining)}"
    if stored.has_flow_logs and "flow_logs" not in settings.model_fields_set:
        yield "flowLogs", FlowLogTarget.NONE, "the VPC's flow logs in CloudWatch Logs"


def _shortened(
    settings: Settings, stored: StoredData
) -> Iterator[tuple[str, str, LogKeys | BackupKeys | DurableVolumesKeys]]:
    """Yield the key, the data and the new settings of each retention that becomes shorter."""
    snapshots = "scheduled snapshots of durable volumes"
    for key, data, days, keys in (
        ("logs", "log events", stored.log_days, settings.logs),
        ("backup", "swarm backups", stored.backup_days, settings.backup),
        ("durableVolumes", snapshots, stored.snapshot_days, settings.durable_volumes),
    ):
        if keys and keys.retention_days < days:
            yield key, data, keys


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
