"""Evaluate a layout: fault tolerance, probability of quorum loss and recommendations."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import islice
from typing import NamedTuple

from quorate.layout.advice import advise
from quorate.layout.bounds import Spread, as_spread
from quorate.layout.errors import LayoutError
from quorate.layout.goals import Goal, as_goal, meets
from quorate.layout.majority import quorum
from quorate.layout.probability import NODE_OUTAGE, unavailability
from quorate.layout.survival import Outage, Tolerance, failing_sets, outages, tolerance
from quorate.layout.zones import Zone, as_zones
from quorate.plurals import counted

FAILING_SHOWN = 200


class Check(NamedTuple):
    """The evaluation of one layout.

    `failing` lists up to FAILING_SHOWN minimal sets of zones whose loss breaks the quorum. `unavailability`
    is the probability of having no quorum at any given moment.
    """

    layout: Spread
    zones: tuple[Zone, ...]
    quorum: int
    tolerates: Tolerance
    outages: tuple[Outage, ...]
    failing: tuple[tuple[str, ...], ...]
    unavailability: float
    goal: Goal
    meets_goal: bool
    advice: tuple[str, ...]

    @property
    def managers(self) -> int:
        return sum(self.layout)

    def to_json(self) -> dict[str, object]:
        return {
            "layout": list(self.layout),
            "zones": [zone.name for zone in self.zones],
            "zone_outages": [float(zone.outage) for zone in self.zones],
            "managers": self.managers,
            "quorum": self.quorum,
            "tolerates": self.tolerates.to_json(),
            "outages": [outage.to_json() for outage in self.outages],
            "failing_zones": [list(names) for names in self.failing],
            "unavailability": float(self.unavailability),
            "goal": str(self.goal),
            "meets_goal": self.meets_goal,
            "advice": list(self.advice),
        }


def check(
    spread: Iterable[int],
    zones: Sequence[Zone] | Sequence[str] | None = None,
    goal: Goal | str = Goal.ZONE,
    node_outage: float = NODE_OUTAGE,
) -> Check:
    """Check `spread` against `goal`. Zones default to a, b, c, … Raise LayoutError for invalid input."""
    checked = as_spread(spread)
    over = as_zones(len(checked) if zones is None else zones)
    if len(over) != len(checked):
        raise LayoutError(
            f"{counted(len(over), 'zone')} ({', '.join(zone.name for zone in over)}) "
            f"for a layout over {len(checked)}: "
            f"give as many zones as the layout has numbers"
        )
    wanted = as_goal(goal)
    failing = tuple(
        tuple(over[zone].name for zone in chosen) for chosen in islice(failing_sets(checked), FAILING_SHOWN)
    )
    return Check(
        layout=checked,
        zones=over,
        quorum=quorum(sum(checked)),
        tolerates=tolerance(checked),
        outages=outages(checked),
        failing=failing,
        unavailability=unavailability(checked, [zone.outage for zone in over], node_outage),
        goal=wanted,
        meets_goal=meets(checked, wanted),
        advice=advise(checked, wanted),
    )
