"""Parse the time of a restore, and the maintenance window of an RDS instance."""

from __future__ import annotations

import re
from datetime import UTC, datetime

from quorate.settings.schema.fields import Bound

A_TIME = Bound(
    'must be a quoted time with its zone, such as "2027-01-05T09:30:00Z"',
    "the date must exist, other forms are ambiguous, and Pulumi rewrites an unquoted time",
)
_EXACT_TIME = re.compile(
    r"(?P<local>\d{4}-?\d\d-?\d\d[T ]\d\d:?\d\d(:?\d\d([.,]\d+)?)?)"
    r" ?(Z|UTC|(?P<offset>[+-](0\d|1[0-4])(:?[0-5]\d)?))",
    re.IGNORECASE,
)
"""`fromisoformat` alone refuses a final `UTC`, and accepts a time without minutes.

This excludes Pulumi's `+0000 UTC`, which it also appends to an unquoted time that has no zone.
"""
_DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
_WEEKLY_TIME = re.compile(r"([a-z]{3}):([01][0-9]|2[0-3]):([0-5][0-9])")
_DAY_MINUTES = 24 * 60


def is_exact(time: str) -> bool:
    return _EXACT_TIME.fullmatch(time) is not None


def in_utc(text: str) -> str:
    """Return a time in RDS's format. Unless `is_exact`, the result is a guess. Raises ValueError."""
    if exact := _EXACT_TIME.fullmatch(text):
        text = exact["local"] + (exact["offset"] or "Z")
    time = datetime.fromisoformat(text)
    if time.tzinfo is None or not 2000 <= time.year < 3000:
        raise ValueError("no time zone, or an impossible year")
    return time.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def check_restore_time(text: str) -> str:
    """Keep an ambiguous time as written: an existing instance may have one, but a new one is refused."""
    if not text:
        return text
    time = in_utc(text)
    return time if is_exact(text) else text


def check_window(text: str) -> str:
    """Return a maintenance window in lowercase, as RDS stores it. Raises ValueError."""
    if not (window := text.lower()):
        return window
    start, end = map(_minute_of_week, window.split("-"))
    if not 30 <= (end - start) % (7 * _DAY_MINUTES) <= 22 * 60:
        raise ValueError("too short or too long")
    return window


def backup_window(maintenance_window: str) -> str:
    """Return a daily window shortly before the maintenance window. RDS refuses one that overlaps it."""
    start = _minute_of_week(maintenance_window.partition("-")[0])
    return f"{_time_of_day(start - 60)}-{_time_of_day(start - 30)}"


def _minute_of_week(text: str) -> int:
    if not (found := _WEEKLY_TIME.fullmatch(text)):
        raise ValueError("not a day and a time")
    return _DAYS.index(found[1]) * _DAY_MINUTES + int(found[2]) * 60 + int(found[3])


def _time_of_day(minute_of_week: int) -> str:
    hour, minute = divmod(minute_of_week % _DAY_MINUTES, 60)
    return f"{hour:02}:{minute:02}"
