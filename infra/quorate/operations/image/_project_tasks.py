"""A project's own Ansible tasks for its node images, and the digest that an image records of them."""

from __future__ import annotations

import hashlib
import os
import stat
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

import yaml

from quorate.errors import UsageError
from quorate.operations.image.build_paths import digest
from quorate.yaml_limits import MAX_BYTES, LimitedLoader, read_limited

TASKS_FILE = "image/tasks.yml"
TAG_TASKS = "quorate:tasks"
NO_TASKS = "none"
_LOCAL_FILES = (".DS_Store", ".git", "__pycache__", "*~", ".*.sw?")
"""These differ between a workstation and the patch workflow's checkout."""


def find_tasks(root: Path) -> Path | None:
    """Return the task file of the project in `root`, if it has one."""
    path = root / TASKS_FILE
    return path if os.path.lexists(path) else None


def task_warnings(root: Path) -> list[str]:
    """Name a task file that builds would ignore."""
    if not find_tasks(root) and os.path.lexists(root / "image/tasks.yaml"):
        return [f"image/tasks.yaml is ignored (did you mean {TASKS_FILE}?)"]
    return []


def require_task_list(path: Path) -> None:
    """Raise UsageError unless the file is a list of tasks. Ansible reads it only minutes into a build."""
    if not path.is_file() or path.stat().st_size > MAX_BYTES:
        raise UsageError(f"{path} must be a file of at most {MAX_BYTES:,} bytes. Put data in image/files")
    try:
        # Composing accepts Ansible's own tags, such as !unsafe.
        document = yaml.compose(read_limited(path).decode(), LimitedLoader)
    except UnicodeDecodeError as error:
        raise UsageError(f"{path} is not UTF-8, which Ansible requires. Save it as UTF-8") from error
    except (yaml.YAMLError, RecursionError) as error:
        reason = " ".join(str(error).replace('in "<unicode string>",', "at").split())
        raise UsageError(f"{path} is not valid YAML: {reason:.300}") from error
    if document is None or document.tag.endswith(":null"):
        return
    if not isinstance(document, yaml.SequenceNode) or not all(map(_is_task, document.value)):
        raise UsageError(
            f"{path} must be a list of Ansible tasks, without a play's `hosts` and `tasks` keys. "
            "See `quorate docs images`"
        )


def _is_task(node: yaml.Node) -> bool:
    return isinstance(node, yaml.MappingNode) and all(key.value != "hosts" for key, _ in node.value)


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
