"""The table items of a restore: the operator's request, a manager's progress and the workers' reports.

The progress item is also the lock. A manager claims a request by replacing it conditionally, and each later
write is conditional on its attempt ID.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from quorate.contract.backups import BackupError, BackupReason
from quorate.contract.codec import Record
from quorate.errors import Failed

RESTORE_REQUEST_ITEM = "request#restore"
"""Written only with the recovery policy."""
RESTORE_PROGRESS_ITEM = "answer#restore"
"""Written only by managers. Workers read it."""
REJOIN_PREFIX = "rejoin#"
"""Followed by an instance ARN. A worker can write only its own item."""

CLAIM_SECONDS = 600.0
"""A request expires unless it is claimed within this time, so that it cannot start much later."""
UNREADABLE = ""
"""Takes the place of a data record that exists, but that the command could not read."""


class Phase(StrEnum):
    """The phases of an attempt, in order."""

    DOWNLOADING = "downloading"
    CONTACTING = "contacting"
    STOPPING = "stopping"
    STARTING = "starting"
    REJOINING = "rejoining"
    SCHEDULING = "scheduling"
    DONE = "done"
    FAILED = "failed"


class RestoreCode(StrEnum):
    """Why a restore was refused or failed. Programs compare these; the accompanying text may change."""

    NO_BACKUP = "no-backup"
    OTHER_SWARM = "other-swarm"
    MANAGERS_REMAIN = "managers-remain"
    WORKERS_REMAIN = "workers-remain"
    SOURCE_UNKNOWN = "source-unknown"
    ZONE_OUTAGE = "zone-outage"
    DAMAGED = "damaged-archive"
    OLDER_ENGINE = "older-engine"
    DATA_UNCHECKED = "data-unchecked"
    DISK = "disk-error"
    STEP_FAILED = "step-failed"
    IN_PROGRESS = "in-progress"
    NOT_CONFIRMED = "not-confirmed"
    TIMED_OUT = "timed-out"


class RestoreFailed(Failed):
    """A restore was refused or has failed. `code` is a `RestoreCode`."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = str(code)

    @classmethod
    def from_backup_error(cls, error: BackupError) -> RestoreFailed:
        codes = {BackupReason.NOT_FOUND: RestoreCode.NO_BACKUP, BackupReason.DAMAGED: RestoreCode.DAMAGED}
        return cls(codes.get(error.reason, error.reason), str(error))


class _RestoreRecord(Record):
    _remedy = "Revert any manual edits to it"
    _checks_schema = True


@dataclass(frozen=True)
class RecordedData:
    """Each stack's data record as JSON, so that one which a manager cannot parse affects only its stack.

    Unless `is_complete`, a stack that is missing here may have a record too.
    """

    records: Mapping[str, str] = field(default_factory=dict)
    is_complete: bool = True


@dataclass(frozen=True)
class RestoreRequest(_RestoreRecord):
    """A request made at the Unix time `at` by the principal `by`.

    `from_source` selects the bucket of the stack that this one replaces. `given_up` lists the worker
    instances not to wait for. `epoch` is that of the lost leader's last report. `source_is_down` is the
    operator's consent to ignore the other stack's instances in a failed zone.
    """

    id: str
    at: float
    by: str = ""
    backup: str = ""
    from_source: bool = False
    given_up: tuple[str, ...] = ()
    epoch: int = 0
    source_is_down: bool = False
    data: RecordedData = field(default_factory=RecordedData)

    _name = RESTORE_REQUEST_ITEM
    _required = ("by", "backup", "from_source", "given_up", "epoch")

    def is_expired(self, now: float) -> bool:
        return now - self.at > CLAIM_SECONDS


@dataclass(frozen=True)
class RestoreProgress(_RestoreRecord):
    """One attempt of the instance `owner` at a request.

    `workers` are the instances that must rejoin at `address`, and `waiting_for` those that delay this phase,
    or the services that delay the scheduling phase. `message` is the error that is being retried, or the
    reason for the failure. `finished_at` is a Unix time, which older agents leave at 0. `held` names the
    services that stay stopped because of their data. It is None if the agent has not compared the data.
    """

    request: str
    attempt: str
    owner: str
    phase: Phase = Phase.DOWNLOADING
    cluster_id: str = ""
    address: str = ""
    workers: tuple[str, ...] = ()
    waiting_for: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()
    code: str = ""
    message: str = ""
    finished_at: float = 0.0
    held: tuple[str, ...] | None = None

    _name = RESTORE_PROGRESS_ITEM
    _required = ("phase", "cluster_id", "address", "workers", "waiting_for", "warnings", "code", "message")

    @property
    def finished(self) -> bool:
        return self.phase in {Phase.DONE, Phase.FAILED}


@dataclass(frozen=True)
class WorkerReport(_RestoreRecord):
    """The last phase of an attempt that a worker completed.

    `tasks` names its tasks with local mounts before the restore, as `SERVICE.SLOT`. `node` is its node ID
    after it has rejoined.
    """

    attempt: str
    phase: Phase
    tasks: tuple[str, ...] = ()
    node: str = ""

    _name = "rejoin report"
    _required = ("tasks", "node")
