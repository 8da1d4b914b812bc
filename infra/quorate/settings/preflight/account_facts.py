"""Facts about an AWS account in one region."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.contract.zone_types import ZoneId


@dataclass(frozen=True, slots=True)
class ImageFacts:
    """A configured image. `id` is empty if its parameter is missing, and `state` if the AMI is missing."""

    id: str = ""
    state: str = ""
    architecture: str = ""
    root_device: str = ""
    engine: str = ""
    """The engine version from its tag. Tags are not visible on an image from another account."""
    root_gib: int = 0
    """The size of its root volume, or 0 if it is unknown."""


@dataclass(frozen=True, slots=True)
class AccountFacts:
    """Account facts. None or a missing map key means that the fact could not be read."""

    offerings: frozenset[tuple[ZoneId, str]] | None = None
    """The available (zone, instance type) pairs for the configured types."""
    images: Mapping[str, ImageFacts] = field(default_factory=dict)
    """By the image reference used in the launch templates."""
    has_scaling_role: bool | None = None
    quotas: Mapping[str, int | None] = field(default_factory=dict)
    """By quota code. The value is None if Service Quotas does not list the quota."""
    constrained: frozenset[ZoneId] = frozenset()
    """Zones that EC2 reports as constrained. Only read with `ingress`."""
    memory_mib: Mapping[str, int] = field(default_factory=dict)
    """The memory of each manager instance type."""
    manager_engines: tuple[str, ...] = ()
    """The engine version of each existing manager, or an empty string. Only read if `image` has one."""
    has_log_group: bool | None = None
    """Whether the group of `logDriver: awslogs` exists. Only read if Docker will not create it."""
