"""The record of the anonymous volumes that a restore has detached from their containers.

The engine cannot tell them from the leftovers of `docker run`, which are not data. Each file is named after
a volume, and contains the `SERVICE:/target` at which it was mounted.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from quorate.errors import Unknown

DIRECTORY = "kept-volumes"
"""Below the agent's state directory."""
MAX_NAME_BYTES = 4096


def read_kept_volumes(directory: Path, volumes: Iterable[str]) -> list[str]:
    """Return the former mount of each of these volumes that was kept. Raises Unknown."""
    mounts = []
    for volume in volumes:
        try:
            name = (directory / volume).read_bytes()[:MAX_NAME_BYTES].decode(errors="replace")
        except FileNotFoundError:
            continue
        except OSError as error:
            raise Unknown(f"cannot read {directory / volume}: {error.strerror}") from error
        mounts.append(name.strip() or volume)
    return mounts
