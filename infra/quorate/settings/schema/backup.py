"""The keys for backups of the swarm's state."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, BaseModel, Field

from quorate.durations import UNITS, parse_duration
from quorate.settings.schema.egress import BucketName
from quorate.settings.schema.fields import KEY_MODEL, SWITCH, Bound, Derived, Text

DAY = UNITS["d"]


def _interval_seconds(text: str) -> int:
    return int(parse_duration(text, 300, 7 * DAY, whole=True))


def parse_retention_days(text: str) -> int:
    days, rest = divmod(parse_duration(text, DAY, 3650 * DAY), DAY)
    if rest:
        raise ValueError("not whole days")
    return int(days)


def _check_interval(text: str) -> str:
    _interval_seconds(text)
    return text


def check_retention(text: str) -> str:
    parse_retention_days(text)
    return text


class BackupKeys(BaseModel):
    """The schedule and retention of backups."""

    model_config = KEY_MODEL

    interval: Annotated[
        Text,
        AfterValidator(_check_interval),
        Field(description="The time between backups."),
        Bound("must be a duration from 5m to 7d, such as 30m", "each backup starts a temporary engine"),
    ] = "1h"
    retention: Annotated[
        Text,
        AfterValidator(check_retention),
        Field(description="The age at which backups expire. The newest three never expire."),
        Bound("must be whole days from 1d to 3650d", "S3 expires objects once a day"),
    ] = "14d"
    restore_from: Annotated[
        BucketName,
        Field(
            description="Another stack's backup bucket. Managers get read access to it, and wait for "
            "`quorate cluster restore` instead of initializing a swarm."
        ),
    ] = ""

    @property
    def interval_seconds(self) -> int:
        return _interval_seconds(self.interval)

    @property
    def retention_days(self) -> int:
        return parse_retention_days(self.retention)


BackupSetting = Annotated[
    BackupKeys | None,
    SWITCH,
    Derived("`true`"),
    Field(
        description="Backs up services, secrets, configs and networks to an S3 bucket that outlives the "
        "stack. Volumes are not included."
    ),
    Bound("must be true, false or an object {interval, retention, restoreFrom}", "true uses the defaults"),
]
