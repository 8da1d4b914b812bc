"""The pure mathematics of managers over zones: what survives, what is best, what may change.

It imports the standard library and the tree of errors, and reads nothing from outside. `LayoutError` says in
one line why an input cannot be used. A name's module is imported when the name is first used, since the
planner must answer as fast as Python starts.

bounds.py             a spread (managers per zone) and the bounds of every input
errors.py             LayoutError
zones.py              the zones of a plan: names and outage probabilities
manager_slots.py      the name of each manager's slot

majority.py           the quorum of a number of managers
survival.py           what a spread survives: nodes, zones, both, and every outage counted
goals.py              the survival goals (none, node, zone, zone+node, 2-zones) and whether a spread meets one
spreads.py            the even spread, and the nearest ones that meet a goal

membership_rules.py   may a member leave now, may one more be promoted
live_tolerance.py     a living swarm: what its reachable members tolerate, and which single failure is fatal

checks.py             everything that is known of one layout
advice.py             advice on a layout: even counts, too many managers, better ones
plans.py              the best layouts of some managers over some zones
ranking.py            the search behind them
probability.py        the probability that no quorum answers
lifetime.py           the mean time until the quorum is lost
durability.py         the destruction that a committed write outlives
latency.py            the time that a commit takes
cost.py               the price of a layout a month
pareto.py             the layouts that no other beats in cost, tolerance and latency

quorum_systems.py     members that are not alike: weights, groups, joint consensus, arbiters
common_causes.py      probabilities and the best layouts where zones fail together

transitions.py        what a change exposes that is carried out at once
moves.py              the safest way from one layout to another, one member at a time
move_advice.py        what would make a move safer
move_files.py         a move as a document, and its next step checked against the swarm
"""

from __future__ import annotations

from quorate.compat import missing_attribute

TYPE_CHECKING = False
if TYPE_CHECKING:
    from quorate.layout.bounds import MAX_MANAGERS, MAX_ZONES, Spread, as_spread
    from quorate.layout.checks import Check, check
    from quorate.layout.errors import LayoutError
    from quorate.layout.goals import Goal, as_goal, catch_up_safe, meets
    from quorate.layout.majority import quorum, survives, tolerated_nodes
    from quorate.layout.manager_slots import Slot, slots
    from quorate.layout.membership_rules import Verdict, ZoneView, holds, may_promote, may_remove
    from quorate.layout.plans import RankedLayouts, plan
    from quorate.layout.probability import NODE_OUTAGE, ZONE_OUTAGE, unavailability
    from quorate.layout.spreads import alternatives, best_spread, even_spread
    from quorate.layout.survival import Outage, Tolerance, failing_sets, outages, tolerance
    from quorate.layout.zones import Zone, as_zones

_NAMES = {
    "bounds": ("MAX_MANAGERS", "MAX_ZONES", "Spread", "as_spread"),
    "checks": ("Check", "check"),
    "errors": ("LayoutError",),
    "goals": ("Goal", "as_goal", "catch_up_safe", "meets"),
    "majority": ("quorum", "survives", "tolerated_nodes"),
    "membership_rules": ("Verdict", "ZoneView", "may_promote", "may_remove", "holds"),
    "manager_slots": ("Slot", "slots"),
    "plans": ("RankedLayouts", "plan"),
    "probability": ("NODE_OUTAGE", "ZONE_OUTAGE", "unavailability"),
    "spreads": ("alternatives", "best_spread", "even_spread"),
    "survival": ("Outage", "Tolerance", "failing_sets", "outages", "tolerance"),
    "zones": ("Zone", "as_zones"),
}
_MODULES = {name: module for module, names in _NAMES.items() for name in names}

__all__ = [
    "MAX_MANAGERS",
    "MAX_ZONES",
    "NODE_OUTAGE",
    "ZONE_OUTAGE",
    "Check",
    "Goal",
    "LayoutError",
    "Outage",
    "RankedLayouts",
    "Slot",
    "Spread",
    "Tolerance",
    "Verdict",
    "Zone",
    "ZoneView",
    "alternatives",
    "as_goal",
    "as_spread",
    "as_zones",
    "best_spread",
    "catch_up_safe",
    "check",
    "even_spread",
    "failing_sets",
    "holds",
    "may_promote",
    "may_remove",
    "meets",
    "outages",
    "plan",
    "quorum",
    "slots",
    "survives",
    "tolerance",
    "tolerated_nodes",
    "unavailability",
]


def __getattr__(name: str) -> object:
    if name not in _MODULES:
        return missing_attribute(__name__, name)
    from importlib import import_module  # noqa: PLC0415

    value: object = getattr(import_module(f"{__name__}.{_MODULES[name]}"), name)
    globals()[name] = value
    return value
