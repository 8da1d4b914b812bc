"""Describes the zones that a layout is planned over: a name and a chance of being out for each.

What a check is made of are named tuples and no dataclasses: importing those takes as long as starting Python.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from quorate.layout import bounds
from quorate.layout.errors import LayoutError
from quorate.layout.probability import ZONE_OUTAGE


class Zone(NamedTuple):
    """Describes one zone; `outage`: the probability that it is out at an instant."""

    name: str
    outage: float = ZONE_OUTAGE


def as_zones(zones: int | Sequence[Zone] | Sequence[str], outage: float = ZONE_OUTAGE) -> tuple[Zone, ...]:
    """Returns zones from a count (named a, b, c, …), from names, or as they are; LayoutError for doubles."""
    if isinstance(zones, int):
        bounds.zones(zones)
        return tuple(Zone(name, outage) for name in bounds.letters(zones))
    made = tuple(zone if isinstance(zone, Zone) else Zone(zone, outage) for zone in zones)
    bounds.zones(len(made))
    bounds.names([zone.name for zone in made], len(made))
    for zone in made:
        bounds.probability(zone.outage, f"the outage of zone {zone.name!r}")
    return made


def regions(zones: Sequence[str]) -> dict[str, tuple[str, ...]]:
    """Groups zones named as eu/a by their region; raises LayoutError for one that names none."""
    found: dict[str, tuple[str, ...]] = {}
    for zone in zones:
        region, _, inside = zone.partition("/")
        if not region or not inside:
            raise LayoutError(f"zone {zone!r} names no region: write each zone as REGION/ZONE, as eu/a")
        found[region] = (*found.get(region, ()), zone)
    return found
