"""Job and scaling schedules accept unambiguous spellings, and explain those of other schedulers."""

import copy
import os
import pickle
import subprocess
import sys
import zoneinfo
from importlib.resources import files

import pytest

from quorate.scaling.job_schedule import read_job_schedule
from quorate.scaling.schedule import read_schedule
from quorate.scaling.schedule_review import has_machine_zone, oversized_steps


def job_times(text):
    return read_job_schedule(text).times


def scaling_times(text):
    return read_schedule(f"{text} min=2")[0].times


@pytest.mark.parametrize("read", [job_times, scaling_times])
@pytest.mark.parametrize(
    ("text", "plain"),
    [
        ("@daily UTC", "0 0 * * * UTC"),
        ("@Weekly Asia/Tokyo", "0 0 * * 0 Asia/Tokyo"),
        ("0 3 * * * utc", "0 3 * * * UTC"),
        ("0 3 * * * europe/berlin", "0 3 * * * Europe/Berlin"),
        ("*/120 * * * * UTC", "*/60 * * * * UTC"),
        ("0 3 * * * US/Eastern", "0 3 * * * America/New_York"),
        ("0 3 * * * Asia/Calcutta", "0 3 * * * Asia/Kolkata"),
        ("0 3 * * MON Europe/Amsterdam", "0 3 * * 1 Europe/Amsterdam"),
        ("*/90 3 * * * Etc/GMT+5", "0 8 * * * UTC"),
    ],
)
def test_a_spelling_has_the_same_times_as_its_plain_form(read, text, plain):
    times = read(text)
    for moment in (1.8e9, 1.81e9, 1.82e9):
        assert times.last(moment) == read(plain).last(moment)


def test_a_macro_without_a_zone_is_in_utc():
    assert job_times("@daily") == job_times("0 0 * * * UTC")


@pytest.mark.parametrize(
    ("text", "reason", "form"),
    [
        ("0 0 3 * * *", "seconds", "0 3 * * *"),
        ("0 0 3 * * * Europe/Berlin", "seconds", "0 3 * * * Europe/Berlin"),
        ("0 0 3 ? * MON-FRI *", "seconds", "0 3 * * MON-FRI"),
        ("0 0 3 ? * 2", "seconds", None),
        ("*/10 * * * * *", "seconds", None),
        ("0 3 * * * 2030", "years", None),
        ("0 3 * * ? *", "EventBridge", "0 3 * * *"),
        ("cron(0 3 ? * 2-6 *)", "EventBridge", "0 3 * * mon-fri"),
        ("0 3 L * ? *", "EventBridge", None),
        ("0 3 ? * 1", "'?'", "0 3 * * 1"),
        ("CRON_TZ=Europe/Berlin 0 3 * * *", "CRON_TZ=", "0 3 * * * Europe/Berlin"),
        ("TZ=UTC @daily", "TZ=", "0 0 * * * UTC"),
        ("@every 15m", "interval", "*/15 * * * *"),
        ("rate(6 hours)", "interval", "0 */6 * * *"),
        ("@every 90m", "interval", None),
        ("@reboot", "not one of @hourly", None),
    ],
)
def test_another_schedulers_spelling_is_rejected_with_its_cause_and_the_five_fields(text, reason, form):
    for read in (job_times, scaling_times):
        with pytest.raises(ValueError, match=r"Write the times as|Use five cron fields") as raised:
            read(text)
        zone = " UTC" if read is scaling_times and form and len(form.split()) == 5 else ""
        assert reason in str(raised.value)
        assert str(raised.value).endswith(f"'{form}{zone}'" if form else "month and weekday")


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("*/90 * * * *", ["the minute '*/90' matches once in every hour"]),
        ("0 1,*/36 * * *", ["the hour '*/36' matches once in every day"]),
        ("0 0 */45 * *", ["the day '*/45' matches once in every month"]),
        ("*/60 */24 * */12 *", []),
    ],
)
def test_a_step_beyond_its_field_is_accepted_and_described(text, found):
    assert [step.partition(", because")[0] for step in oversized_steps(job_times(text))] == found


def test_zones_come_from_the_package_whatever_the_machine_has(tmp_path):
    (tmp_path / "Europe").mkdir()
    (tmp_path / "Europe/Berlin").write_bytes(files("tzdata").joinpath("zoneinfo/UTC").read_bytes())
    script = """if True:
        from quorate.scaling.job_schedule import read_job_schedule
        for zone in ("Europe/Berlin", "US/Eastern"):
            print(read_job_schedule(f"0 3 * * * {zone}").next(0) / 3600)"""
    environment = os.environ | {"PYTHONTZPATH": str(tmp_path)}
    output = subprocess.check_output([sys.executable, "-c", script], env=environment, text=True)
    assert output.split() == ["2.0", "8.0"]


def test_a_zone_that_only_the_machine_has_is_still_read_and_recognized(tmp_path):
    (tmp_path / "localtime").write_bytes(files("tzdata").joinpath("zoneinfo/UTC").read_bytes())
    zoneinfo.reset_tzpath([tmp_path])
    try:
        times = job_times("0 3 * * * localtime")
    finally:
        zoneinfo.reset_tzpath()
    assert has_machine_zone(times)
    assert not has_machine_zone(job_times("0 3 * * * est"))


def test_a_schedule_can_be_copied_and_pickled():
    times = job_times("0 3 * * * US/Eastern")
    assert copy.deepcopy(times) == pickle.loads(pickle.dumps(times)) == times


def test_the_advice_for_six_fields_says_which_one_it_has_dropped():
    with pytest.raises(ValueError, match=r"a leading field for seconds .* as '3 \* \* \* \*'"):
        job_times("0 3 * * * *")
