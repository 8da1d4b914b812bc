"""Decide whether a mounted path of the repository can be delivered as configs, and read its files."""

from __future__ import annotations

import re
import stat
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path, PurePosixPath

MAX_FILES = 32
MAX_BYTES = 500_000
"""Every engine accepts a config or secret of this size."""
CONFIGURATION_PATH = re.compile(
    r"/etc/|/docker-entrypoint"
    r"|\.d(/|$)"  # a directory such as conf.d
    r"|./(conf|configs?|pipeline|provisioning)(/|$)"  # one of these, below the top level
    r"|/(init|initdb|scripts)$"  # one of these, at the end
)
"""Container directories that programs only read, even if the mount is writable."""
WEB_ROOT = re.compile(r"/(html|htdocs)/?$")
_SQLITE = b"SQLite format"
PLACEHOLDERS = frozenset({".DS_Store", ".gitignore", ".gitkeep", ".keep"})


@dataclass(frozen=True)
class MountedFile:
    """A file of the repository, and its path in the container."""

    target: PurePosixPath
    content: bytes
    executable: bool


def repository_of(root: Path) -> Path:
    """Return the Git work tree around an application, or else its own directory."""
    folders = (folder for folder in (root, *root.parents) if folder != Path.home())
    return next((folder for folder in folders if (folder / ".git").exists()), root)


def read_mounted(source: Path, target: str, repository: Path, *, read_only: bool) -> list[MountedFile]:
    """Raises ValueError with the reason why the path cannot become configs, or OSError."""
    if not source.exists():
        raise ValueError("it does not exist")
    database = None if read_only else next(sqlite_files(source), None)
    if database:
        raise ValueError(
            f"{database.name} is a SQLite database, which needs a named volume for its directory"
        )
    paths = list(islice(_walk(source), MAX_FILES + 1)) if source.is_dir() else [source]
    if len(paths) > MAX_FILES:
        raise ValueError(f"it has more than {MAX_FILES} files")
    if source.is_dir() and not read_only and not _is_input(target, has_files=bool(paths)):
        raise ValueError("it is a writable directory, and writes to a copy would be lost")
    files = []
    for path in sorted(paths):
        if not (path.is_file() and path.resolve().is_relative_to(repository.resolve())):
            raise ValueError(f"{path.name} is not a regular file in the repository")
        status = path.stat()
        if status.st_size > MAX_BYTES:
            raise ValueError(f"{path.name} has {status.st_size:,} bytes, and the limit is {MAX_BYTES:,}")
        content = path.read_bytes()
        is_empty_mounted_file = path == source and not content
        is_data = content.startswith(_SQLITE) or is_empty_mounted_file
        if is_data and not read_only:
            raise ValueError(f"{path.name} is a writable data file, and a copy would be read-only")
        destination = PurePosixPath(target, path.relative_to(source))
        files.append(MountedFile(destination, content, executable=bool(status.st_mode & stat.S_IXUSR)))
    return files


def sqlite_files(source: Path) -> Iterator[Path]:
    """Yield the databases, including empty ones, at `source` or up to two levels below it."""
    with suppress(OSError):
        visible = "[!.]*"  # Any name that does not start with a dot.
        for path in (source, *source.glob(visible), *source.glob(f"{visible}/{visible}")):
            if path.suffix in {".db", ".sqlite", ".sqlite3"} and path.is_file():
                with path.open("rb") as stream:
                    header = stream.read(len(_SQLITE))
                if header in {b"", _SQLITE}:
                    yield path


def _is_input(target: str, *, has_files: bool) -> bool:
    """Return whether the container is expected to only read a mounted directory."""
    if target.startswith("/docker-entrypoint"):
        return True
    return has_files and bool(CONFIGURATION_PATH.search(target) or WEB_ROOT.search(target))


def _walk(directory: Path) -> Iterator[Path]:
    for path in directory.iterdir():
        if path.is_dir() and not path.is_symlink():
            yield from _walk(path)
        elif path.name not in PLACEHOLDERS:
            yield path
