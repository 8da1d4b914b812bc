"""Sizes and checks the kernel's connection tracking table. When it is full, new connections are dropped."""

from __future__ import annotations

from pathlib import Path

from quorate.contract.sysctls import CONNTRACK_MAX

_NETFILTER = Path("/proc/sys/net/netfilter")
_WARNING_PERCENT = 80
_MEMORY_PER_ENTRY = 8192  # an entry takes about 300 bytes, so a full table takes 4% of the memory
_MIN_ENTRIES = 65_536
_MAX_ENTRIES = 2_097_152


def conntrack_entries(memory_bytes: int) -> int:
    """Return the default size of the table on a node with this much memory."""
    return max(_MIN_ENTRIES, min(_MAX_ENTRIES, memory_bytes // _MEMORY_PER_ENTRY))


def conntrack_warning(directory: Path = _NETFILTER) -> str:
    """Return a warning if the table is nearly full, or an empty string if it is not or cannot be read."""
    try:
        used, size = (int((directory / f"nf_conntrack_{name}").read_text()) for name in ("count", "max"))
    except (OSError, ValueError):
        return ""
    if not size or 100 * used < _WARNING_PERCENT * size:  # a size of 0 means no limit
        return ""
    return (
        f"its conntrack table is {100 * used // size}% full ({used} of {size}) and may drop new connections. "
        f"Add nodes, or raise {CONNTRACK_MAX} in `sysctls`"
    )
