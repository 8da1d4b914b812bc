"""Host and outage states, as reported by the daemon."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any

MANAGER, WORKER = "manager", "worker"

CUT_OFF = "cut off"
"""The state of a host that runs and that nobody outside of its zone reaches."""


@dataclass(frozen=True)
class HostState:
    """One host at one moment; `docker_host` is None while it has no power."""

    name: str
    role: str
    zone: str
    address: str
    docker_host: str | None
    instance_id: str
    state: str
    """`starting`, `running`, `failed`, `off` or `cut off`."""
    reason: str = ""
    """Why its boot failed, if it has."""
    pid: int | None = None
    """Its outermost process, through which programs enter its namespaces."""
    engine: bool = False
    """Whether its engine has answered since it was last started."""

    def to_json(self) -> dict[str, Any]:
        """Returns what `lab hosts --json` shows."""
        document = asdict(self)
        del document["reason"], document["pid"], document["engine"]
        return document


@dataclass(frozen=True)
class Outages:
    """The outages in force: ids of zones without power, of zones cut off, of instances switched off."""

    unpowered: frozenset[str] = frozenset()
    cut_off: frozenset[str] = frozenset()
    switched_off: frozenset[str] = frozenset()
