"""Rank the layouts for given manager counts and zones."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from quorate.layout import bounds
from quorate.layout.checks import Check, check
from quorate.layout.goals import Goal, as_goal, worst_loss
from quorate.layout.probability import NODE_OUTAGE
from quorate.layout.ranking import Work, best_layouts, rank
from quorate.layout.zones import Zone, as_zones

TOP = 10


class RankedLayouts(NamedTuple):
    """Layouts ordered by distance from the goal, then by unavailability.

    `floor` is None if the search completed. If it reached its limit or was interrupted, `floor` is a lower
    bound on the unavailability of the layouts that it skipped.
    """

    layouts: tuple[Check, ...]
    floor: float | None = None
    interrupted: bool = False

    def to_json(self) -> dict[str, object]:
        return {"layouts": [layout.to_json() for layout in self.layouts]}


def plan(
    managers: int | Sequence[int],
    zones: int | Sequence[Zone] | Sequence[str],
    goal: Goal | str = Goal.ZONE,
    node_outage: float = NODE_OUTAGE,
    *,
    top: int = TOP,
    fewest_first: bool = False,
    work: Work | None = None,
) -> RankedLayouts:
    """Return the `top` best layouts of `managers` (one count or several) over `zones`.

    `fewest_first` prefers fewer managers among layouts that meet the goal. `work` limits the search and
    reports progress. An interrupt returns the best layouts so far. Raise LayoutError for invalid input.
    """
    wanted = as_goal(goal)
    over = as_zones(zones)
    counts = [managers] if isinstance(managers, int) else list(managers)
    for count in counts:
        bounds.managers(count)
    bounds.probability(node_outage, "the outage of a node")
    ranked = best_layouts(
        counts,
        [zone.outage for zone in over],
        wanted,
        node_outage,
        top=top,
        fewest_first=fewest_first,
        work=work,
    )
    checks = tuple(check(spread, over, wanted, node_outage) for spread in ranked.spreads)
    return RankedLayouts(checks, ranked.floor, ranked.interrupted)


def plan_each(
    counts: Sequence[int],
    zones: Sequence[Zone],
    goal: Goal,
    node_outage: float,
    *,
    top: int = TOP,
    work: Work | None = None,
) -> RankedLayouts:
    """Return the best layout of each count, in the order of `plan`."""
    found: list[RankedLayouts] = []
    wanted = sorted(set(counts))
    work = work or Work()
    for place, count in enumerate(wanted):
        work.sharers = len(wanted) - place
        found.append(plan(count, zones, goal, node_outage, top=1, work=work))
        if found[-1].interrupted:
            break
    checks = sorted((checked.layouts[0] for checked in found), key=_order)
    floors = [checked.floor for checked in found if checked.floor is not None]
    return RankedLayouts(tuple(checks[:top]), min(floors, default=None), found[-1].interrupted)


def _order(checked: Check) -> tuple[object, ...]:
    missed = max(0, worst_loss(checked.layout, checked.goal) - checked.tolerates.nodes)
    return (missed, rank(checked.layout, checked.unavailability))
