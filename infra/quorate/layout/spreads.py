"""Enumerate spreads of managers over identical zones and select the best."""

from __future__ import annotations

from quorate.layout import bounds
from quorate.layout.bounds import Spread, text
from quorate.layout.errors import LayoutError
from quorate.layout.goals import REGION, Goal, as_goal, meets
from quorate.plurals import counted

ALTERNATIVES = 5


def even_spread(managers: int, zones: int) -> Spread:
    """Distribute `managers` as evenly as possible, larger counts first: 5 over 3 is 2,2,1.

    This maximizes zone and zone-plus-node tolerance, because it minimizes the number of managers in the k
    largest zones for every k.
    """
    each, over = divmod(bounds.managers(managers), bounds.zones(zones))
    return tuple(each + (zone < over) for zone in range(zones))


def best_spread(managers: int, zones: int, goal: Goal | str) -> Spread:
    """Return the best spread over `zones` identical zones. Raise LayoutError if none meets `goal`."""
    wanted = as_goal(goal)
    spread = even_spread(managers, zones)
    if not meets(spread, wanted):
        near = " or ".join(_described(option) for option in alternatives(managers, zones, wanted)[:3])
        raise LayoutError(
            f"{counted(managers, 'manager')} over {counted(zones, 'zone')}: "
            "no spread keeps its quorum through "
            f"the loss of {LOSSES[wanted]}. Use {near}"
        )
    return spread


def alternatives(managers: int, zones: int, goal: Goal | str) -> tuple[Spread, ...]:
    """Return the closest spreads with an odd manager count that meet `goal`.

    Distance is the number of zones and managers added or removed. Ties go to fewer zones, then to fewer
    managers.
    """
    bounds.managers(managers)
    bounds.zones(zones)
    wanted = as_goal(goal)
    found: list[Spread] = []
    for changes in range(bounds.MAX_MANAGERS + bounds.MAX_ZONES):
        for over in range(max(1, zones - changes), min(bounds.MAX_ZONES, zones + changes) + 1):
            by = changes - abs(over - zones)
            for count in sorted({managers - by, managers + by}):
                odd = count % 2 and 1 <= count <= bounds.MAX_MANAGERS
                if odd and (over <= count or over == zones) and meets(even_spread(count, over), wanted):
                    found.append(even_spread(count, over))
        if len(found) >= ALTERNATIVES:
            break
    return tuple(found[:ALTERNATIVES])


LOSSES: dict[str, str] = {
    Goal.NONE: "nothing",
    Goal.NODE: "any one node",
    Goal.ZONE: "any one zone",
    Goal.ZONE_AND_NODE: "any one zone and one more node",
    Goal.TWO_ZONES: "any two zones",
    REGION: "any one region",
}


def _described(spread: Spread) -> str:
    return f"{sum(spread)} over {len(spread)} ({text(spread)})"
