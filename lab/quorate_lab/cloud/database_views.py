"""The values that the simulated RDS API and the lab's PostgreSQL servers share."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from ipaddress import IPv4Network
from pathlib import Path


@dataclass(frozen=True)
class Origin:
    """The instance whose backups are restored, up to `time` or else to their end."""

    resource_id: str
    time: datetime | None


@dataclass(frozen=True)
class Interface:
    """An instance's address in one zone, in the form that the packet filters expect."""

    id: str
    zone_id: str
    zone_name: str
    subnet_id: str
    subnet: IPv4Network
    private_ip: str
    security_groups: tuple[str, ...]


@dataclass(frozen=True, kw_only=True)
class InstanceView:
    resource_id: str
    host: str
    status: str
    forces_failover: bool
    multi_az: bool
    master_user: str
    password: str = field(repr=False)
    parameters: Mapping[str, str]
    interfaces: tuple[Interface, ...]
    origin: Origin | None
    immediate: Mapping[str, str] = field(default_factory=dict)
    """The parameters that apply without a reboot."""


def postgres_programs() -> Path | None:
    """Return the directory of the newest installed server, which runs instances of every version."""
    found = (program.parent for program in Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    return max(found, key=lambda folder: float(folder.parent.name), default=None)


def log_folder(servers: Path, resource_id: str) -> Path:
    return servers / resource_id / "log"
