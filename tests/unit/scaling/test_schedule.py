"""Schedules keep their released meaning where cronsim's defaults differ."""

from datetime import datetime

import pytest

from quorate.scaling.schedule import read_schedule


@pytest.mark.parametrize(
    ("cron", "now", "last"),
    [
        # A skipped time occurs an hour later, not at the end of the gap.
        ("30 2 * * *", "2027-03-28T03:10+02:00", "2027-03-27T02:30+01:00"),
        ("30 2 * * *", "2027-03-28T03:30+02:00", "2027-03-28T03:30+02:00"),
        # A repeated time occurs once, also with wildcards.
        ("30 2 * * *", "2027-10-31T02:10+01:00", "2027-10-31T02:30+02:00"),
        ("*/20 * * * *", "2027-10-31T02:30+01:00", "2027-10-31T02:40+02:00"),
        # A day field that starts with a star must match together with the weekday.
        ("0 7 */2 * mon", "2027-03-10T12:00+01:00", "2027-03-01T07:00+01:00"),
        ("0 7 * * FRI-SUN", "2027-03-10T12:00+01:00", "2027-03-07T07:00+01:00"),
    ],
)
def test_cron_schedules_handle_daylight_saving_time_and_both_day_fields(cron, now, last):
    (entry,) = read_schedule(f"{cron} Europe/Berlin min=2")
    assert (
        entry.times.last(datetime.fromisoformat(now).timestamp()) == datetime.fromisoformat(last).timestamp()
    )


@pytest.mark.parametrize("cron", ["0 7 L * *", "0 7 LW * *", "0 7 * * 5L", "0 7 * * 1#2"])
def test_cron_syntax_that_older_agents_reject_is_rejected(cron):
    with pytest.raises(ValueError, match=r"invalid (week)?day"):
        read_schedule(f"{cron} UTC min=2")
