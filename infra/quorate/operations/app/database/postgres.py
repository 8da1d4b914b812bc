"""Decide whether RDS can replace a Compose service. `init` and `deploy` share these rules."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from quorate.contract.databases import MASTER_USER, OLDEST_VERSION, POSTGRES_PORT
from quorate.operations.app.compose.cli import Model
from quorate.swarm.data.record import POSTGRES_IMAGE

_IMAGE = re.compile(
    r"(?:.*/library/|library/|docker\.io/)?postgres"  # the official image, also from a mirror
    r"|(?:.*/)?(?:postgis/postgis|pgvector/pgvector)"  # or these two, from any registry
)
_DEFAULT_INITDB = re.compile(
    r"--data-checksums"
    r"|--auth[\w-]*=\S+"  # such as --auth-host=md5
    r"|(--encoding=|-E ?)'?UTF-?8'?",  # such as --encoding=UTF8 or -E 'UTF-8'
    re.IGNORECASE,
)


def is_postgres_image(image: str) -> bool:
    """Also true for variants that RDS cannot replace."""
    return bool(POSTGRES_IMAGE.search(image))


def is_postgres_server(service: Model) -> bool:
    """False for a client that only borrows the image."""
    command = service.get("entrypoint") or service.get("command")
    is_server = not command or command[0].startswith("-") or command[0] == "postgres"
    has_data = any(mount["target"].startswith("/var/lib/postgresql") for mount in service.get("volumes", ()))
    return is_server and (has_data or is_postgres_image(service.get("image", "")))


def major_version(service: Model) -> int:
    """Return 0 if the image's tag has none."""
    _, tag = _repository_and_tag(service)
    # Tags look like 0.8.0-pg17 or 17.2-alpine.
    match = re.search(r"pg(\d{1,2})\b", tag) or re.match(r"(\d{1,2})\b", tag)
    return int(match[1]) if match else 0


def data_volumes(service: Model) -> set[str]:
    """Return the named volumes in which the container would keep its database."""
    pgdata = (service.get("environment") or {}).get("PGDATA") or ""
    volumes = set()
    for mount in _named_mounts(service):
        directory = mount["target"].rstrip("/")
        contains_pgdata = f"{pgdata}/".startswith(f"{directory}/")
        if contains_pgdata or directory.startswith("/var/lib/postgresql"):
            volumes.add(mount["source"])
    return volumes


def obstacles(name: str, services: Mapping[str, Model]) -> Iterator[str]:
    """Yield each reason why the application could not work with RDS."""
    service = services[name]
    variables = service.get("environment") or {}
    repository, _ = _repository_and_tag(service)
    if "build" in service or not _IMAGE.fullmatch(repository):
        yield "its image is not postgres, pgvector/pgvector or postgis/postgis"
    elif not major_version(service):
        yield "its image's tag has no major version, as in postgres:17"
    elif major_version(service) < OLDEST_VERSION:
        yield f"its version is older than PostgreSQL {OLDEST_VERSION}"
    elif not is_postgres_server(service):
        yield "it runs its own command or entrypoint"
    if variables.get("POSTGRES_HOST_AUTH_METHOD") == "trust":
        yield "it accepts logins without a password (POSTGRES_HOST_AUTH_METHOD)"
    elif variables.keys().isdisjoint({"POSTGRES_PASSWORD", "POSTGRES_PASSWORD_FILE"}):
        yield "it has no POSTGRES_PASSWORD"
    if re.fullmatch(rf"{MASTER_USER}|rdsadmin|(pg|rds)_.*", variables.get("POSTGRES_USER") or ""):
        yield "its POSTGRES_USER is a reserved name"
    port = variables.get("PGPORT") or POSTGRES_PORT
    if "network_mode" in service or str(port) != str(POSTGRES_PORT):
        yield "it sets network_mode or PGPORT"
    own = {mount["source"] for mount in _named_mounts(service)}
    for other in sorted(services.keys() - {name}):
        if own.intersection(mount["source"] for mount in _named_mounts(services[other])):
            yield f"{other} mounts one of its volumes"


def ignored_settings(service: Model) -> Iterator[tuple[str, str]]:
    """Yield each setting that has no effect on RDS, with what to do instead."""
    if any(word != "postgres" for word in service.get("command") or ()):
        yield "the options in its command", "Set them in the database's `parameters`, and reset `command`"
    if any(mount["target"].endswith(".conf") for mount in service.get("volumes", ())):
        yield "its configuration file", "Set the database's `parameters`, and remove the mount"
    initdb_arguments = (service.get("environment") or {}).get("POSTGRES_INITDB_ARGS") or ""
    custom_arguments = _DEFAULT_INITDB.sub("", initdb_arguments).strip()
    if custom_arguments:
        yield "its POSTGRES_INITDB_ARGS", "Remove the variable if UTF-8 and RDS's locale suit the application"
    for mount in _named_mounts(service):
        if mount["source"] not in data_volumes(service):
            yield f"its volume at {mount['target']:.200}", "List the path in `x-quorate.drop_mounts`"


def _named_mounts(service: Model) -> list[Model]:
    return [
        mount for mount in service.get("volumes", ()) if mount["type"] == "volume" and mount.get("source")
    ]


def _repository_and_tag(service: Model) -> tuple[str, str]:
    image: str = service.get("image", "").partition("@")[0]
    repository, colon, tag = image.rpartition(":")
    return (repository, tag) if colon and "/" not in tag else (image, "")
