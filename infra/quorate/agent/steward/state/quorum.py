"""Checks promotions and demotions against the quorum rules in `quorate.layout.membership_rules`.

The checks count working voters (`Snapshot.is_working`). If those have no quorum, the swarm ends when the
others fall silent. A change that can only help may then use every vote that is left.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from quorate.agent.steward.state.view import ClusterView
from quorate.contract.zone_types import ZoneId
from quorate.layout import Goal, Verdict, ZoneView, holds, may_promote, may_remove, quorum
from quorate.swarm.state.snapshot import Node


def verdict_on_demotion(view: ClusterView, node: Node, *, zone_rule: bool) -> Verdict:
    """Check whether the cluster keeps quorum without this member.

    With `zone_rule`, also refuse a demotion that would break a currently satisfied survival goal. Use it only
    for changes that can wait, not for dead instances or terminations that AWS has started.
    """
    working = view.snapshot.working_voters
    counted = working if node in working or _has_working_quorum(view) else _reachable(view)
    by_zone = _by_zone(view, counted, view.zone_of(node)) if zone_rule else None
    verdict = may_remove(len(view.snapshot.voters), len(counted), node in counted, by_zone)
    return _name_uncounted(verdict, view, counted)


def verdict_on_promotion(view: ClusterView, node: Node) -> Verdict:
    """Check whether the cluster keeps quorum if this node fails immediately after promotion."""
    proven = [voter for voter in view.snapshot.voters if view.proven(voter)]
    counted = proven if _has_working_quorum(view) else _reachable(view)
    by_zone = _by_zone(view, counted, view.zone_of(node))
    verdict = may_promote(len(view.snapshot.voters), len(counted), by_zone)
    return _name_uncounted(verdict, view, counted)


def verdict_on_eviction(view: ClusterView) -> Verdict:
    """Check whether the cluster can remove a voter that has no node."""
    return may_remove(len(view.snapshot.voters), len(_reachable(view)), target_reachable=False)


def goal_holds(view: ClusterView) -> bool:
    """Return whether the cluster meets its survival goal, or False if unknown."""
    voters = view.snapshot.voters
    by_zone = _by_zone(view, view.snapshot.working_voters, view.zone_of(voters[0])) if voters else None
    return by_zone is not None and holds(sum(by_zone.members), by_zone.reachable, by_zone.goal)


def _has_working_quorum(view: ClusterView) -> bool:
    """Return whether the working voters alone form a quorum."""
    return len(view.snapshot.working_voters) >= quorum(len(view.snapshot.voters))


def _reachable(view: ClusterView) -> list[Node]:
    return [node for node in view.snapshot.voters if node.reachable]


def _name_uncounted(verdict: Verdict, view: ClusterView, counted: list[Node]) -> Verdict:
    """Explain a refusal by the voters that were not counted although Swarm lists them as reachable."""
    uncounted = [node for node in _reachable(view) if node not in counted]
    if verdict.allowed or not uncounted:
        return verdict
    doubts = []
    for node in uncounted:
        name = node.instance or node.id
        if view.snapshot.is_working(node):
            doubts.append(f"{name} has not confirmed that it holds the Raft log")
        else:
            doubts.append(f"EC2 reports {name} as {view.snapshot.instance_state(node)}")
    return replace(verdict, reason=f"the quorum would be at risk, because {' and '.join(doubts)}")


def _by_zone(view: ClusterView, counted: list[Node], zone: ZoneId | None) -> ZoneView | None:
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
    reachable = Counter(view.zone_of(node) for node in counted)
    return ZoneView(
        members=tuple(members[zone_id] for zone_id in zones),
        reachable=tuple(reachable[zone_id] for zone_id in zones),
        zone=zones.index(zone),
        goal=Goal(view.plan.survive),
    )
