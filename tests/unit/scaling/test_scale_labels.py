"""Scale labels parse into a rule or a one-line error. Schedules use local time."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.scaling.scale_labels import KEYS, InvalidLabel, MetricSignal, read_rule, scale_labels

OFFICE = "0 7 * * 1-5 Europe/Berlin min=5"
BERLIN = ZoneInfo("Europe/Berlin")


def bounds(schedule: str, local: str, **labels: str) -> tuple[int, int]:
    """Return min and max at a time in Berlin, for a service whose labels allow 2 to 20 replicas."""
    rule = read_rule({"min": "2", "max": "20", "schedule": schedule, **labels})
    found = rule.bounds_at(datetime.fromisoformat(local).replace(tzinfo=BERLIN).timestamp())
    return found.minimum, found.maximum


def test_every_autoscaling_label_of_a_service_is_parsed_and_other_labels_are_ignored() -> None:
    written = {
        "quorate.scale.min": "2",
        "quorate.scale.max": "20",
        "quorate.scale.cpu": "70%",
        "quorate.scale.memory": "82.5 %",
        "quorate.scale.metric": "http://:9100/metrics requests_total rate 50",
        "quorate.scale.schedule": OFFICE,
        "quorate.scale.down-window": "1h30m",
        "quorate.drain": "hold",
    }
    rule = read_rule(scale_labels(written))
    assert (rule.minimum, rule.maximum, rule.down_window) == (2, 20, 5400)
    assert rule.targets == {"cpu": 0.7, "memory": 0.825, "metric": 50}
    assert rule.metric == MetricSignal(9100, "/metrics", "requests_total", "rate", 50)


def test_autoscaling_defaults_to_a_minimum_of_one_replica_and_a_five_minute_window() -> None:
    rule = read_rule({"max": "3"})
    assert (rule.minimum, rule.down_window, rule.targets) == (1, 300, {})


@pytest.mark.parametrize(
    ("key", "value", "bound"),
    [
        ("min", "-1", "from 0 to 10000"),
        ("min", "0", "requires a schedule"),
        ("max", "1e3", "from 0 to 10000"),
        ("max", "10001", "from 0 to 10000"),
        ("max", "1", "at least quorate.scale.min (2)"),
        ("cpu", "0.7", "including the percent sign"),
        ("cpu", "0%", "from 1% to 1000%"),
        ("memory", "nan%", "from 1% to 1000%"),
        ("cpus", "70%", "did you mean cpu?"),
        ("metric", "http://169.254.169.254:80/latest x value 1", "without a host"),
        ("metric", "http://:70000/metrics x rate 1", "from 1 to 65535"),
        ("metric", "http://:9100/metrics x rate 0", "from 1e-9 to 1e18"),
        ("metric", "http://:9100/metrics x rate 1e999", "from 1e-9 to 1e18"),
        ("metric", "http://:9100/metrics x mean 5", "rate or value"),
        ("down-window", "10s", "from 30s to 1d"),
        ("down-window", "soon", "such as 90s"),
        ("schedule", "", "1 to 20 entries"),
        ("schedule", "0 7 * * 1-5 min=5", "a time zone"),
        ("schedule", "0 24 * * * UTC min=5", "invalid hour '24': expected 0 to 23"),
        ("schedule", "0 7 * * fri-mon UTC min=5", "invalid weekday"),
        ("schedule", "0 7 30 2 * UTC min=5", "day 30 never occurs"),
        ("schedule", "0 7 * * * Europe min=5", "unknown time zone"),
        ("schedule", "0 7 * * * ../../etc/passwd min=5", "unknown time zone"),
        ("schedule", "0 7 * * * UTC replicas=5", "expected min=N"),
        ("schedule", "0 7 * * * UTC for=1h", "needs min=N or max=N"),
        ("schedule", "0 7 * * * UTC min=21", "exceeds the max of 20"),
        ("schedule", "0 7 * * * UTC min=0; 0 9 * * * UTC max=0", "min to 1 or more"),
    ],
)
def test_an_invalid_scale_label_is_reported_with_its_value_and_limit(
    key: str, value: str, bound: str
) -> None:
    with pytest.raises(InvalidLabel) as wrong:
        read_rule({"min": "2", "max": "20", "cpu": "70%", key: value})
    assert f"label quorate.scale.{key} is {value!r}: " in str(wrong.value)
    assert bound in str(wrong.value)


def test_autoscaling_a_service_requires_the_max_replicas_label() -> None:
    with pytest.raises(InvalidLabel, match=r"quorate\.scale\.max is missing"):
        read_rule({"cpu": "70%"})


FRAGMENTS = st.sampled_from(
    [*"0179*/-,;%=: \n\0²٣", "UTC", "min=", "for=", "sun", "http://:", " rate ", "1h"]
)


@pytest.mark.slow
@settings(max_examples=4 * settings().max_examples)
@given(st.sampled_from(KEYS) | st.text(), st.text() | st.lists(FRAGMENTS).map("".join))
def test_any_scale_label_value_parses_or_gives_a_one_line_error(key: str, value: str) -> None:
    try:
        read_rule({"max": "9", key: value}).bounds_at(2e9)
    except InvalidLabel as wrong:
        assert len(str(wrong).splitlines()) == 1


@pytest.mark.parametrize(
    ("schedule", "local", "expected"),
    [
        # 2027-03-01 is a Monday.
        (OFFICE, "2027-03-01 06:59:59", (2, 20)),
        (OFFICE, "2027-03-01 07:00", (5, 20)),
        (OFFICE, "2027-03-01 23:59", (5, 20)),
        (OFFICE, "2027-03-02 00:00", (2, 20)),
        (OFFICE, "2027-03-06 12:00", (2, 20)),
        (OFFICE, "2027-07-05 07:00", (5, 20)),
        (f"{OFFICE} for=10h", "2027-03-01 16:59", (5, 20)),
        (f"{OFFICE} for=10h", "2027-03-01 17:00", (2, 20)),
        (f"{OFFICE}; 0 20 * * mon-fri Europe/Berlin max=0", "2027-03-07 12:00", (0, 0)),
        (f"{OFFICE}; 0 20 * * mon-fri Europe/Berlin max=0", "2027-03-08 07:00", (5, 20)),
        (f"{OFFICE}; 0 9 * * * America/New_York min=8 max=30", "2027-03-01 15:00", (8, 30)),
        ("0 7 * * sat-sun Europe/Berlin min=3", "2027-03-07 08:00", (3, 20)),
        ("0 7 15 * 1 Europe/Berlin min=3", "2027-03-01 08:00", (3, 20)),
        ("0 0 29 feb * UTC min=3; 0 0 1 3 * UTC min=4", "2028-02-29 08:00", (3, 20)),
        # The night when daylight saving time skips from 02:00 to 03:00.
        ("30 2 * * * Europe/Berlin min=9", "2027-03-28 03:29", (2, 20)),
        ("30 2 * * * Europe/Berlin min=9", "2027-03-28 03:30", (9, 20)),
    ],
)
def test_a_scaling_schedule_sets_the_replica_limits_at_its_times(
    schedule: str, local: str, expected: tuple[int, int]
) -> None:
    assert bounds(schedule, local) == expected


@given(
    st.sets(st.integers(0, 59), min_size=1, max_size=3),
    st.integers(1, 12),
    st.sets(st.integers(0, 6), min_size=1),
    st.integers(0, 365 * 24 * 60),
)
def test_the_latest_time_matching_a_cron_schedule_agrees_with_a_brute_force_search(
    minutes: set[int], step: int, weekdays: set[int], passed: int
) -> None:
    text = f"{','.join(map(str, minutes))} */{step} * * {','.join(map(str, weekdays))} Asia/Kolkata min=2"
    (entry,) = read_rule({"max": "9", "schedule": text}).schedule
    now = datetime(2027, 1, 1, tzinfo=UTC) + timedelta(minutes=passed)
    local = now + timedelta(hours=5, minutes=30)
    while not (local.minute in minutes and local.hour % step == 0 and int(f"{local:%w}") in weekdays):
        local -= timedelta(minutes=1)
    assert entry.times.last(now.timestamp()) == local.timestamp() - 5.5 * 3600
