"""Request and list backups, with the permissions of the operator policy."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from typing import Any

from quorate.client.request_table import RequestTable
from quorate.contract.backups import (
    BACKUP_CONFIG_ITEM,
    BACKUP_REQUEST_ITEM,
    BACKUP_STATUS_ITEM,
    BackupConfig,
    BackupError,
    BackupStatus,
    Manifest,
)
from quorate.durations import format_duration
from quorate.errors import Failed, Unknown
from quorate.swarm.backup.store import S3_CALLS, BackupStore
from quorate.swarm.retry import Backoff, Deadline

ENABLE = "Run `pulumi config set quorate:backup true` and `pulumi up`"
NOT_RUNNING = "Check that the cluster has a leader and that its image includes quorate-backup.service"
GRACE_SECONDS = 600.0


@dataclass(frozen=True)
class BackupState:
    """A cluster's backup configuration, which is None if backups are off, and the latest result."""

    config: BackupConfig | None
    status: BackupStatus

    def age(self, now: float) -> float | None:
        return max(0.0, now - self.status.last_at) if self.status.last_id else None

    def is_overdue(self, now: float) -> bool:
        if self.config is None:
            return False
        age = self.age(now) or 0
        return age > self.config.interval_seconds + GRACE_SECONDS

    def to_json(self, now: float) -> dict[str, Any]:
        if self.config is None:
            return {"enabled": False}
        times = {"age_seconds": self.age(now), "overdue": self.is_overdue(now)}
        return {"enabled": True, **asdict(self.config), **asdict(self.status), **times}


def backup_config(table: RequestTable) -> BackupConfig | None:
    """Return the cluster's backup configuration, or None if backups are off."""
    return table.read_item(BACKUP_CONFIG_ITEM, BackupConfig.from_json)


def require_backups(table: RequestTable) -> BackupConfig:
    if (config := backup_config(table)) is None:
        raise Failed(f"backups are not enabled for cluster {table.cluster}. {ENABLE}")
    return config


def backup_state(table: RequestTable) -> BackupState:
    config = backup_config(table)
    status = table.read_item(BACKUP_STATUS_ITEM, BackupStatus.from_json) if config else None
    return BackupState(config, status or BackupStatus())


def take_backup(table: RequestTable, timeout: float) -> BackupStatus:
    """Request a backup and wait for it. Raises Failed if it fails or times out."""
    request = secrets.token_hex(8)
    table.write(BACKUP_REQUEST_ITEM, document=request)
    problem = NOT_RUNNING
    for _ in Backoff(most=2.0).rounds(Deadline(timeout)):
        try:
            status = table.read_item(BACKUP_STATUS_ITEM, BackupStatus.from_json)
            # The backup for a later request also contains everything that this one would.
            latest = table.read_item(BACKUP_REQUEST_ITEM, str)
        except Unknown as error:
            problem = f"Last error: {error}"
            continue
        if status and status.request in (request, latest):
            if status.failure:
                raise Failed(f"the backup failed ({status.reason}): {status.failure}")
            return status
    raise Failed(f"timed out after {format_duration(timeout)}; the backup is still requested. {problem}")


def open_store(table: RequestTable, bucket: str) -> BackupStore:
    return BackupStore(table.session.client("s3", config=S3_CALLS), bucket)


def read_manifests(store: BackupStore, ids: Sequence[str]) -> dict[str, Manifest | BackupError]:
    """Return each backup's manifest or its error, so that one damaged backup does not hide the others."""

    def read(backup: str) -> Manifest | BackupError:
        try:
            return store.manifest(backup)
        except BackupError as error:
            return error

    with ThreadPoolExecutor(max_workers=8) as pool:
        return dict(zip(ids, pool.map(read, ids), strict=True))
