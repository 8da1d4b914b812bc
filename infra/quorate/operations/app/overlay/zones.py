"""Decide which of an application's data can outlive a zone: PostgreSQL on RDS, and uploads on EFS."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path, PurePosixPath

from quorate.contract.databases import DATABASE_NAME, LONGEST_DATABASE_NAME
from quorate.operations.app.compose_cli import Model
from quorate.operations.app.database import postgres
from quorate.operations.app.database_images import database_of
from quorate.operations.app.overlay.image_contents import dockerfile_text
from quorate.operations.app.storage import Volume
from quorate.operations.app.translate.mounted_files import sqlite_files
from quorate.operations.app.translate.sources import unescaped

_NEWEST_VERSION = 18
_UPLOADS = re.compile(
    r"(?<![a-z])"  # not after a letter
    r"(upload|media|attachment|avatar|photo|image)(s|ed|files)?"  # such as uploads or mediafiles
    r"(?![a-z])",  # and not before one
    re.IGNORECASE,
)
_DATABASE_PATH = re.compile(
    r"sqlite"  # anywhere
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
    database = database_of(service)
    return bool(database and not database.disposable) or postgres.is_postgres_server(service)


def holds_uploads(volume: Volume) -> bool:
    names = [volume.key]
    names += [target.name for _, target in _targets(volume)]
    return any(_UPLOADS.search(name) for name in names)


def holds_shared_uploads(volume: Volume) -> bool:
    """Rails and Laravel keep uploads in `storage`, which the web server shares with its workers."""
    targets = dict(_targets(volume))
    if len(targets) <= 1:
        return False
    return holds_uploads(volume) or all(target.name == "storage" for target in targets.values())


def holds_database(volume: Volume, original: Mapping[str, Model]) -> bool:
    """Return whether anything suggests database files, which NFS and a second replica can corrupt.

    `original` has the services with the bind mounts that volumes have replaced.
    """
    for name, target in _targets(volume):
        service = original[name]
        if (
            database_of(service)
            or is_database_server(service)
            or _DATABASE_PATH.search(f"{volume.key} {target}")
        ):
            return True
        settings = [*(service.get("environment") or {}).values(), *(service.get("command") or ())]
        if "build" in service:
            settings += _DOCKERFILE_SETTING.findall(dockerfile_text(service["build"]).replace("\\\n", " "))
        text = " ".join(setting for setting in settings if setting)
        if "sqlite" in text.lower() and not _UPLOADS.search(target.name):
            return True
        files = _DATABASE_FILE.findall(text)
        if any(target.name in PurePosixPath(file).parts for file in files):
            return True
        for folder in _local_folders(service, target):
            if any(sqlite_files(folder)):
                return True
    return False


def _targets(volume: Volume) -> list[tuple[str, PurePosixPath]]:
    mounts = ((name, mount) for name, service in volume.users for mount in service["volumes"])
    return [
        (name, PurePosixPath(mount["target"])) for name, mount in mounts if mount.get("source") == volume.key
    ]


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
