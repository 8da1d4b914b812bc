"""Lock a Pulumi state file, so that two deployments cannot use it at once."""

from __future__ import annotations

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate.errors import Refused


@contextmanager
def locked(state: Path) -> Iterator[None]:
    """Lock a Pulumi state file during the block. Raises Refused if another process holds the lock.

    The kernel releases the lock of a process that dies.
    """
    path = state.with_name(state.name + ".lock")
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a+") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            file.seek(0)
            owner = file.read().strip() or "another process"
            raise Refused(
                f"{state}",
                f"process {owner} holds the lock",
                "concurrent runs would overwrite each other's state",
                "Wait for it to finish",
            ) from None
        file.truncate(0)
        file.write(str(os.getpid()))
        file.flush()
        try:
            yield
        finally:
            file.truncate(0)
