"""A job's due times, also across daylight saving changes."""

from datetime import UTC, datetime

import pytest

from quorate.scaling.job_schedule import read_job_schedule


def utc(text):
    return datetime.fromisoformat(text).replace(tzinfo=UTC).timestamp()


@pytest.mark.parametrize(
    ("text", "start", "expected"),
    [
        ("0 3 * * *", "2026-01-01T03:00", ["2026-01-02T03:00", "2026-01-03T03:00"]),
        ("0 3 29 2 *", "2097-01-01", ["2104-02-29T03:00"]),
        ("0 0 13 * fri", "2026-01-01", ["2026-01-02", "2026-01-09", "2026-01-13", "2026-01-16"]),
        ("0 3 * * * Asia/Kolkata", "2026-01-01", ["2026-01-01T21:30"]),
        # Berlin skips 02:00 to 03:00 on March 29, and repeats that hour on October 25.
        (
            "30 2 * * * Europe/Berlin",
            "2026-03-28",
            ["2026-03-28T01:30", "2026-03-29T01:30", "2026-03-30T00:30"],
        ),
        ("30 2,3 * * * Europe/Berlin", "2026-03-29", ["2026-03-29T01:30", "2026-03-30T00:30"]),
        (
            "30 2 * * * Europe/Berlin",
            "2026-10-24",
            ["2026-10-24T00:30", "2026-10-25T00:30", "2026-10-26T01:30"],
        ),
        ("0 0 * * * America/Santiago", "2026-09-05T12:00", ["2026-09-06T04:00", "2026-09-07T03:00"]),
    ],
)
def test_due_times_follow_the_calendar_and_occur_once_across_clock_changes(text, start, expected):
    schedule, previous = read_job_schedule(text), None
    at = utc(start)
    for due in map(utc, expected):
        assert schedule.next(at) == schedule.next(due - 0.5) == schedule.last(due) == due
        assert previous is None or schedule.last(due - 0.5) == previous
        at = previous = due


@pytest.mark.parametrize("zone", ["Europe/Berlin", "Antarctica/Troll"])
@pytest.mark.parametrize("start", ["2026-03-28T22:00", "2026-10-24T22:00"])
def test_a_job_that_runs_in_every_hour_keeps_its_interval_through_clock_changes(zone, start):
    schedule = read_job_schedule(f"*/20 * * * * {zone}")
    for due in range(int(utc(start)), int(utc(start)) + 7 * 3600, 1200):
        assert (schedule.last(due + 1199), schedule.next(due)) == (due, due + 1200)


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("", "five cron fields"),
        ("0 3 * * * UTC daily", "five cron fields"),
        ("0 3 * * * ../UTC", "unknown time zone"),
        ("0 3 * * * zone.tab", "unknown time zone"),
        ("0 3 * * * __init__.py/x", "unknown time zone"),
        ("0 24 * * *", "invalid hour '24': expected 0 to 23"),
        ("0 3 30 2 *", "never occurs"),
        ("0 3 * * * Europe", "unknown time zone"),
        ("0," * 300 + "0 3 * * *", "at most 500 characters"),
    ],
)
def test_an_invalid_job_schedule_is_rejected_with_its_reason(text, reason):
    with pytest.raises(ValueError, match=reason):
        read_job_schedule(text)
