"""The `backup` key, as Pulumi passes it."""

import pytest

from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused

from .base_config import BASE


def backup(value):
    return parse({**BASE, "quorate:backup": value}, project="shop", stack="prod").backup


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("false", None),
        ("true", (3600, 14)),
        ("{}", (3600, 14)),
        ('{"interval": "1h30m", "retention": "48h"}', (5400, 2)),
    ],
)
def test_the_backup_setting_accepts_a_boolean_or_an_object(value, expected):
    keys = backup(value)
    assert (keys and (keys.interval_seconds, keys.retention_days)) == expected


@pytest.mark.parametrize(
    ("value", "key"),
    [
        ("hourly", "backup"),
        ("1", "backup"),
        ('{"interval": "10s"}', "backup.interval"),
        ('{"retention": 30}', "backup.retention"),
        ('{"retention": "36h"}', "backup.retention"),
        ('{"restoreFrom": "shop-*"}', "backup.restoreFrom"),
    ],
)
def test_an_invalid_backup_value_names_its_key(value, key):
    with pytest.raises(SettingsRefused) as refusal:
        backup(value)
    assert [problem.key for problem in refusal.value.problems] == [key]
