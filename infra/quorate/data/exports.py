"""Write and read an export: a directory with one file for each store, and a manifest.

Files get their names only when all are whole, and the manifest gets its name last.
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path
from typing import BinaryIO

from quorate.atomic_write import sync_directory
from quorate.contract.codec import SCHEMA, Record, parse_object, without_control_characters
from quorate.data.matching import Role, role_of
from quorate.data.session import DataSession
from quorate.data.stores import LeftOut, LeftOutDatabase, Store, kind_of
from quorate.deploy.progress_events import Step
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.timestamps import format_timestamp

MANIFEST = "quorate-export.json"
PARTIAL = ".partial"
_MARKER = MANIFEST + PARTIAL
_MAX_MANIFEST_BYTES = 1_000_000
_SUFFIXES = {"database": ".dump", "volume": ".tar.gz"}


@dataclass(frozen=True)
class ExportedFile(Role):
    file: str
    size: int


@dataclass(frozen=True)
class Manifest(Record):
    stack: str
    time: str
    files: tuple[ExportedFile, ...]
    left_out: tuple[LeftOut, ...] = ()


def file_name(store: Store) -> str:
    return store.name + _SUFFIXES[kind_of(store.data)]


def check_destination(directory: Path, stores: Sequence[Store]) -> None:
    """Raise Failed unless the directory is new, empty, or has only an interrupted export."""
    with _writing(directory):
        names = {path.name for path in directory.iterdir()} if directory.exists() else set()
    if _MARKER in names:
        names = {name for name in names if not name.endswith(PARTIAL)} - set(map(file_name, stores))
    if names:
        raise Failed(f"{directory} is not empty, and an export overwrites nothing. Name a new directory")


def require_whole(session: DataSession, directory: Path) -> None:
    """Raise Failed if an export of all stores would lack a database."""
    if names := [entry.name for entry in session.left_out if isinstance(entry, LeftOutDatabase)]:
        commands = " and ".join(_selecting_commands(session, directory))
        raise Failed(
            f"cannot export all of {session.stack}: an export cannot contain the MySQL, MariaDB or MongoDB "
            f"data in {', '.join(names)}. Dump it with its server's own tool, "
            f"and export the rest with {commands}"
        )


def _selecting_commands(session: DataSession, directory: Path) -> Iterator[str]:
    """One command selects at most one store of each kind, and needs a directory of its own."""
    kinds = ([store for store in session.stores if kind_of(store.data) == kind] for kind in _SUFFIXES)
    groups = [[store for store in group if store] for group in zip_longest(*kinds)]
    for number, stores in enumerate(groups, 1):
        target = directory if len(groups) == 1 else directory / str(number)
        options = [f"--{kind_of(store.data)}={store.name}" for store in stores]
        yield session.suggest("data", "export", str(target.absolute()), *options)


def write_export(session: DataSession, stores: Sequence[Store], directory: Path) -> Manifest:
    """Requires the lock, so that no release or switch falls between two files."""
    check_destination(directory, stores)
    left_out = (*session.left_out, *(entry for store in stores for entry in store.left_out()))
    began = format_timestamp(time.time())
    with _writing(directory):
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        (directory / _MARKER).touch(mode=0o600)
        files = tuple(_export(session, store, directory) for store in stores)
        manifest = Manifest(session.stack, began, files, left_out)
        with _private_file(directory / _MARKER) as marker:
            marker.write(f"{manifest.to_json()}\n".encode())
        for name in (*(exported.file for exported in files), MANIFEST):
            (directory / (name + PARTIAL)).replace(directory / name)
        sync_directory(directory)
    return manifest


def read_manifest(directory: Path) -> Manifest | None:
    """Return None if the directory is not an export. Raises Failed if it is incomplete, or OSError."""
    path = directory / MANIFEST
    if (directory / _MARKER).exists():
        raise Failed(f"the export in {directory} is incomplete. Run {suggest('data export')} again")
    if not path.exists():
        return None
    try:
        raw = parse_object(_manifest_bytes(path))
        if raw.get("schema") != SCHEMA:
            raise ValueError(f"it has schema {raw.get('schema')!r:.20}, expected {SCHEMA}")
        manifest = Manifest.from_dict(without_control_characters(raw))
        if not manifest.files or any(Path(entry.file).name != entry.file for entry in manifest.files):
            raise ValueError("expected a list of files in its own directory")
        if len({(entry.kind, entry.name) for entry in manifest.files}) < len(manifest.files):
            raise ValueError("it lists a name twice")
    except (ValueError, RecursionError) as error:
        raise Failed(f"cannot read {path}: {error!s:.200}. Import the export's files one by one") from error
    return manifest


def whole_file(directory: Path, exported: ExportedFile) -> Path:
    """Raises Failed unless it is the exported file, or OSError. Both formats have their own checksums."""
    path = directory / exported.file
    size = path.stat().st_size
    if not path.is_file():
        raise Failed(
            f"{MANIFEST} lists {exported.file!r:.80}, which is not a regular file in {directory}. "
            "Import the export's files one by one"
        )
    if size != exported.size:
        raise Failed(
            f"{path} has {size} bytes, but was exported with {exported.size}. Copy or export it again"
        )
    return path


def _manifest_bytes(path: Path) -> bytes:
    if not path.is_file():  # A pipe or a device has no size, and may never end.
        raise ValueError("it is not a regular file")
    size = path.stat().st_size
    if size > _MAX_MANIFEST_BYTES:
        raise ValueError(f"it has {size:,} bytes, but a manifest has at most {_MAX_MANIFEST_BYTES:,}")
    return path.read_bytes()


def _export(session: DataSession, store: Store, directory: Path) -> ExportedFile:
    name = file_name(store)
    session.say(store.name, Step(f"exporting to {directory / name}"))
    with (
        session.measuring(store, "exported") as progress,
        _private_file(directory / (name + PARTIAL)) as file,
    ):
        store.export(file.write, progress)
        role = role_of(store, session.application)
        return ExportedFile(role.kind, role.name, role.mounts, name, file.tell())


@contextmanager
def _private_file(path: Path) -> Iterator[BinaryIO]:
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600)
    with os.fdopen(descriptor, "wb") as file:
        yield file
        file.flush()
        os.fsync(descriptor)


@contextmanager
def _writing(directory: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise Failed(
            f"cannot export to {directory}: {error.strerror}. Name a writable directory with enough space"
        ) from error
