"""Recognize an update that restores a database, or that prepares its removal."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from quorate.settings.schema.cluster import Settings


def restores_or_unprotects_database(settings: Settings, existing: Mapping[str, Any]) -> bool:
    """`existing` is the stack's previous output `databases`."""
    for name, keys in settings.databases.items():
        if name not in existing and keys.restore:
            return True
        if name in existing and existing[name]["protected"] and not (settings.protect and keys.protect):
            return True
    return False
