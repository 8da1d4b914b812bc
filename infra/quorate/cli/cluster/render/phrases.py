"""Short phrases for lists and times that must fit on a line."""

from __future__ import annotations

from collections.abc import Sequence


def some(names: Sequence[str], limit: int = 5) -> str:
    """List the first names and count the others: "a, b and 3 more"."""
    more = f" and {len(names) - limit} more" if len(names) > limit else ""
    return ", ".join(names[:limit]) + more


def rough_duration(seconds: float) -> str:
    """Format a duration in one unit, such as "17 min"."""
    for unit, size in (("d", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"
