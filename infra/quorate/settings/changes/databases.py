"""Check `databases` against the instances and snapshots that exist.

No change may replace an instance, and a name whose instance was deleted continues only from its last
snapshot.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from quorate.contract.databases import BACKUP_DAYS
from quorate.settings.problems import Problem
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.database_times import A_TIME, is_exact
from quorate.settings.schema.databases import DatabaseKeys
from quorate.settings.validation.databases import next_size

TAG_MAX_SIZE = "quorate:max-size"


@dataclass(frozen=True)
class StoredDatabase:
    """An instance or a snapshot, as RDS describes it."""

    identifier: str
    version: int
    gib: int
    encrypted: bool = True
    is_copy: bool = False
    database: str = ""
    """The name in `databases` that the instance has or had, if it is this cluster's."""
    instance_class: str = ""
    iops: int = 0
    tags: Mapping[str, str] = field(default_factory=dict)
    kms_key: str = ""
    max_gib: int = 0
    """An instance's limit for storage autoscaling."""


@dataclass(frozen=True)
class DeployedDatabases:
    """Each mapping is keyed by the name in `databases`."""

    instances: Mapping[str, StoredDatabase] = field(default_factory=dict)
    last_snapshots: Mapping[str, StoredDatabase] = field(default_factory=dict)
    """The latest manual snapshot of each name that has no instance."""
    sources: Mapping[str, StoredDatabase] = field(default_factory=dict)
    """What the `restore` of each new instance refers to, if that exists."""
    origins: Mapping[str, str] = field(default_factory=dict)
    """The `restore` with which each existing instance was created, which is empty if it had none."""
    protected: Collection[str] = ()
    inherited: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """The defaults that each instance has from the source of its restore."""


def database_change_problems(
    settings: Settings, deployed: DeployedDatabases, zones: Collection[str], now: datetime
) -> Iterator[Problem]:
    """`zones` are those of the previous update."""
    for name in sorted(set(deployed.protected) - settings.databases.keys()):
        reason = "its instance would be deleted; to proceed, first set protect to false in a separate update"
        yield Problem(f"databases.{name}", "(not set)", "must stay with protect", reason)
    if deployed.instances and (removed := sorted(set(zones) - set(settings.zones))):
        reason = "RDS cannot leave a subnet that it uses; move nodes with layout and the pools' zones instead"
        yield Problem("zones", list(settings.zones), f"must keep {', '.join(removed)} with databases", reason)
    for name, keys in settings.databases.items():
        if instance := deployed.instances.get(name):
            yield from _mismatches(name, keys, instance)
            # Pulumi sends the limit only if it differs from that of the last update, which the tag has.
            # RDS checks it only when it changes. One that equals the size turns autoscaling off.
            is_sent = instance.tags.get(TAG_MAX_SIZE) not in (None, str(keys.max_size))
            if is_sent and keys.max_size not in (instance.max_gib, instance.gib):
                yield from _tight_limit(name, keys, instance)
        else:
            yield from _creation_problems(name, keys, deployed, now)


def unsent_limits(settings: Settings, deployed: DeployedDatabases) -> Iterator[str]:
    """Warn of each limit that RDS would reject if a refresh made Pulumi send it."""
    for name, keys in settings.databases.items():
        instance = deployed.instances.get(name)
        if instance and keys.max_size not in (instance.max_gib, instance.gib):
            for problem in _tight_limit(name, keys, instance):
                yield f"{problem.key} {problem.bound} before you refresh the stack: {problem.reason}"


def ignored_restores(settings: Settings, deployed: DeployedDatabases) -> Iterator[str]:
    for name, origin in deployed.origins.items():
        if (restore := settings.databases[name].restore) and str(restore) != origin:
            yield (
                f"database {name} already exists, so {restore} is not restored. To restore it, add a "
                "database with a new name"
            )


def _creation_problems(
    name: str, keys: DatabaseKeys, deployed: DeployedDatabases, now: datetime
) -> Iterator[Problem]:
    key = f"databases.{name}.restore"
    restore = keys.restore
    last = deployed.last_snapshots.get(name)
    source = deployed.sources.get(name)
    # A copy may have old data, and the provider cannot look past it. `quorate up` finds the latest snapshot.
    if last and last.is_copy and not (restore and restore.snapshot):
        reason = f"the instance of {name} was deleted; `aws rds describe-db-snapshots` lists its snapshots"
        yield Problem(key, str(restore or "(not set)"), "must name its final snapshot", reason)
    # This also catches a `restore` that has stayed in the file since an earlier restore.
    elif last and not last.is_copy and not (restore and restore.snapshot == last.identifier):
        reason = (
            f"that snapshot has the latest data of {name}, whose instance was deleted. To start with other "
            "data, use another name"
        )
        yield Problem(key, str(restore or "(not set)"), f"must be {{snapshot: {last.identifier}}}", reason)
    elif restore and not source:
        reason = "`from` must name a running database of this stack, and `snapshot` a snapshot in its region"
        yield Problem(key, str(restore), "must name a source that exists", reason)
    elif restore and source:
        yield from _mismatches(name, keys, source)
        yield from _tight_limit(name, keys, source)
        if not source.encrypted:
            reason = "encrypt a copy with `aws rds copy-db-snapshot --kms-key-id`"
            yield Problem(key, str(restore), "must be encrypted", reason)
        if restore.time and not is_exact(restore.time):
            yield Problem(f"{key}.time", restore.time, A_TIME.accepts, A_TIME.reason)
        elif restore.time and not now - timedelta(BACKUP_DAYS) <= datetime.fromisoformat(restore.time) <= now:
            reason = "`quorate cluster status` shows the latest restorable time"
            yield Problem(f"{key}.time", restore.time, f"must be within the last {BACKUP_DAYS} days", reason)


def _tight_limit(name: str, keys: DatabaseKeys, stored: StoredDatabase) -> Iterator[Problem]:
    # `_mismatches` reports a limit below the size.
    if stored.gib <= keys.max_size < next_size(stored.gib):
        limit = f"must be at least {next_size(stored.gib)}"
        reason = f"RDS requires 10% more than the {stored.gib} GiB of {stored.identifier}"
        yield Problem(f"databases.{name}.maxSize", keys.max_size, limit, reason)


def _mismatches(name: str, keys: DatabaseKeys, stored: StoredDatabase) -> Iterator[Problem]:
    if keys.version != stored.version:
        reason = f"{stored.identifier} has that version; to upgrade, see `quorate docs data change-storage`"
        yield Problem(f"databases.{name}.version", keys.version, f"must be {stored.version}", reason)
    if keys.kms_key and stored.encrypted and keys.kms_key != stored.kms_key:
        limit = f"must be {stored.kms_key}, or not set"
        reason = (
            f"that key encrypts {stored.identifier}, and RDS cannot change it; to move to another key, see "
            "`quorate docs databases encryption`"
        )
        yield Problem(f"databases.{name}.kmsKey", keys.kms_key, limit, reason)
    if stored.gib < keys.size < next_size(stored.gib):
        limit = f"must be {stored.gib}, or at least {next_size(stored.gib)}"
        yield Problem(f"databases.{name}.size", keys.size, limit, "RDS grows storage by at least 10%")
    if keys.max_size < stored.gib:
        limit = f"must be at least {next_size(stored.gib)}"
        yield Problem(
            f"databases.{name}.maxSize", keys.max_size, limit, f"the storage has grown to {stored.gib} GiB"
        )
