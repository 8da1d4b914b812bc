"""The kernel parameters that a pool can set, and their valid values.

The list has no parameter that the image's hardening, Docker's networking or the agent depends on.
"""

from __future__ import annotations

from collections.abc import Mapping

CONNTRACK_MAX = "net.netfilter.nf_conntrack_max"
_INT_MAX = 2**31 - 1

ALLOWED_SYSCTLS: Mapping[str, tuple[int, int]] = {
    "fs.aio-max-nr": (65_536, _INT_MAX),
    "fs.inotify.max_queued_events": (16_384, _INT_MAX),
    "fs.inotify.max_user_instances": (128, _INT_MAX),
    "fs.inotify.max_user_watches": (8192, _INT_MAX),
    "net.core.netdev_max_backlog": (1000, 1_000_000),
    "net.core.rmem_max": (212_992, 2**30),
    "net.core.somaxconn": (128, 65_535),
    "net.core.wmem_max": (212_992, 2**30),
    CONNTRACK_MAX: (65_536, 16_777_216),
    "vm.dirty_background_ratio": (1, 100),
    "vm.dirty_ratio": (1, 100),
    "vm.max_map_count": (65_530, _INT_MAX),
    # Strict accounting (2) would keep the engine from starting tasks on a node without swap.
    "vm.overcommit_memory": (0, 1),
    "vm.swappiness": (0, 200),
}
"""The lowest and highest value by name. A new name needs a new reader version: older images reject it."""


def format_sysctls(sysctls: Mapping[str, int]) -> str:
    """Serialize parameters for user data, as space-separated `name=value` pairs."""
    return " ".join(f"{name}={value}" for name, value in sorted(sysctls.items()))


def parse_sysctls(text: str) -> dict[str, int]:
    """Parse the result of `format_sysctls`. Raises ValueError for a name or value that is not allowed."""
    sysctls = {}
    for pair in text.split():
        name, _, value = pair.partition("=")
        if name not in ALLOWED_SYSCTLS:
            raise ValueError(f"{name!r:.60} is not an allowed parameter")
        lowest, highest = ALLOWED_SYSCTLS[name]
        if not (value.isascii() and value.isdigit() and lowest <= int(value) <= highest):
            raise ValueError(f"{name} must be an integer from {lowest} to {highest}")
        sysctls[name] = int(value)
    return sysctls
