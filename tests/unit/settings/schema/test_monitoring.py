"""The `monitoring` key, as Pulumi passes it."""

import pytest

from quorate.settings.alarms import alarms_of
from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused
from quorate.settings.validation.region import Region, check_alarm_topic

from .base_config import BASE

TOPIC = "arn:aws:sns:us-east-1:123456789012:ops"

OPT_OUTS = {"backup": "false", "durableVolumes": "false"}


def settings(value, **keys):
    config = {f"quorate:{key}": setting for key, setting in {"monitoring": value, **keys}.items()}
    return parse(BASE | config, project="shop", stack="prod")


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("false", None),
        ("true", ((), "")),
        ("o'neil+ops@example.com", (("o'neil+ops@example.com",), "")),
        ('["a@example.com", "b@example.com"]', (("a@example.com", "b@example.com"), "")),
        (TOPIC, ((), TOPIC)),
        ({"topic": TOPIC}, ((), TOPIC)),
    ],
)
def test_the_monitoring_setting_accepts_a_boolean_email_addresses_or_an_sns_topic(value, expected):
    keys = settings(value).monitoring
    assert (keys and (keys.emails, keys.topic)) == expected


@pytest.mark.parametrize(
    ("value", "key"),
    [
        ("sometimes", "monitoring"),
        ("a@example.com, b@example.com", "monitoring.emails[0]"),
        (["a@example.com"] * 2, "monitoring.emails"),
        (f"{TOPIC}.fifo", "monitoring.topic"),
        ({"topic": TOPIC, "emails": ["a@example.com"]}, "monitoring"),
    ],
)
def test_an_invalid_monitoring_value_names_its_key(value, key):
    with pytest.raises(SettingsRefused) as refused:
        settings(value)
    assert [problem.key for problem in refused.value.problems] == [key]


def test_the_alarm_topic_must_be_in_the_stacks_region():
    with pytest.raises(SettingsRefused, match="eu-west-1"):
        check_alarm_topic(settings(TOPIC), Region("eu-west-1", "aws", "123456789012", {}), "quorate")


def test_one_manager_without_backups_gets_no_alarm_that_could_never_clear():
    names = {alarm.name for alarm in alarms_of(settings("true", managers="1", survive="none", **OPT_OUTS))}
    assert names == {
        "no-leader",
        "no-aws-access",
        "unresponsive-workers",
        "services-below-count",
        "failed-launches",
        "manager-disk",
        "manager-memory",
        "crash-loop",
        "job-failed",
        "old-image",
    }


def test_the_crash_loop_alarm_uses_the_maximum_over_five_minutes():
    (alarm,) = [alarm for alarm in alarms_of(settings("true")) if alarm.name == "crash-loop"]
    assert (alarm.statistic, alarm.below, alarm.threshold) == ("Maximum", False, 0)
    assert (alarm.periods, alarm.period_seconds) == (1, 300)


def test_volume_alarms_exist_only_with_durable_volumes():
    without = set(alarms_of(settings("true", durableVolumes="false")))
    added = set(alarms_of(settings("true"))) - without
    assert {alarm.name for alarm in added} == {
        "volume-waiting",
        "snapshot-overdue",
        "volume-disk",
        "volume-damaged",
    }
