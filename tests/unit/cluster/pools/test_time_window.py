"""Time windows, compared with an explicit list of the open minutes of a week."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest

from quorate.cluster.pools.time_window import read_time_window
from quorate.errors import UsageError

from ....sampling import sampled

WEEK = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
MONDAY = datetime(2026, 12, 21, tzinfo=UTC)


@pytest.mark.parametrize(
    ("text", "open_at"),
    sampled([
        ("Sat 02:00-04:00 UTC", [("Sat", range(120, 240))]),
        ("sun 23:00-01:30 utc", [("Sun", range(1380, 1440)), ("Mon", range(90))]),
        ("Fri-Mon 00:10-00:20 UTC", [(day, range(10, 20)) for day in ("Fri", "Sat", "Sun", "Mon")]),
        ("Tue,Thu 12:00-12:00 UTC", [(day, range(720, 1440)) for day in ("Tue", "Thu")]
         + [(day, range(720)) for day in ("Wed", "Fri")]),
        ("03:00-03:01 UTC", [(day, range(180, 181)) for day in WEEK]),
    ], every=5),
)  # fmt: skip
def test_a_maintenance_window_reports_when_it_next_opens_for_every_minute_of_a_week(
    text: str, open_at: list[tuple[str, range]]
) -> None:
    window, minutes = read_time_window(text), [MONDAY + timedelta(minutes=n) for n in range(2 * 7 * 1440)]
    is_open = [
        any(
            minute.strftime("%a") == day and minute.hour * 60 + minute.minute in open_minutes
            for day, open_minutes in open_at
        )
        for minute in minutes
    ]
    following = None
    for minute, is_open_now in reversed(list(zip(minutes, is_open, strict=True))):
        following = minute if is_open_now else following
        if following is not None:
            assert window.next_opening(minute) == following


@pytest.mark.parametrize(
    "text",
    ["", "Sat", "Sat 2:00-4:00 UTC", "02:00-04:00", "Caturday 02:00-04:00 UTC", "Sat 24:00-25:00 UTC"],
)
def test_an_invalid_maintenance_window_is_refused_with_an_example_or_a_limit(text: str) -> None:
    with pytest.raises(UsageError, match=r"such as 'Sat 02:00-04:00 UTC'|between 00:00 and 23:59"):
        read_time_window(text)
