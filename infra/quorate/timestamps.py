"""The UTC timestamp format of logs, reports and table items, such as `2026-01-05T09:30:00Z`."""

from __future__ import annotations

from datetime import UTC, datetime

TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"


def format_timestamp(at: float | datetime | None = None, *, milliseconds: bool = False) -> str:
    """Format a Unix time or a datetime, by default the current time. A naive datetime is treated as UTC."""
    if at is None:
        at = datetime.now(UTC)
    elif not isinstance(at, datetime):
        at = datetime.fromtimestamp(at, UTC)
    elif at.tzinfo is not None:
        at = at.astimezone(UTC)
    return at.replace(tzinfo=None).isoformat(timespec="milliseconds" if milliseconds else "seconds") + "Z"


def parse_timestamp(text: str) -> datetime:
    """Parse a timestamp with whole seconds. Raises ValueError for any other format."""
    return datetime.strptime(text, TIME_FORMAT).replace(tzinfo=UTC)
