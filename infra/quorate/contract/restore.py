"""The table items of a restore: the operator's request, a manager's progress and the workers' reports.

The progress item is also the lock. A manager claims a request by replacing it conditionally, and each later
write is conditional on its attempt ID.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from enum import StrEnum

from quorate.contract.backups import BackupError, BackupReason
from quorate.contract.numbers import finite
from quorate.contract.requests import SCHEMA, read_document
from quorate.errors import Failed, Unknown

RESTORE_REQUEST_ITEM = "request#restore"
"""Written only with the recovery policy."""
RESTORE_PROGRESS_ITEM = "answer#restore"
"""Written only by managers. Workers read it."""
REJOIN_PREFIX = "rejoin#"
"""Followed by an instance ARN. A worker can write only its own item."""

CLAIM_SECONDS = 600.0
"""A request expires unless it is claimed within this time, so that it cannot start much later."""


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


@dataclass(frozen=True)
class RestoreRequest:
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

    def is_expired(self, now: float) -> bool:
        return now - self.at > CLAIM_SECONDS


@dataclass(frozen=True)
class RestoreProgress:
    """One attempt of the instance `owner` at a request.

    `workers` are the instances that must rejoin at `address`, and `waiting_for` those that delay this phase,
    or the services that delay the scheduling phase. `message` is the error that is being retried, or the
    reason for the failure. `finished_at` is a Unix time, which older agents leave at 0.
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

    @property
    def finished(self) -> bool:
        return self.phase in {Phase.DONE, Phase.FAILED}


@dataclass(frozen=True)
class WorkerReport:
    """The last phase of an attempt that a worker completed.

    `tasks` names its tasks with local mounts before the restore, as `SERVICE.SLOT`. `node` is its node ID
    after it has rejoined.
    """

    attempt: str
    phase: Phase
    tasks: tuple[str, ...] = ()
    node: str = ""


def write_document(document: RestoreRequest | RestoreProgress | WorkerReport) -> str:
    return json.dumps({"schema": SCHEMA, **asdict(document)})


def read_restore_request(document: str) -> RestoreRequest:
    """Parse a request. Raises Unknown if it is malformed."""
    raw = read_document(document, RESTORE_REQUEST_ITEM)
    with _parsing(RESTORE_REQUEST_ITEM, raw.get("schema")):
        return RestoreRequest(
            id=str(raw["id"]),
            at=finite(raw["at"]),
            by=str(raw["by"]),
            backup=str(raw["backup"]),
            from_source=raw["from_source"] is True,
            given_up=_strings(raw["given_up"]),
            epoch=int(raw["epoch"]),
            source_is_down=raw.get("source_is_down") is True,
        )


def read_restore_progress(document: str) -> RestoreProgress:
    """Parse the progress item. Raises Unknown if it is malformed."""
    raw = read_document(document, RESTORE_PROGRESS_ITEM)
    with _parsing(RESTORE_PROGRESS_ITEM, raw.get("schema")):
        return RestoreProgress(
            request=str(raw["request"]),
            attempt=str(raw["attempt"]),
            owner=str(raw["owner"]),
            phase=Phase(raw["phase"]),
            cluster_id=str(raw["cluster_id"]),
            address=str(raw["address"]),
            workers=_strings(raw["workers"]),
            waiting_for=_strings(raw["waiting_for"]),
            warnings=_strings(raw["warnings"]),
            code=str(raw["code"]),
            message=str(raw["message"]),
            finished_at=finite(raw.get("finished_at", 0.0)),
        )


def read_worker_report(document: str) -> WorkerReport:
    """Parse a worker's report. Raises Unknown if it is malformed."""
    raw = read_document(document, "rejoin report")
    with _parsing("rejoin report", raw.get("schema")):
        return WorkerReport(
            str(raw["attempt"]), Phase(raw["phase"]), _strings(raw["tasks"]), str(raw["node"])
        )


@contextmanager
def _parsing(name: str, schema: object) -> Iterator[None]:
    if schema != SCHEMA:
        raise Unknown(f"{name}: unsupported schema {schema!r:.20}, expected {SCHEMA}. Upgrade Quorate")
    try:
        yield
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"{name}: invalid table item ({error!r:.80}). Revert any manual edits to it") from error


def _strings(values: object) -> tuple[str, ...]:
    if not isinstance(values, list):
        raise TypeError("expected a list")
    return tuple(map(str, values))
