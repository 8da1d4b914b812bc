"""Measures the node's memory."""

from __future__ import annotations

from pathlib import Path

from quorate.errors import Unknown

_MEMINFO = Path("/proc/meminfo")


def memory_percent(meminfo: Path = _MEMINFO) -> int:
    """Return the percentage of memory in use, without reclaimable caches. Raises Unknown if unreadable."""
    try:
        sizes = dict(line.split()[:2] for line in meminfo.read_text().splitlines())
        return round(100 - 100 * int(sizes["MemAvailable:"]) / int(sizes["MemTotal:"]))
    except (OSError, ValueError, KeyError, ZeroDivisionError) as error:
        raise Unknown(f"cannot read {meminfo} ({type(error).__name__})") from error
