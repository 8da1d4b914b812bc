"""Data classes for the states of lab hosts and simulated outages, as the lab's daemon reports them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

MANAGER = "manager"
WORKER = "worker"

CUT_OFF = "cut off"
"""The state of a running host whose zone is partitioned from the others."""


@dataclass(frozen=True)
class HostState:
    """A snapshot of one host: the namespaces and Docker Engine that simulate an EC2 instance.

    Attributes:
        name: The hostname, such as `ip-10-20-0-4`.
        role: `manager` or `worker`, from the instance's user data, or `unknown`.
        zone: The zone ID.
        address: The private IP address.
        docker_host: The engine's address for `docker -H`, or None while the host has no power.
        instance_id: The EC2 instance ID.
    """

    name: str
    role: str
    zone: str
    address: str
    docker_host: str | None
    instance_id: str
    state: str
    """`starting`, `running`, `failed`, `off` or `cut off`."""
    reason: str = ""
    """Why the host failed to boot or join, or an empty string."""
    pid: int | None = None
    """The PID through which programs enter the host's namespaces, or None while it has no power."""
    engine: bool = False
    """Whether the host's Docker Engine has responded since it was last started."""

    def to_json(self) -> dict[str, Any]:
        """Return the host as `quorate lab hosts --json` prints it."""
        document = asdict(self)
        del document["reason"], document["pid"], document["engine"]
        return document


@dataclass(frozen=True)
class Outages:
    """The active outages: IDs of zones without power, partitioned zones and powered-off instances."""

    unpowered: frozenset[str] = frozenset()
    cut_off: frozenset[str] = frozenset()
    switched_off: frozenset[str] = frozenset()
    lossy: Mapping[str, int] = field(default_factory=dict, hash=False)
    """The percentage of packets that each lossy zone loses."""
