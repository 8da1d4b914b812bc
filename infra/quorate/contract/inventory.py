"""A node's inventory: the mounts whose contents are deleted with its instance.

The sampler serves it to managers as JSON at INVENTORY_PATH on SAMPLES_PORT.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from enum import StrEnum

from quorate._version import __version__
from quorate.contract.codec import convert, parse_object
from quorate.contract.drills import DRILL

RECENT_KILL_SECONDS = 900
"""How long an inventory lists an out-of-memory kill."""
INVENTORY_PATH = "/inventory"
SCHEMA = 1
FEATURES = (DRILL,)
"""Written only for the `drill` command of 0.8.0, which refuses a manager that does not list drills."""


class MountKind(StrEnum):
    VOLUME = "volume"
    ANONYMOUS = "anonymous volume"
    BIND = "bind mount"


@dataclass(frozen=True, order=True)
class LocalMount:
    """Storage on a node's own disk.

    `name` is a volume's name, a bind mount's host path, or `SERVICE:/target` for an anonymous volume.
    `services` names the services known to write to it; an empty string stands for a standalone container.
    """

    kind: MountKind
    name: str
    services: tuple[str, ...] = ()

    def __str__(self) -> str:
        return "".join(filter(str.isprintable, f"{self.kind} {self.name}"))


def merge_mounts(mounts: Iterable[LocalMount]) -> tuple[LocalMount, ...]:
    """Return each mount once, sorted, with all of its services."""
    services: dict[tuple[MountKind, str], set[str]] = {}
    for mount in mounts:
        services.setdefault((mount.kind, mount.name), set()).update(mount.services)
    return tuple(LocalMount(*key, tuple(sorted(names))) for key, names in sorted(services.items()))


def write_inventory(
    mounts: Iterable[LocalMount], disk_percent: int | None = None, oom_kills: Mapping[str, int] | None = None
) -> str:
    listed = [asdict(mount) for mount in mounts]
    agent = {"agent": __version__, "features": FEATURES}
    usage = {"disk_percent": disk_percent, "oom_kills": dict(oom_kills or {})}
    return json.dumps({"schema": SCHEMA, **agent, **usage, "mounts": listed})


def read_inventory(document: str | bytes) -> tuple[LocalMount, ...]:
    """Parse an inventory. Raises ValueError unless all of it is valid: a partial list would hide data."""
    match parse_object(document):
        case {"schema": schema, "mounts": list(mounts)} if schema == SCHEMA:
            return merge_mounts(convert(mount, LocalMount, required=["services"]) for mount in mounts)
    raise ValueError(f"invalid inventory: expected schema {SCHEMA} and a list of mounts")


def read_agent_version(document: str | bytes) -> str:
    """Return the agent version in a valid inventory, or an empty string if it has none."""
    version = json.loads(document).get("agent")
    return version[:40] if isinstance(version, str) else ""


def read_disk_percent(document: str | bytes) -> int | None:
    """Return the disk usage in a valid inventory, or None if it has none."""
    percent = json.loads(document).get("disk_percent")
    return percent if type(percent) is int and 0 <= percent <= 100 else None


def read_oom_kills(document: str | bytes) -> dict[str, int]:
    """Return the recent out-of-memory kills in a valid inventory, by service name."""
    kills = json.loads(document).get("oom_kills")
    entries = kills.items() if isinstance(kills, dict) else ()
    return {name: count for name, count in entries if type(count) is int and 0 < count < 10**9}
