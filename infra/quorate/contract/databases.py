"""The names of a cluster's RDS instances, and the table item that describes them."""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass

from quorate.contract.codec import Record
from quorate.contract.labels import LABEL_APP_PREFIX

DATABASES_ITEM = "report#databases"
"""Written by Pulumi.

It is not in the plan, because an older leader reports each key that it does not know.
"""
LABEL_DATABASE = f"{LABEL_APP_PREFIX}database"
"""On a relay: the key in `databases`, the instance's resource ID and a hash of POSTGRES_DB."""
LABEL_SWITCHING = "quorate-switching-database"
"""On a service that a release has stopped before a switch. That state is never one to restore."""
DATABASE_NAME = re.compile(r"[a-z][a-z0-9]*(-[a-z0-9]+)*")
LONGEST_DATABASE_NAME = 30
MASTER_USER = "quorate"
POSTGRES_PORT = 5432
OLDEST_VERSION = 15
BACKUP_DAYS = 7
"""How long RDS keeps the automated backups of an instance."""


@dataclass(frozen=True, kw_only=True)
class ManagedDatabase:
    """An instance. A replacement would have the same `identifier` and `host`, but another `resource_id`."""

    name: str
    identifier: str
    resource_id: str
    host: str
    version: int
    secret: str
    """The ARN of the master user's login in Secrets Manager."""
    master_user: str = MASTER_USER
    multi_az: bool = True
    restored: bool = False
    """Whether it was created from a backup, and so has data before any stack uses it."""


@dataclass(frozen=True)
class ManagedDatabases(Record):
    """The document of DATABASES_ITEM."""

    _remedy = "Run `pulumi up --refresh`"

    instances: tuple[ManagedDatabase, ...] = ()

    def named(self, name: str) -> ManagedDatabase | None:
        return next((instance for instance in self.instances if instance.name == name), None)


def instance_identifier(cluster: str, name: str) -> str:
    """Return a valid RDS identifier. The hash separates clusters whose names RDS would spell alike."""
    stem = re.sub("[_-]+", "-", cluster.lower())[:23].rstrip("-")
    return f"{stem}-{name}-{hashlib.sha256(cluster.encode()).hexdigest()[:8]}"


def database_name(cluster: str, identifier: str) -> str:
    """Return the key in `databases` of an instance, or an empty string if it is not the cluster's."""
    found = re.fullmatch(instance_identifier(cluster, "(.+)"), identifier)
    return found[1] if found else ""
