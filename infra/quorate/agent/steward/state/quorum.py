"""The members of raft as layout counts them, and its verdict before each change among them.

The rules that the verdict follows are in `quorate.layout.membership_rules`.
"""

from __future__ import annotations

from collections import Counter

from quorate.agent.steward.state.view import ClusterView
from quorate.contract.zone_types import ZoneId
from quorate.layout import Goal, Verdict, ZoneView, holds, may_promote, may_remove
from quorate.swarm.state.snapshot import Node


def verdict_on_demotion(view: ClusterView, node: Node, *, zone_rule: bool) -> Verdict:
    """Say whether the quorum stands without this member.

    `zone_rule`: refuse it also if the declared goal holds now and would not hold afterwards. That is for what
    can wait; the death of an instance, and AWS's own decision to end one, cannot.
    """
    members, reachable = _counts(view)
    by_zone = _by_zone(view, view.zone_of(node)) if zone_rule else None
    return may_remove(members, reachable, node.reachable, by_zone)


def verdict_on_promotion(view: ClusterView, node: Node) -> Verdict:
    """Say whether the quorum stands with this node as a member, even if it fails at once."""
    members, reachable = _counts(view)
    return may_promote(members, reachable, _by_zone(view, view.zone_of(node)))


def goal_holds(view: ClusterView) -> bool:
    """Say whether the quorum survives the loss that the declared goal names; False if that is not known."""
    raft = _raft(view)
    found = _by_zone(view, view.zone_of(raft[0])) if raft else None
    return found is not None and holds(len(raft), found.reachable, found.goal)


def _raft(view: ClusterView) -> list[Node]:
    """Return the members that raft counts now: a promoted node that has not arrived is not yet one."""
    return [node for node in view.members if node.reachability is not None]


def _counts(view: ClusterView) -> tuple[int, int]:
    """Return how many members there are, and how many of them answer."""
    raft = _raft(view)
    return len(raft), sum(node.reachable for node in raft)


def _by_zone(view: ClusterView, zone: ZoneId | None) -> ZoneView | None:
    """Return the members by zone, for layout's zone rule; None while the zone of a member is not known."""
    raft = _raft(view)
    zones = list(view.plan.zones)
    held = [view.zone_of(node) for node in raft]
    zones += sorted({one for one in held if one is not None and one not in zones})
    if zone is None or zone not in zones or None in held:
        return None
    members, reachable = Counter(held), Counter(view.zone_of(node) for node in raft if node.reachable)
    return ZoneView(
        members=tuple(members[one] for one in zones),
        reachable=tuple(reachable[one] for one in zones),
        zone=zones.index(zone),
        goal=Goal(view.plan.survive),
    )
