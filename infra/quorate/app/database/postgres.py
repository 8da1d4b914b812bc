"""Decide whether RDS can replace a Compose service. `init` and `deploy` share these rules."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from quorate.app.compose.cli import Model
from quorate.contract.databases import MASTER_USER, OLDEST_VERSION, POSTGRES_PORT
from quorate.swarm.data.servers import POSTGRES, Program, holds_pgdata

_VERSION_WITH_NEW_PATH = 18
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


def major_version(service: Model) -> int:
    """Return 0 if the image's tag has none."""
    program = Program.of_compose(service)
    tag, _, _ = program.image.removeprefix(program.repository).removeprefix(":").partition("@")
    # Tags look like 0.8.0-pg17 or 17.2-alpine.
    match = re.search(r"pg(\d{1,2})\b", tag) or re.match(r"(\d{1,2})\b", tag)
    return int(match[1]) if match else 0


def image_volume(version: int) -> str:
    """Return the path that the official image declares with VOLUME. Version 0 is the latest."""
    return "/var/lib/postgresql/data" if 0 < version < _VERSION_WITH_NEW_PATH else "/var/lib/postgresql"


def data_path(service: Model) -> str:
    """Return the path at which an official image of any database needs a named volume, if that is known."""
    program = Program.of_compose(service)
    if (server := program.official_server) is not POSTGRES:
        return server.data if server else ""
    version = major_version(service)
    if not version and "@" in program.image:
        return ""  # The path depends on the version, which a digest does not show.
    default = image_volume(version)
    is_elsewhere = program.pgdata.startswith("/") and not holds_pgdata(default, program.pgdata)
    return program.pgdata if is_elsewhere else default


def data_volumes(service: Model) -> set[str]:
    """Return the named volumes in which the container would keep its database."""
    pgdata = Program.of_compose(service).pgdata
    return {
        mount["source"]
        for mount in _named_mounts(service)
        if holds_pgdata(mount["target"], pgdata) or f"{mount['target']}/".startswith("/var/lib/postgresql/")
    }


def obstacles(name: str, services: Mapping[str, Model]) -> Iterator[str]:
    """Yield each reason why the application could not work with RDS."""
    service = services[name]
    variables = service.get("environment") or {}
    program = Program.of_compose(service)
    if "build" in service or not _IMAGE.fullmatch(program.repository):
        yield "its image is not postgres, pgvector/pgvector or postgis/postgis"
    elif not major_version(service):
        yield "its image's tag has no major version, as in postgres:17"
    elif major_version(service) < OLDEST_VERSION:
        yield f"its version is older than PostgreSQL {OLDEST_VERSION}"
    elif not program.runs_server:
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
