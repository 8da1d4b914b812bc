"""Evaluate quorum systems with weights, groups, joint consensus or arbiters.

Every rule is expressed as tallies. A tally passes if more than half of its weight is reachable. A quorum
requires enough tallies to pass: the only one, a majority of ZooKeeper's groups, or both configurations of a
joint consensus. See docs/reference/planner.md for each system's rule and its source.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterator, Sequence
from itertools import accumulate, combinations
from typing import NamedTuple

from quorate.layout import bounds
from quorate.layout.bounds import Spread
from quorate.layout.errors import LayoutError
from quorate.layout.goals import REGION, Goal
from quorate.layout.membership_rules import Verdict
from quorate.layout.spreads import LOSSES
from quorate.layout.survival import Tolerance
from quorate.layout.zones import regions
from quorate.plurals import counted

MAX_WEIGHT = 10**9
MAX_GROUPS = 16


class QuorumRule(enum.StrEnum):
    """The method of counting votes."""

    MAJORITY = "majority"
    WEIGHTED = "weighted"
    JOINT = "joint"


class Peer(NamedTuple):
    """A server in any quorum system. Learners, observers and non-voters have weight 0.

    `groups` is its ZooKeeper group, or its configurations in a joint consensus. `reachable` is None if
    unknown. An `arbiter` votes but stores no data.
    """

    name: str
    zone: str = ""
    weight: int = 1
    groups: tuple[str, ...] = ()
    reachable: bool | None = None
    arbiter: bool = False
    id: str = ""


class Tally(NamedTuple):
    """The weight of each peer (0 if it is down) and the total weight that can still be lost."""

    weights: tuple[int, ...]
    spare: int


class QuorumSystem:
    """A set of peers and a quorum rule. A peer counts as up unless `reachable` is False.

    `zones` sets the zone order and can include empty zones. Raises LayoutError if the peers are invalid for
    the rule.
    """

    def __init__(self, peers: Sequence[Peer], rule: QuorumRule, zones: Sequence[str] = ()) -> None:
        _check_peers(peers, rule)
        self.peers = tuple(peers)
        self.rule = rule
        named = zones or sorted({peer.zone for peer in peers})
        self.zones = bounds.names(named, bounds.zones(len(named)))
        # ZooKeeper does not count a group without weight
        groups = sorted({group for peer in peers if peer.weight for group in peer.groups})
        weights = [[peer.weight * (group in peer.groups) for peer in peers] for group in groups]
        weights = weights or [[peer.weight for peer in peers]]
        self.votes = tuple(self._tally(row, sum(row) // 2 + 1) for row in weights)
        self.needed = len(weights) if rule is QuorumRule.JOINT else len(weights) // 2 + 1
        """The number of tallies in `votes` that must pass."""
        self.data = self._tally([int(not peer.arbiter) for peer in peers], 1)
        """This tally must also pass, because arbiters cannot serve data."""

    def _tally(self, weights: Sequence[int], needed: int) -> Tally:
        up = tuple(w * (peer.reachable is not False) for w, peer in zip(weights, self.peers, strict=True))
        return Tally(up, sum(up) - needed)

    @property
    def layout(self) -> Spread:
        """The peers with a vote, per zone."""
        return tuple(sum(p.zone == zone and p.weight > 0 for p in self.peers) for zone in self.zones)

    def slack(self, zones: Collection[str] = (), name: str = "") -> int:
        """Count the further failures tolerated after losing `zones` and peer `name`; -1 if no quorum."""
        lost = {at for at, peer in enumerate(self.peers) if peer.zone in zones or peer.name == name}
        fewest = sorted(_fewest_to_fail(tally, lost) for tally in self.votes)
        # Groups are disjoint, so their counts add up. Joint configurations overlap, but only one must fail.
        return min(sum(fewest[: len(fewest) - self.needed + 1]), _fewest_to_fail(self.data, lost)) - 1

    def counterexample(self, goal: str) -> str | None:
        """Describe a failure covered by `goal` that breaks the quorum, or return None if there is none."""
        losses = list(self._zones_lost(goal))
        if self.slack() < 0:
            return "there is no quorum now"
        for zones in losses:
            slack = self.slack(zones)
            if slack < 0:
                return f"losing {'+'.join(zones)} breaks the quorum"
            if slack == 0 and goal in (Goal.NODE, Goal.ZONE_AND_NODE):
                return f"losing {' and '.join([*zones, self.fatal_peers(zones)[0]])} breaks the quorum"
        return None

    def _zones_lost(self, goal: str) -> Iterator[tuple[str, ...]]:
        if goal == REGION:
            return iter(regions(self.zones).values())
        count = {Goal.NONE: 0, Goal.NODE: 0, Goal.TWO_ZONES: 2}.get(Goal(goal), 1)
        return combinations(self.zones, min(count, len(self.zones)))

    def fatal_peers(self, zones: Collection[str] = ()) -> list[str]:
        """List the peers that become single points of failure when `zones` are down."""
        return [p.name for p in self.peers if self.slack(zones, p.name) < 0] if self.slack(zones) == 0 else []

    def failing_sets(self) -> list[tuple[str, ...]]:
        """List the minimal sets of zones whose loss breaks the quorum, smallest first."""
        passed = map(sum, zip(*map(self._passes, self.votes), strict=True))
        has_data_quorum = [
            data and n >= self.needed for n, data in zip(passed, self._passes(self.data), strict=True)
        ]
        bits = {zone: 1 << at for at, zone in enumerate(self.zones)}
        found = [
            tuple(zone for zone, bit in bits.items() if lost & bit)
            for lost, stood in enumerate(has_data_quorum)
            if not stood and all(has_data_quorum[lost ^ bit] for bit in bits.values() if lost & bit)
        ]
        return sorted(found, key=lambda zones: (len(zones), zones))

    def _passes(self, tally: Tally) -> list[bool]:
        """Return whether the tally passes for each set of lost zones, indexed by bitmask."""
        spare = [tally.spare]
        for zone in self.zones:
            held = sum(w for w, peer in zip(tally.weights, self.peers, strict=True) if peer.zone == zone)
            spare += [left - held for left in spare]
        return [left >= 0 for left in spare]

    def tolerance(self) -> Tolerance | None:
        """Return the worst-case fault tolerance, or None without a quorum."""
        if self.slack() < 0:
            return None
        beside = min(self.slack([zone]) for zone in self.zones)
        return Tolerance(self.slack(), len(self.failing_sets()[0]) - 1, max(0, beside))

    def may_remove(self, leaving: Peer, goal: str) -> Verdict:
        """Check that a quorum exists before and after a removal, and that a met goal stays met."""
        held = self.counterexample(goal) is None
        if self.slack() < 0:
            return Verdict(False, -1, "there is no quorum to commit the removal. Restore a member first")
        if self.rule is QuorumRule.JOINT:
            return Verdict(False, self.slack(), "a membership change is in progress. Wait for it to finish")
        others = [peer for peer in self.peers if peer != leaving]
        if not any(peer.weight for peer in others) or all(peer.arbiter for peer in others):
            return Verdict(False, -1, "it is the last voter or the last member with data. Add another first")
        after = QuorumSystem(others, self.rule, self.zones)
        slack = after.slack()
        fatal = after.counterexample(goal)
        if slack < 0:
            reason = "the remaining members would have no quorum. Restore an unreachable member first"
            return Verdict(False, slack, reason)
        if fatal is None:
            return Verdict(True, slack, f"a quorum remains, and survives the loss of {LOSSES[goal]}", True)
        # Waiting cannot restore a goal that is already missed, and this member may need replacing.
        now = (
            "the goal would no longer be met. Add a member elsewhere first"
            if held
            else "the goal is missed already"
        )
        return Verdict(not held, slack, f"afterwards {fatal}, and {now}", False)


def system_of(spread: Spread, zones: Sequence[str], arbiters: Collection[str] = ()) -> QuorumSystem:
    """Build a majority system from a layout. Members in the `arbiters` zones store no data."""
    peers = [
        Peer(f"{zone}-{number}", zone, arbiter=zone in arbiters)
        for zone, count in zip(zones, spread, strict=True)
        for number in range(1, count + 1)
    ]
    return QuorumSystem(peers, QuorumRule.MAJORITY, zones)


def implied_rule(peers: Sequence[Peer]) -> QuorumRule:
    """Return the simplest rule that these peers fit."""
    if any(len(peer.groups) > 1 for peer in peers):
        return QuorumRule.JOINT
    return QuorumRule.WEIGHTED if any(p.groups or p.weight > 1 for p in peers) else QuorumRule.MAJORITY


def _fewest_to_fail(tally: Tally, lost: Collection[int]) -> int:
    """Count the fewest failures in addition to `lost` that fail a tally, taking the heaviest peers first."""
    spare = tally.spare - sum(tally.weights[at] for at in lost)
    left = sorted((weight for at, weight in enumerate(tally.weights) if at not in lost), reverse=True)
    return sum(gone <= spare for gone in accumulate(left, initial=0))


def _check_peers(peers: Sequence[Peer], rule: QuorumRule) -> None:
    bounds.whole(len(peers), "the count of members", 1, bounds.MAX_MANAGERS)
    groups = {group for peer in peers if peer.weight for group in peer.groups}
    bounds.whole(len(groups), "the count of groups", 0, MAX_GROUPS)
    names = [peer.name for peer in peers]
    for peer in peers:
        bounds.whole(peer.weight, f"the weight of {peer.name!r}", 0, MAX_WEIGHT)
        if names.count(peer.name) > 1:
            raise LayoutError(f"member {peer.name!r} is listed twice: names must be unique")
        if groups and peer.weight and not peer.groups:
            raise LayoutError(
                f"member {peer.name!r} is in no group: if groups are used, every voter needs one"
            )
    if not any(peer.weight for peer in peers) or all(peer.arbiter for peer in peers):
        raise LayoutError("no member votes, or none holds data: at least one of each is needed")
    if rule is QuorumRule.JOINT:
        if len(groups) != 2:
            raise LayoutError(
                f"rule joint with {counted(len(groups), 'group')}: it needs two, the old and the new one"
            )
    elif (implied := implied_rule(peers)) not in (rule, QuorumRule.MAJORITY):
        raise LayoutError(f"rule {rule} would ignore these members' weights or groups: use {implied}")
