"""Docker Engine versions, as nodes report them and as images are tagged."""

from __future__ import annotations

import re
from collections.abc import Collection

TAG_ENGINE = "quorate:engine"
"""The AMI tag that holds the version of the engine's package."""


def engine_release(version: str) -> tuple[int, ...]:
    """Parse an engine or package version such as `5:28.5.2-1`. Return an empty tuple if it is invalid."""
    found = re.match(r"(?:\d+:)?(\d{1,4})\.(\d{1,4})\.(\d{1,4})", version)
    return tuple(map(int, found.groups())) if found else ()


def is_older(version: str, other: str, *, major: bool = False) -> bool:
    """Return whether `version` is known to be older than `other`. `major` compares only major versions."""
    parts = 1 if major else 3
    return () < engine_release(version)[:parts] < engine_release(other)[:parts]


def is_downgrade(version: str, managers: Collection[str]) -> bool:
    """Return whether `version` is known to be a major version behind every manager's engine.

    While any manager has the older engine, an unfinished upgrade can still be rolled back.
    """
    return bool(managers) and all(is_older(version, engine, major=True) for engine in managers)
