"""The survival goals shared by settings, plans and commands.

Settings validation rejects a stack that misses its goal.
"""

from __future__ import annotations

import enum

from quorate.layout.bounds import Spread, as_spread
from quorate.layout.errors import LayoutError
from quorate.layout.majority import tolerated_nodes

REGION = "region"
"""A planner-only goal, because a stack runs in a single region."""


class Goal(enum.StrEnum):
    """The failure that the quorum must survive, regardless of which zone or node it affects."""

    NONE = "none"
    NODE = "node"
    ZONE = "zone"
    ZONE_AND_NODE = "zone+node"
    TWO_ZONES = "2-zones"


def as_goal(value: str) -> Goal:
    """Parse a goal name, or raise a LayoutError that lists the valid names."""
    try:
        return Goal(value)
    except ValueError:
        raise LayoutError(f"goal {value!r} is unknown: use one of {', '.join(Goal)}") from None


def worst_loss(spread: Spread, goal: Goal) -> int:
    """Return the worst-case number of managers lost in a failure covered by `goal`."""
    largest = sorted(spread, reverse=True)
    match goal:
        case Goal.NONE:
            return 0
        case Goal.NODE:
            return 1
        case Goal.ZONE:
            return largest[0]
        case Goal.ZONE_AND_NODE:
            return largest[0] + 1
        case Goal.TWO_ZONES:
            return sum(largest[:2])


def meets(spread: Spread, goal: Goal | str) -> bool:
    """Return whether `spread` keeps its quorum in every failure covered by `goal`."""
    checked = as_spread(spread)
    return worst_loss(checked, as_goal(goal)) <= tolerated_nodes(sum(checked))


def catch_up_safe(before: Spread, goal: Goal | str) -> bool:
    """Return whether the goal is still met while a manager added to any zone catches up.

    A new member counts toward the quorum before it has the log, so it is treated as one additional failure.
    """
    checked = as_spread(before)
    return worst_loss(checked, as_goal(goal)) + 1 <= tolerated_nodes(sum(checked) + 1)
