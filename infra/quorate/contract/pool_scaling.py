"""Pools whose size is the leader's: what the plan says of them, and an operator's hold on one."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from typing import Any

from quorate.contract.items import HOLD_PREFIX
from quorate.contract.numbers import finite
from quorate.contract.requests import SCHEMA, read_document
from quorate.contract.zone_types import ZoneId
from quorate.errors import Unknown

UNNEEDED_SECONDS = 600
"""For which a node has to be unneeded before it is given back, where its pool says nothing else."""


@dataclass(frozen=True)
class NodeType:
    """An instance type: its vCPUs and its bytes of memory as EC2 states them, and its price for an hour."""

    name: str
    cpus: int
    memory: int
    price: float


@dataclass(frozen=True)
class AutoscaledPool:
    """A pool with `autoscale`. Its group and its labels are those of the plan's pool of the same name.

    `headroom`: the largest task has to fit once more. `zone_headroom`: all has to fit with one zone lost.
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
        """The type with which the pool counts, as Auto Scaling may launch any of them.

        Where one type has the fewest CPUs and another the least memory, it has both.
        """
        least = min(self.types, key=lambda one: (one.cpus, one.memory))
        return NodeType(least.name, least.cpus, min(one.memory for one in self.types), least.price)


def read_autoscaled_pool(raw: Mapping[str, Any]) -> AutoscaledPool:
    """Reads one entry of the plan's `autoscaled`; KeyError, TypeError or ValueError if it is none."""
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
    """Keeps the leader from changing a pool's size. `until` is in seconds since 1970."""

    by: str
    until: float

    @property
    def end(self) -> str:
        """`until` in UTC, for people."""
        return datetime.fromtimestamp(self.until, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


def hold_item(pool: str) -> str:
    """Returns the id of the item that holds a pool."""
    return f"{HOLD_PREFIX}{pool}"


def read_hold(document: str) -> PoolHold:
    """Returns the hold in an item's document; Unknown if somebody has edited it into something else."""
    raw = read_document(document, "hold")
    try:
        hold = PoolHold(str(raw["by"])[:200], finite(raw["until"]))
        if not 0 <= hold.until < 1e11:
            raise ValueError(f"invalid timestamp {hold.until} in `until`")
    except (KeyError, TypeError, ValueError) as error:
        raise Unknown(f"hold: the table's item cannot be read ({error}). Delete it") from error
    return hold
