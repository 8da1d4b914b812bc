"""Recognize common database images, and the paths that they declare with VOLUME."""

from __future__ import annotations

import re
from dataclasses import dataclass

from quorate.operations.app.compose.cli import Model

_REGISTRY_OR_DIGEST = re.compile(
    r"^(docker\.io/|public\.ecr\.aws/docker/)?(library/)?"  # the prefix of Docker Hub or its mirror
    r"|@.*"  # or a digest
)
_SERVER_OR_OPTION = re.compile(
    r"-.*"  # an option
    r"|postgres|(mysql|mariadb|mongo)d|\w+-server"  # or a server, such as mysqld or redis-server
)
_POSTGRES_WITH_NEW_PATH = 18


@dataclass(frozen=True)
class Database:
    """The paths that a database image declares with VOLUME.

    `data` needs a named volume. `disposable` may be lost, unless the user mounts a volume there.
    """

    data: str = ""
    disposable: str = ""


_DATABASES = {
    "mariadb": Database("/var/lib/mysql"),
    "mongo": Database("/data/db", "/data/configdb"),
    "mysql": Database("/var/lib/mysql"),
    "redis": Database(disposable="/data"),
    "valkey/valkey": Database(disposable="/data"),
}


def database_of(service: Model) -> Database | None:
    """Return None for other images, and for a client that only borrows a database's image."""
    image = _REGISTRY_OR_DIGEST.sub("", service.get("image", ""))
    repository, _, tag = image.partition(":")
    command = service.get("entrypoint") or service.get("command")
    if command and not _SERVER_OR_OPTION.fullmatch(command[0]):
        return None
    if repository not in {"postgres", "postgis/postgis", "pgvector/pgvector"}:
        return _DATABASES.get(repository)
    # Tags look like 0.8.0-pg17 or 17.2-alpine.
    major = re.search(r"pg(\d+)", tag) or re.match(r"(\d+)", tag)
    if not major and "@" in service["image"]:
        return Database()  # The path depends on the version, which a digest does not show.
    is_older = major is not None and int(major[1]) < _POSTGRES_WITH_NEW_PATH
    default = "/var/lib/postgresql/data" if is_older else "/var/lib/postgresql"
    pgdata = service.get("environment", {}).get("PGDATA") or default
    is_elsewhere = pgdata.startswith("/") and not pgdata.startswith(f"{default}/")
    return Database(pgdata if is_elsewhere else default)
