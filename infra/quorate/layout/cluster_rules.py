"""The limits of a Quorate cluster, which the Pulumi program enforces and the planner reports."""

from __future__ import annotations

from enum import StrEnum

from quorate.layout.bounds import Spread, text
from quorate.layout.goals import Goal

MAX_MANAGERS = 7
MAX_ZONES = 7
SINGLE_GATEWAY_RISK = "an outage in the NAT gateway's zone would cut every manager off from AWS"


class Egress(StrEnum):
    """How nodes reach AWS and the internet."""

    PER_ZONE = "per-zone"
    SINGLE = "single"
    ENDPOINTS = "endpoints"
    PUBLIC = "public"


def egress_meets(egress: str, goal: Goal) -> bool:
    """Return whether the remaining nodes still reach AWS after the goal's failure."""
    return egress != Egress.SINGLE or goal in {Goal.NONE, Goal.NODE}


def program_refusals(spread: Spread, goal: Goal, egress: str) -> list[str]:
    """Return why the Pulumi program would refuse a layout, even if that keeps its quorum."""
    reasons = []
    if not egress_meets(egress, goal):
        others = ", ".join(mode for mode in Egress if egress_meets(mode, goal))
        reasons.append(f"egress {egress} with survive {goal}: {SINGLE_GATEWAY_RISK}. Use one of {others}")
    if sum(spread) > MAX_MANAGERS:
        reasons.append(f"{text(spread)}: a cluster has at most {MAX_MANAGERS} managers")
    if len(spread) > MAX_ZONES:
        reasons.append(f"{len(spread)} zones: a cluster has at most {MAX_ZONES}")
    return [f"`pulumi up` would refuse {reason}" for reason in reasons]
