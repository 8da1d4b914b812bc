"""Parse weekly maintenance windows such as `Sat,Sun 02:00-04:00 UTC`."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from quorate.errors import UsageError

DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
FORM = re.compile(
    r"(?:(?P<days>[a-z,-]+) +)?"  # optional days, such as Mon,Wed-Fri
    r"(\d\d):(\d\d)-(\d\d):(\d\d)"  # the start and the end, such as 02:00-04:00
    r" +utc",
    re.IGNORECASE,
)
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
        opening = next(opening for opening in openings if opening + self.length > now)
        return max(now, opening)


def read_time_window(words: str) -> TimeWindow:
    """Parse a maintenance window. Raises UsageError if it is invalid."""
    match = FORM.fullmatch(words.strip())
    days = _days(match["days"] or "mon-sun") if match else None
    if not match or not days:
        raise UsageError(f"invalid time window {words!r:.80}: expected a value such as {EXAMPLE}")
    _, *numbers = match.groups()
    start_hour, start_minute, end_hour, end_minute = map(int, numbers)
    if max(start_hour, end_hour) > 23 or max(start_minute, end_minute) > 59:
        raise UsageError(f"invalid time window {words!r:.80}: times must be between 00:00 and 23:59")
    opens = timedelta(hours=start_hour, minutes=start_minute)
    closes = timedelta(hours=end_hour, minutes=end_minute)
    # Equal start and end times mean 24 hours. An earlier end time falls on the next day.
    if closes <= opens:
        closes += timedelta(days=1)
    return TimeWindow(days, opens, closes - opens)


def _days(text: str) -> frozenset[int] | None:
    """Parse a list of days such as `Mon,Wed-Fri`. Return None if it is invalid."""
    days: set[int] = set()
    for part in text.lower().split(","):
        first, _, last = part.partition("-")
        last = last or first
        if first not in DAYS or last not in DAYS:
            return None
        day = DAYS.index(first)
        days.add(day)
        while DAYS[day] != last:
            day = (day + 1) % len(DAYS)  # A range such as Sat-Mon wraps around.
            days.add(day)
    return frozenset(days)
