"""The answers of AWS about an account in one region, as plain values."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.contract.zone_types import ZoneId


@dataclass(frozen=True, slots=True)
class ImageFacts:
    """An image as the settings name it. `id` is empty if its parameter is not there, `state` if it is not."""

    id: str = ""
    state: str = ""
    architecture: str = ""
    root_device: str = ""


@dataclass(frozen=True, slots=True)
class AccountFacts:
    """None, or a key that a map does not have, means that AWS has not said."""

    offerings: frozenset[tuple[ZoneId, str]] | None = None
    """Each instance type of the settings with each zone of the region that offers it."""
    images: Mapping[str, ImageFacts] = field(default_factory=dict)
    """By the name that the launch templates give them."""
    has_scaling_role: bool | None = None
    quotas: Mapping[str, int | None] = field(default_factory=dict)
    """By their code; None for one that Service Quotas does not know."""
    constrained: frozenset[ZoneId] = frozenset()
    """The zones that EC2 is known to call constrained; asked only with `ingress`."""
    memory_mib: Mapping[str, int] = field(default_factory=dict)
    """The memory of each manager instance type."""
