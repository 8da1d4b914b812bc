"""Autoscaled pools in the plan, and the holds that pause their autoscaling."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import Any

from quorate.contract.items import HOLD_PREFIX
from quorate.contract.numbers import finite
from quorate.contract.requests import SCHEMA, read_document
from quorate.contract.zone_types import ZoneId
from quorate.errors import Unknown
from quorate.timestamps import format_timestamp

UNNEEDED_SECONDS = 600
"""The default time for which a node must be unneeded before scale-in."""


@dataclass(frozen=True)
class NodeType:
    """An instance type's vCPUs and bytes of memory according to EC2, and its hourly price."""

    name: str
    cpus: int
    memory: int
    price: float


@dataclass(frozen=True)
class AutoscaledPool:
    """The `autoscale` settings of the planned pool with the same name.

    `headroom` reserves capacity for one more copy of the largest task. `zone_headroom` reserves enough for
    all tasks to fit after a zone outage.
    """

    name: str
    minimum: int
    maximum: int
    zones: tuple[ZoneId, ...]
    types: tuple[NodeType, ...]
    headroom: bool = False
    zone_headroom: bool = False
    unneeded_seconds: int = UNNEEDED_SECONDS

    @property
    def smallest(self) -> NodeType:
        """The type to assume for capacity planning, because Auto Scaling may launch any of them.

        It combines the lowest CPU count and the lowest memory of all the types.
        """
        least = min(self.types, key=lambda one: (one.cpus, one.memory))
        return NodeType(least.name, least.cpus, min(one.memory for one in self.types), least.price)


def read_autoscaled_pool(raw: Mapping[str, Any]) -> AutoscaledPool:
    """Parse an `autoscaled` entry. Raises KeyError, TypeError or ValueError if it is invalid."""
    types = tuple(
        NodeType(str(one["name"]), int(one["cpus"]), int(one["memory"]), finite(one["price"]))
        for one in raw["types"]
    )
    if not types or not raw["zones"]:
        raise ValueError(f"pool {raw['name']} has no instance type or no zone")
    return AutoscaledPool(
        name=str(raw["name"]),
        minimum=int(raw["minimum"]),
        maximum=int(raw["maximum"]),
        zones=tuple(raw["zones"]),
        types=types,
        headroom=raw.get("headroom") is True,
        zone_headroom=raw.get("zone_headroom") is True,
        unneeded_seconds=int(raw.get("unneeded_seconds", UNNEEDED_SECONDS)),
    )


@dataclass(frozen=True)
class PoolHold:
    """Pauses a pool's autoscaling until the Unix time `until`."""

    by: str
    until: float

    @property
    def end(self) -> str:
        """`until` as a UTC timestamp."""
        return format_timestamp(self.until)

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


def hold_item(pool: str) -> str:
    """Return the ID of a pool's hold item."""
    return f"{HOLD_PREFIX}{pool}"


def read_hold(document: str) -> PoolHold:
    """Parse a hold. Raises Unknown if it is malformed."""
    raw = read_document(document, "hold")
    try:
        hold = PoolHold(str(raw["by"])[:200], finite(raw["until"]))
        if not 0 <= hold.until < 1e11:
            raise ValueError(f"invalid timestamp {hold.until} in `until`")
    except (KeyError, TypeError, ValueError) as error:
        raise Unknown(f"hold: the table's item cannot be read ({error}). Delete it") from error
    return hold
