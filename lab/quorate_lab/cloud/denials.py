"""Record denied calls and their reasons for `quorate lab status`."""

from __future__ import annotations

import logging
from collections import Counter, OrderedDict
from dataclasses import asdict, dataclass, replace
from datetime import UTC, datetime, timedelta
from threading import Lock
from typing import Any

log = logging.getLogger(__name__)

RECENT = timedelta(seconds=30)
"""A denial older than this is no longer reported: a node that needs the call repeats it sooner."""
MOST = 1000
"""How many different denials are remembered. The oldest are dropped first."""


@dataclass(frozen=True)
class CallDenial:
    """Why one call is denied.

    `action` and `resource` name the missing permission. It may be another than the call's own: reading a
    SecureString needs kms:Decrypt. `kind` is `implicit` (nothing allows it), `explicit` (a Deny), `unjudged`
    (the lab cannot tell) or `credentials` (AWS would not accept them). `reason` is for a person, `message` is
    AWS's own sentence.
    """

    action: str
    resource: str | None
    kind: str
    reason: str
    message: str


@dataclass(frozen=True)
class CountedDenial:
    """A denial of one principal's call, with how often it came, first and last."""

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
    """The denials of one cloud, in the order in which they last came.

    Each is logged once and then counted.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._seen: OrderedDict[tuple[str, str, CallDenial], CountedDenial] = OrderedDict()

    def record(self, principal: str, call: str, denial: CallDenial) -> None:
        """Adds a denial, or counts it again."""
        now = datetime.now(UTC)
        with self._lock:
            before = self._seen.pop((principal, call, denial), None)
            seen = replace(before, count=before.count + 1, last=now) if before else None
            self._seen[principal, call, denial] = seen or CountedDenial(principal, call, denial, 1, now, now)
            if len(self._seen) > MOST:
                self._seen.popitem(last=False)
        if before is None:
            log.warning("denied: %s, %s: %s", principal, call, denial.reason)

    def all(self) -> tuple[CountedDenial, ...]:
        with self._lock:
            return tuple(self._seen.values())

    def news(self) -> list[str]:
        """Returns a line for each reason for which a policy, or the lack of one, lately denied calls."""
        since = datetime.now(UTC) - RECENT
        lately: Counter[str] = Counter()
        for seen in self.all():
            if seen.last >= since and seen.denial.kind != "credentials":
                lately[seen.denial.reason] += seen.count
        return [f"denied: {reason} ({count} x)" for reason, count in lately.items()]

    def clear(self) -> None:
        with self._lock:
            self._seen.clear()
