"""Decide which of an application's data can outlive a zone: PostgreSQL on RDS, and uploads on EFS."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path, PurePosixPath

from quorate.app.compose.cli import Model
from quorate.app.database import postgres
from quorate.app.init.image_contents import dockerfile_text
from quorate.app.init.service_settings import image_names
from quorate.app.storage.drivers import Volume
from quorate.app.translate.mounted_files import sqlite_files
from quorate.app.translate.sources import unescaped
from quorate.contract.databases import DATABASE_NAME, LONGEST_DATABASE_NAME
from quorate.swarm.data.servers import Program, servers_named

_NEWEST_VERSION = 18
_UPLOADS = re.compile(
    r"(?<![a-z])"  # not after a letter
    r"(upload|media|attachment|avatar|photo|image)(s|ed|files)?"  # such as uploads or mediafiles
    r"(?![a-z])",  # and not before one
    re.IGNORECASE,
)
_PLAIN_FILES = re.compile(
    r"(?<![a-z])(static|asset|template|theme|log|backup|dump|export|import|download)(s|files)?(?![a-z])"
)
_DATA_DIRECTORY = re.compile(r"data|^/(var/lib|bitnami)/")
_DATABASE_PATH = re.compile(
    r"sqlite"  # anywhere
    r"|/var/(lib|opt)/(mongo|mssql|mysql|pgsql|postgres)"  # a server's directory, in any image
    r"|(?<![a-z])(db|databases?|leveldb|rocksdb|duckdb)(?![a-z])",  # or one of these as a whole word
    re.IGNORECASE,
)
_DOCKERFILE_SETTING = re.compile(r"^ *(?:ENV|ARG|CMD|ENTRYPOINT) .*", re.IGNORECASE | re.MULTILINE)
_DATABASE_FILE = re.compile(
    r"(?<![\w./-])[\w./-]*\w\.(?:db|sqlite3?|duckdb)(?![\w.])"  # a whole path, such as data/app.db
    r"|(?<=sqlite:)[\w./-]+"  # or the path of a sqlite: URL
)


def why_not_on_rds(name: str, services: Mapping[str, Model]) -> str:
    """Return the first reason to keep a PostgreSQL server in its container, or an empty string."""
    reasons = [*postgres.obstacles(name, services)]
    reasons += [f"RDS would ignore {setting}" for setting, _ in postgres.ignored_settings(services[name])]
    if postgres.major_version(services[name]) > _NEWEST_VERSION:
        reasons.append("RDS may not offer its version yet")
    return reasons[0] if reasons else ""


def database_key(service: str, taken: Mapping[str, int]) -> str:
    """Return a valid key for `databases`."""
    key = re.sub("[^a-z0-9]+", "-", service.lower())[:LONGEST_DATABASE_NAME].strip("-")
    return key if DATABASE_NAME.fullmatch(key) and key not in taken else f"database-{len(taken) + 1}"


def is_database_server(service: Model) -> bool:
    """A cache does not count: beside one, an application still keeps its records somewhere else."""
    program = Program.of_compose(service)
    server = program.official_server
    return bool(server and not server.disposable) or program.is_postgres


def is_data_server(service: Model) -> bool:
    """Return whether a service is a database, cache, search engine or broker."""
    program = Program.of_compose(service)
    return bool(servers_named(image_names(service)[-1]) or program.official_server) or program.is_postgres


def is_data_directory(service: Model, target: str) -> bool:
    """Return whether a server keeps its own files at a mount's target."""
    is_argument = target in (service.get("command") or ())
    return is_data_server(service) and (is_argument or bool(_DATA_DIRECTORY.search(target)))


def names_of(volume: Volume) -> list[str]:
    """Return a volume's name and those of its directories. A service's name in it says nothing."""
    key = volume.key
    for user, _ in volume.users:
        key = re.sub(f"^{re.escape(user)}[_-]", "", key)
    return [key, *(target.name for _, target in _targets(volume))]


def is_named_for_files(volume: Volume) -> bool:
    key, *_directories = names_of(volume)
    return _suggests_files(key) or has_directories_for_files(volume)


def has_directories_for_files(volume: Volume) -> bool:
    """Every user must agree, because a backup service may mount a database at /backup."""
    return all(_suggests_files(target.name) for _, target in _targets(volume))


def holds_database(volume: Volume, original: Mapping[str, Model]) -> bool:
    """Return whether anything suggests database files, which NFS and a second replica can corrupt.

    `original` has the services with the bind mounts that volumes have replaced.
    """
    for name, target in _targets(volume):
        service = original[name]
        is_for_files = _PLAIN_FILES.fullmatch(target.name) and not is_data_directory(service, str(target))
        is_suggested = is_data_server(service) or _DATABASE_PATH.search(f"{volume.key} {target}")
        if is_suggested and not is_for_files:
            return True
        settings = [*(service.get("environment") or {}).values(), *(service.get("command") or ())]
        if "build" in service:
            settings += _DOCKERFILE_SETTING.findall(dockerfile_text(service["build"]).replace("\\\n", " "))
        text = " ".join(setting for setting in settings if setting)
        if "sqlite" in text.lower() and not _UPLOADS.search(target.name) and not is_for_files:
            return True
        files = _DATABASE_FILE.findall(text)
        if any(target.name in PurePosixPath(file).parts for file in files):
            return True
        for folder in _local_folders(service, target):
            if any(sqlite_files(folder)):
                return True
    return False


def _suggests_files(name: str) -> bool:
    return bool(_UPLOADS.search(name) or _PLAIN_FILES.search(name))


def _targets(volume: Volume) -> list[tuple[str, PurePosixPath]]:
    return [(name, PurePosixPath(target)) for name, target in volume.mounts]


def _local_folders(service: Model, target: PurePosixPath) -> list[Path]:
    """Return the directories in which a laptop may keep the same files."""
    folders = [
        Path(unescaped(mount["source"]), target.relative_to(mount["target"]))
        for mount in service.get("volumes", ())
        if mount["type"] == "bind" and target.is_relative_to(mount["target"])
    ]
    if "build" in service:
        folders.append(Path(unescaped(service["build"].get("context", ".")), target.name))
    return folders
