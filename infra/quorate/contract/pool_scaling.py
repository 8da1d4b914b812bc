"""Autoscaled pools in the plan, and the holds that pause their autoscaling."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Annotated, Any, Self

from msgspec import Meta

from quorate.contract.codec import Record
from quorate.contract.items import HOLD_PREFIX
from quorate.contract.zone_types import ZoneId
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
    zones: Annotated[tuple[ZoneId, ...], Meta(min_length=1)]
    types: Annotated[tuple[NodeType, ...], Meta(min_length=1)]
    headroom: bool = False
    zone_headroom: bool = False
    unneeded_seconds: int = UNNEEDED_SECONDS

    @property
    def smallest(self) -> NodeType:
        """The type to assume for capacity planning, because Auto Scaling may launch any of them.

        It combines the lowest CPU count and the lowest memory of all the types.
        """
        smallest = min(self.types, key=lambda node_type: (node_type.cpus, node_type.memory))
        return NodeType(
            smallest.name, smallest.cpus, min(node_type.memory for node_type in self.types), smallest.price
        )


@dataclass(frozen=True)
class PoolHold(Record):
    """Pauses a pool's autoscaling until the Unix time `until`."""

    by: str
    until: Annotated[float, Meta(ge=0, lt=1e11)]

    _name = "hold"

    @property
    def end(self) -> str:
        """`until` as a UTC timestamp."""
        return format_timestamp(self.until)

    @classmethod
    def from_dict(cls, raw: Mapping[str, Any]) -> Self:
        hold = super().from_dict(raw)
        return replace(hold, by=hold.by[:200])


def hold_item(pool: str) -> str:
    """Return the ID of a pool's hold item."""
    return f"{HOLD_PREFIX}{pool}"
