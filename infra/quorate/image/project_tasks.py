"""A project's own Ansible tasks for its node images, and the digest that an image records of them."""

from __future__ import annotations

import hashlib
import os
import stat
from collections.abc import Iterator
from fnmatch import fnmatchcase
from itertools import product
from pathlib import Path

from quorate.errors import UsageError
from quorate.image.build_paths import digest
from quorate.pulumi_project import PROJECT_FOLDER

TASKS_FILE = "image/tasks.yml"
TAG_TASKS = "quorate:tasks"
NO_TASKS = "none"
_LIKELY_NAMES = ("tasks.yml", "tasks.yaml", "tasks/main.yml", "tasks/main.yaml")
_LOCAL_FILES = (".DS_Store", ".git", "__pycache__", "*~", ".*.sw?")
"""These differ between a workstation and the patch workflow's checkout."""


def find_tasks(root: Path) -> Path | None:
    """Return the task file of the project in `root`, if it has one."""
    path = root / TASKS_FILE
    return path if os.path.lexists(path) else None


def shown_path(root: Path) -> Path:
    """Return the task file's path from the project's or the application's top directory."""
    return Path(PROJECT_FOLDER if root.name == PROJECT_FOLDER else "", TASKS_FILE)


def task_warnings(root: Path) -> list[str]:
    """Name the task files that builds would ignore."""
    if find_tasks(root):
        return []
    top = root.parent if root.name == PROJECT_FOLDER else root
    paths = (Path(*parts) for parts in product(sorted({top, root}), ("image", "images"), _LIKELY_NAMES))
    return [
        f"{path.relative_to(top)} is ignored (did you mean {shown_path(root)}?)"
        for path in paths
        if os.path.lexists(path)
    ]


def tasks_digest(tasks: Path | None) -> str:
    """Identify the files in the tasks' directory by what git stores: name, content and executable bit."""
    if tasks is None:
        return NO_TASKS
    total = hashlib.sha256()
    try:
        for file in _files(tasks.parent, set()):
            is_executable = bool(file.stat().st_mode & stat.S_IXUSR)
            total.update(os.fsencode(f"{file.relative_to(tasks.parent)}\0{is_executable}{digest(file)}"))
    except OSError as error:
        raise UsageError(f"cannot read {error.filename}: {error.strerror}") from error
    return total.hexdigest()[:16]


def _files(folder: Path, visited: set[Path]) -> Iterator[Path]:
    """Follow symbolic links, as Ansible does."""
    visited.add(folder.resolve())
    for path in sorted(folder.iterdir()):
        if any(fnmatchcase(path.name, pattern) for pattern in _LOCAL_FILES):
            continue
        if path.is_file():
            yield path
        elif path.is_dir() and path.resolve() not in visited:
            yield from _files(path, visited)
