"""Records that `deploy` stores in the swarm for the steward: each stack's lock, and its latest deployments.

A pipeline needs no access to the cluster's table, so the steward copies these entries to the event history.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import Annotated

from msgspec import Meta

from quorate.contract.codec import convert, without_control_characters
from quorate.contract.events import MAX_TIMESTAMP

LABEL_LOCK_OF = "quorate.lock-of"
"""Set on the config that is a stack's deployment lock. The value is the stack."""
LOCK_SECONDS = 90.0
"""When a lock expires. It is longer than the holder needs to reconnect after a leader failure."""
LABEL_LOG = "quorate.deployments"
"""Set to `true` on the config that stores a stack's latest entries."""
LABEL_LOG_ENTRIES = "quorate.deployments.entries"
"""The entries, as JSON. They are a label because the content of a config cannot change."""
MAX_ENTRIES = 10


class Stage(StrEnum):
    STARTED = "started"
    CONVERGED = "converged"
    TIMED_OUT = "timed-out"
    FAILED = "failed"
    INTERRUPTED = "interrupted"


@dataclass(frozen=True)
class LogEntry:
    """A deployment has reached a `Stage` at the Unix time `at`, according to its client's clock.

    `revision` is the one that it has stored, and `restores` the one that it rolls back to, or 0.
    `all_written` means that no service was left waiting for another.
    For an application, `content` is a digest of the release, and `serving` the revision that it began with.
    `strict` has the addresses that had to keep answering below 400. `checkout` is the commit of the files.
    """

    id: str
    at: Annotated[float, Meta(ge=0, lt=MAX_TIMESTAMP)]
    stage: str
    deployed_by: str = ""
    commit: str = ""
    revision: int = 0
    restores: int = 0
    all_written: bool = False
    content: str = ""
    serving: int = 0
    strict: tuple[str, ...] = ()
    checkout: str = ""


def write_entries(entries: Sequence[LogEntry]) -> str:
    """Serialize the latest entries, without duplicates."""
    return json.dumps([asdict(entry) for entry in {e.id: e for e in entries}.values()][-MAX_ENTRIES:])


def read_entries(text: str) -> list[LogEntry]:
    """Parse the label, the oldest entry first. An invalid one has no entries."""
    try:
        return convert(without_control_characters(json.loads(text)), list[LogEntry])[-MAX_ENTRIES:]
    except (ValueError, RecursionError):
        return []
