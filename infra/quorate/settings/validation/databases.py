"""Validation rules for `databases` and the EFS keys."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.settings.problems import Problem
from quorate.settings.schema.cluster import Settings


def next_size(gib: int) -> int:
    """Return the smallest size to which RDS can grow storage: 10% more."""
    return (gib * 11 + 9) // 10


def database_problems(settings: Settings) -> Iterator[Problem]:
    """A database needs two zones, a maxSize at least 10% above its size, and at most one restore source."""
    if settings.databases and len(settings.zones) < 2:
        reason = "RDS requires subnets in two zones, even without a standby"
        yield Problem("zones", list(settings.zones), "must have at least two zones with databases", reason)
    for name, keys in settings.databases.items():
        if keys.max_size < next_size(keys.size):
            limit = f"must be at least {next_size(keys.size)}"
            yield Problem(
                f"databases.{name}.maxSize", keys.max_size, limit, "RDS requires 10% more than size"
            )
        if (restore := keys.restore) is None:
            continue
        key = f"databases.{name}.restore"
        given = restore.model_dump(by_alias=True, exclude_defaults=True)
        if given.keys() not in ({"from"}, {"from", "time"}, {"snapshot"}):
            yield Problem(
                key,
                given,
                "must have either from, with an optional time, or snapshot",
                "a restore has one source",
            )
        elif restore.source == name:
            reason = "a restore creates a new instance, so add one under a new name"
            yield Problem(f"{key}.from", name, "must name another database", reason)


def file_system_problems(settings: Settings) -> Iterator[Problem]:
    """The keys efsRetain and efsBackups require efs."""
    for key, is_set in (("efsRetain", settings.efs_retain), ("efsBackups", settings.efs_backups)):
        if is_set and not settings.efs:
            yield Problem(key, True, "requires efs: true", "the cluster has no file system")
