"""Backup formats: the bucket layout, the manifest, and the table items that request and report backups."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum
from typing import Annotated

from msgspec import Meta

from quorate.contract.codec import SCHEMA, Record, parse_object
from quorate.errors import Failed

BACKUP_REQUEST_ITEM = "request#backup"
"""Written by operators and the steward. Its document is a random request ID."""
BACKUP_STATUS_ITEM = "report#backup"
"""Written only by the leader's backup unit."""
BACKUP_CONFIG_ITEM = "report#backup-config"
"""Written by Pulumi: a copy of `Plan.backup` for operators, who cannot read the plan."""

ARCHIVES = "archives/"
MANIFESTS = "manifests/"
BACKUP_ID = re.compile(r"[0-9]{8}T[0-9]{6}Z-[a-z0-9]{1,8}")
SUPERSEDED_TAG = {"quorate:superseded": "true"}
"""The bucket's lifecycle rule expires only objects that have this tag."""
ALWAYS_KEPT = 3
"""The number of a swarm's newest backups that are never tagged as superseded."""
LATEST_TIME = 2**37  # a Unix time that datetime can still represent
_Time = Annotated[float, Meta(ge=0, lt=LATEST_TIME)]


class BackupReason(StrEnum):
    """Why a backup could not be taken or read."""

    STATE_CHANGING = "state-changing"
    AUTOLOCK = "autolock"
    DISK = "disk"
    ENGINE = "engine"
    VERIFICATION = "verification"
    UPLOAD = "upload"
    NOT_FOUND = "not-found"
    DAMAGED = "damaged"
    NEWER_FORMAT = "newer-format"


class BackupError(Failed):
    """A backup could not be taken or read."""

    def __init__(self, reason: BackupReason, message: str) -> None:
        super().__init__(message)
        self.reason = reason


@dataclass(frozen=True)
class BackupConfig(Record):
    """Where and how often a cluster is backed up."""

    bucket: str
    interval_seconds: int
    retention_days: int

    _name = BACKUP_CONFIG_ITEM
    _remedy = "Run `pulumi up --refresh`"


@dataclass(frozen=True)
class ManifestNode:
    """A node in a backup. `instance` is empty if the steward had not identified the node yet."""

    id: str
    instance: str
    role: str
    address: str


@dataclass(frozen=True, kw_only=True)
class Manifest(Record):
    """Describes a verified archive. It contains no secrets, so operators may read it.

    `at` is the Unix time before the copy began. `node_id` and `instance` identify the manager that was
    copied. `counts` has the number of services, secrets, configs, networks and nodes. `size` and `sha256`
    (in hexadecimal) describe the archive file. `idle_services` are those of `services` that a restore does
    not start, such as finished jobs. `pins` has the instance of each service that is pinned to one, and is
    None in the backups of 0.8.0 and earlier.
    """

    id: str
    at: _Time
    cluster: str
    region: str
    cluster_id: str
    node_id: str
    instance: str
    engine_version: str
    counts: Mapping[str, int]
    nodes: tuple[ManifestNode, ...]
    services: tuple[str, ...]
    size: int
    sha256: str
    idle_services: tuple[str, ...] = ()
    pins: Mapping[str, str] | None = None

    @property
    def restarted_services(self) -> tuple[str, ...]:
        """The services whose tasks a restore restarts, if their nodes have survived."""
        return tuple(name for name in self.services if name not in self.idle_services)


@dataclass(frozen=True)
class BackupStatus(Record):
    """The last stored backup, the last request served, and the failure of the latest attempt, if any."""

    last_id: str = ""
    last_at: _Time = 0.0
    request: str = ""
    failure: str = ""
    reason: str = ""
    failed_at: _Time = 0.0

    _name = BACKUP_STATUS_ITEM
    _remedy = "The next backup replaces it"
    _required = ("last_id", "last_at", "request", "failure", "reason", "failed_at")


def backup_id(at: float, cluster_id: str) -> str:
    """Return an ID that sorts by time and ends with the start of the swarm's ID."""
    return f"{datetime.fromtimestamp(at, UTC):%Y%m%dT%H%M%SZ}-{cluster_id[:8]}"


def archive_key(backup: str) -> str:
    return f"{ARCHIVES}{backup}.tar.gz"


def manifest_key(backup: str) -> str:
    return f"{MANIFESTS}{backup}.json"


def read_manifest(document: str | bytes) -> Manifest:
    """Parse a manifest, ignoring unknown keys. Raises BackupError."""
    try:
        raw = parse_object(document)
        if type(schema := raw.get("schema")) is not int:
            raise ValueError("`schema` is missing or is not an integer")
        if schema == SCHEMA:
            return Manifest.from_dict(raw)
    except ValueError as error:
        message = f"manifest: invalid document: {error!s:.200}. Choose another backup"
        raise BackupError(BackupReason.DAMAGED, message) from error
    raise BackupError(
        BackupReason.NEWER_FORMAT,
        f"manifest: unsupported schema {schema}; this version reads schema {SCHEMA}. "
        "Upgrade Quorate and the node images",
    )
