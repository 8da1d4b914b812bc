"""Edit one key of the stack file or of a Compose file."""

from __future__ import annotations

import errno
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from quorate.atomic_write import write_atomically
from quorate.client.yaml_edits import NotEditable, inline, with_value
from quorate.errors import Failed, Unknown, UsageError
from quorate.project.doctor.project_files import namespace_of
from quorate.pulumi_project import Stack
from quorate.yaml_limits import read_text


def edited_text(file: Path, path: Sequence[str], value: object) -> str:
    """Return the file's text with a new value, where None removes the key. Raises Failed."""
    try:
        return with_value(read_text(file), path, value)
    except NotEditable:
        key = ".".join(path)
        step = f"Remove {key}" if value is None else f"Set {key} to `{inline(value)}`"
        raise Failed(
            f"cannot edit {file} without changing other values, for example through an anchor. "
            f"{step} yourself"
        ) from None


def edit_file(file: Path, path: Sequence[str], value: object) -> None:
    replace_file(file, edited_text(file, path, value))


def replace_file(file: Path, content: str | bytes) -> None:
    """Raise UsageError if the file may not be written, and Unknown if a retry can succeed."""
    try:
        write_atomically(file, content, mode=None)
    except OSError as error:
        kind = UsageError if error.errno in (errno.EACCES, errno.EPERM, errno.EROFS) else Unknown
        raise kind(f"{str(file)[:80]!r} cannot be written: {error.strerror}") from None


def declared_databases(stack: Stack) -> dict[str, Any]:
    """Return `databases` as written in the stack's own file."""
    databases = stack.config.get(f"{namespace_of(stack)}:databases")
    if not isinstance(databases, dict):
        return {}
    return {name: keys for name, keys in databases.items() if isinstance(keys, dict)}


def database_path(stack: Stack, *keys: str) -> tuple[str, ...]:
    return ("config", f"{namespace_of(stack)}:databases", *keys)
