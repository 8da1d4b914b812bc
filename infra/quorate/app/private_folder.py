"""A temporary directory for files with variables' values and registry logins."""

from __future__ import annotations

import fcntl
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory, gettempdir

_MEMORY_FOLDER = "/dev/shm"  # noqa: S108 - only as the parent of a private directory
_PREFIX = "quorate-release-"
_LOCK = "lock"


@contextmanager
def private_folder() -> Iterator[Path]:
    """Prefer memory, and first delete the directories that this user's killed commands have left."""
    parent = Path(_MEMORY_FOLDER if os.access(_MEMORY_FOLDER, os.W_OK) else gettempdir())
    for folder in parent.glob(f"{_PREFIX}*"):
        with suppress(OSError):
            _delete_if_abandoned(folder)
    with TemporaryDirectory(prefix=_PREFIX, dir=parent) as name:
        file = Path(name, "new")
        with file.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            file.rename(file.with_name(_LOCK))  # Other commands must never find it unlocked.
            yield Path(name).resolve()


def _delete_if_abandoned(folder: Path) -> None:
    if folder.lstat().st_uid == os.getuid():
        with (folder / _LOCK).open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            shutil.rmtree(folder)
