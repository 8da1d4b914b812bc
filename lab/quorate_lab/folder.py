"""Create, lock and clean up a lab's state directory, which a marker file identifies."""

from __future__ import annotations

import fcntl
import os
import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate.errors import Refused

MARK = "lab"
LOCK = "lock"
REMAINING = frozenset({MARK, LOCK, "log"})
"""The entries kept after `down`: the marker file, the lock file and the logs of the last run."""


def claim(directory: Path) -> None:
    """Create a lab's directory and its marker file. Raises Refused if the path holds anything else."""
    if directory.exists() and not directory.is_dir():
        raise Refused(
            str(directory),
            "not a directory",
            "the lab needs a directory for its state",
            "Choose another with --directory",
        )
    if not is_lab(directory) and directory.is_dir() and any(directory.iterdir()):
        raise Refused(
            str(directory),
            "not empty, and not a lab directory",
            "`quorate lab down` would delete its contents",
            "Choose an empty or new directory with --directory",
        )
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    (directory / MARK).write_text("A folder of Quorate's lab: `lab down` empties it.\n")


def is_lab(directory: Path) -> bool:
    """Return whether the directory has a lab's marker file."""
    return (directory / MARK).is_file()


def erase(directory: Path) -> None:
    """Delete a lab directory's contents, except its marker file, lock file and logs.

    Does nothing if the directory lacks the marker file that identifies a lab.
    """
    if not is_lab(directory):
        return
    for entry in directory.iterdir():
        if entry.name in REMAINING:
            continue
        if entry.is_dir() and not entry.is_symlink():
            shutil.rmtree(entry)
        else:
            entry.unlink()


LOCK_SECONDS = 1.0
"""How long to wait for the lock. A killed command's forked child can hold it until it calls exec."""


@contextmanager
def exclusive(directory: Path, verb: str) -> Iterator[None]:
    """Lock the lab's directory during the block, on behalf of the `quorate lab` subcommand `verb`.

    Raises Refused if another command holds the lock. The lock is released if its holder is killed.
    """
    handle = os.open(directory / LOCK, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        if not _take_lock(handle):
            holder = os.pread(handle, 200, 0).decode(errors="replace").strip() or "another command"
            raise Refused(
                f"lab {verb}",
                f"only one command can run at a time in {directory}",
                f"{holder} holds the lock",
                "Wait for it to finish, or stop it and try again",
            )
        os.truncate(handle, 0)
        os.pwrite(handle, f"`lab {verb}` (process {os.getpid()})\n".encode(), 0)
        yield
    finally:
        os.close(handle)


def _take_lock(handle: int) -> bool:
    deadline = time.monotonic() + LOCK_SECONDS
    while True:
        try:
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() > deadline:
                return False
            time.sleep(0.05)
        else:
            return True
