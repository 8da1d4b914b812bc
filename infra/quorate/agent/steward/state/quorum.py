"""Checks promotions and demotions against the quorum rules in `quorate.layout.membership_rules`."""

from __future__ import annotations

from collections import Counter

from quorate.agent.steward.state.view import ClusterView
from quorate.contract.zone_types import ZoneId
from quorate.layout import Goal, Verdict, ZoneView, holds, may_promote, may_remove
from quorate.swarm.state.snapshot import Node


def verdict_on_demotion(view: ClusterView, node: Node, *, zone_rule: bool) -> Verdict:
    """Check whether the cluster keeps quorum without this member.

    With `zone_rule`, also refuse a demotion that would break a currently satisfied survival goal. Use it only
    for changes that can wait, not for dead instances or terminations that AWS has started.
    """
    members, reachable = _counts(view)
    by_zone = _by_zone(view, view.zone_of(node)) if zone_rule else None
    return may_remove(members, reachable, node.reachable, by_zone)


def verdict_on_promotion(view: ClusterView, node: Node) -> Verdict:
    """Check whether the cluster keeps quorum if this node fails immediately after promotion."""
    members, reachable = _counts(view)
    return may_promote(members, reachable, _by_zone(view, view.zone_of(node)))


def verdict_on_eviction(view: ClusterView) -> Verdict:
    """Check whether the cluster can remove a voter that has no node."""
    members, reachable = _counts(view)
    return may_remove(members, reachable, target_reachable=False)


def goal_holds(view: ClusterView) -> bool:
    """Return whether the cluster meets its survival goal, or False if unknown."""
    voters = view.snapshot.voters
    by_zone = _by_zone(view, view.zone_of(voters[0])) if voters else None
    return by_zone is not None and holds(sum(by_zone.members), by_zone.reachable, by_zone.goal)


def _counts(view: ClusterView) -> tuple[int, int]:
    """Return the total and reachable member counts."""
    voters = view.snapshot.voters
    return len(voters), sum(node.reachable for node in voters)


def _by_zone(view: ClusterView, zone: ZoneId | None) -> ZoneView | None:
    """Return the member counts per zone, or None if any member's zone is unknown."""
    voters = view.snapshot.voters
    zones = list(view.plan.zones)
    # A voter without a node never votes, so any zone will do for it.
    orphans = view.snapshot.orphaned_voters
    member_zones = [zone if node.id in orphans else view.zone_of(node) for node in voters]
    zones += sorted({zone_id for zone_id in member_zones if zone_id is not None and zone_id not in zones})
    if zone is None or zone not in zones or None in member_zones:
        return None
    members = Counter(member_zones)
    reachable = Counter(view.zone_of(node) for node in voters if node.reachable)
    return ZoneView(
        members=tuple(members[zone_id] for zone_id in zones),
        reachable=tuple(reachable[zone_id] for zone_id in zones),
        zone=zones.index(zone),
        goal=Goal(view.plan.survive),
    )
