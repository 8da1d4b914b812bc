"""Record denied AWS calls and their reasons for `quorate lab status`."""

from __future__ import annotations

import logging
from collections import Counter, OrderedDict
from dataclasses import asdict, dataclass, replace
from datetime import UTC, datetime, timedelta
from threading import Lock
from typing import Any

log = logging.getLogger(__name__)

RECENT = timedelta(seconds=30)
"""Older denials are not reported. A node that still needs the call repeats it within this time."""
MOST = 1000
"""The maximum number of distinct denials to keep. The oldest are dropped first."""


@dataclass(frozen=True)
class CallDenial:
    """The reason that an AWS call was denied.

    `action` and `resource` identify the missing permission, which may differ from the call: reading a
    SecureString needs kms:Decrypt. `kind` is `implicit` (no Allow), `explicit` (a Deny), `unjudged` (the lab
    cannot evaluate it) or `credentials` (invalid credentials). `reason` is the lab's explanation, and
    `message` is the error text that AWS would return.
    """

    action: str
    resource: str | None
    kind: str
    reason: str
    message: str


@dataclass(frozen=True)
class CountedDenial:
    """One principal's denied AWS call, with how often it occurred and its first and last time."""

    principal: str
    call: str
    denial: CallDenial
    count: int
    first: datetime
    last: datetime

    def to_json(self) -> dict[str, Any]:
        described = asdict(self.denial)
        del described["message"]
        times = {"first": self.first.isoformat(), "last": self.last.isoformat()}
        return {"principal": self.principal, "call": self.call, **described, "count": self.count, **times}


class Denials:
    """The AWS calls that were denied, ordered by last occurrence. Each is logged once and then counted."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._seen: OrderedDict[tuple[str, str, CallDenial], CountedDenial] = OrderedDict()

    def record(self, principal: str, call: str, denial: CallDenial) -> None:
        """Record a denied AWS call, or increment its count if it was denied before."""
        now = datetime.now(UTC)
        with self._lock:
            before = self._seen.pop((principal, call, denial), None)
            counted = replace(before, count=before.count + 1, last=now) if before else None
            self._seen[principal, call, denial] = counted or CountedDenial(
                principal, call, denial, 1, now, now
            )
            if len(self._seen) > MOST:
                self._seen.popitem(last=False)
        if before is None:
            log.warning("denied: %s, %s: %s", principal, call, denial.reason)

    def all(self) -> tuple[CountedDenial, ...]:
        with self._lock:
            return tuple(self._seen.values())

    def news(self) -> list[str]:
        """Return one line per reason why AWS calls were recently denied, except for invalid credentials."""
        since = datetime.now(UTC) - RECENT
        recent: Counter[str] = Counter()
        for counted in self.all():
            if counted.last >= since and counted.denial.kind != "credentials":
                recent[counted.denial.reason] += counted.count
        return [f"denied: {reason} ({count} x)" for reason, count in recent.items()]

    def clear(self) -> None:
        with self._lock:
            self._seen.clear()
