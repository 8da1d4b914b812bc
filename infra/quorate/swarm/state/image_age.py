"""When a node image was built. Nodes never update themselves, so their packages are as old."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any

_BUILD_TIME = re.compile(r"quorate-[a-z]+-(\d{8}T\d{6}Z)")


def build_time(image: Mapping[str, Any]) -> datetime | None:
    """Prefer the time in the name: a copy has a new creation date, and a shared image has no tags."""
    named = _BUILD_TIME.fullmatch(image.get("Name", ""))
    with suppress(ValueError):
        return datetime.fromisoformat(named[1] if named else image.get("CreationDate", ""))
    return None


def age_days(built: datetime, now: float) -> int:
    return max(0, int((now - built.timestamp()) // 86400))
