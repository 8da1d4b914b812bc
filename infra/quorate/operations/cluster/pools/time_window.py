"""Parse weekly maintenance windows such as `Sat,Sun 02:00-04:00 UTC`."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from quorate.errors import UsageError

DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
FORM = re.compile(r"(?:(?P<days>[a-z,-]+) +)?(\d\d):(\d\d)-(\d\d):(\d\d) +utc", re.IGNORECASE)
EXAMPLE = "'Sat 02:00-04:00 UTC', 'Mon-Fri 22:00-01:00 UTC' or '03:00-04:00 UTC'"


@dataclass(frozen=True)
class TimeWindow:
    """A window that opens on `days` (0 is Monday) at an offset from midnight UTC, and lasts `length`."""

    days: frozenset[int]
    opens: timedelta
    length: timedelta

    def next_opening(self, now: datetime) -> datetime:
        """Return the next opening time, or `now` if the window is open."""
        midnight = now.astimezone(UTC).replace(hour=0, minute=0, second=0, microsecond=0)
        # The window may have opened yesterday, or may not open until a week from today.
        days = [midnight + timedelta(days=day) for day in range(-1, 8)]
        openings = [day + self.opens for day in days if day.weekday() in self.days]
        return max(now, next(opening for opening in openings if opening + self.length > now))


def read_time_window(words: str) -> TimeWindow:
    """Parse a maintenance window. Raises UsageError if it is invalid."""
    found = FORM.fullmatch(words.strip())
    days = _days(found["days"] or "mon-sun") if found else None
    if not found or not days:
        raise UsageError(f"invalid time window {words!r:.80}: expected a value such as {EXAMPLE}")
    hours = [int(found[group]) for group in (2, 4)]
    minutes = [int(found[group]) for group in (3, 5)]
    if max(hours) > 23 or max(minutes) > 59:
        raise UsageError(f"invalid time window {words!r:.80}: times must be between 00:00 and 23:59")
    opens, closes = (timedelta(hours=h, minutes=m) for h, m in zip(hours, minutes, strict=True))
    # Equal start and end times mean 24 hours. An earlier end time falls on the next day.
    length = closes - opens if closes > opens else closes - opens + timedelta(days=1)
    return TimeWindow(days, opens, length)


def _days(text: str) -> frozenset[int] | None:
    """Parse a list of days such as `Mon,Wed-Fri`. Return None if it is invalid."""
    found: set[int] = set()
    for part in text.lower().split(","):
        first, _, last = part.partition("-")
        if first not in DAYS or (last or first) not in DAYS:
            return None
        start, end = DAYS.index(first), DAYS.index(last or first)
        found.update((start + day) % 7 for day in range((end - start) % 7 + 1))
    return frozenset(found)
