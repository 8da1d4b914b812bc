"""Weights, groups, joint consensus, arbiters and common causes, compared with enumeration of outages."""

from __future__ import annotations

from fractions import Fraction
from itertools import combinations, product
from math import prod

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.layout.common_causes import CommonCause, CommonCauseSearch, FailureModel
from quorate.layout.quorum_systems import Peer, QuorumRule, QuorumSystem
from quorate.layout.zones import Zone

ZONES = ("eu/a", "us/a", "eu/b", "ap/a")
GOALS = st.sampled_from(["none", "node", "zone", "zone+node", "2-zones", "region"])
CHANCES = st.sampled_from([Fraction(1, 10), Fraction(1, 3), Fraction(1, 1000), Fraction(0), Fraction(1)])
MODELS = st.builds(
    FailureModel,
    st.tuples(*(st.builds(Zone, st.just(name), CHANCES) for name in ZONES)),
    CHANCES,
    st.lists(
        st.builds(CommonCause, st.lists(st.sampled_from(ZONES), min_size=2, unique=True).map(tuple), CHANCES),
        max_size=2,
    ),
)
MORE = settings(max_examples=3 * settings().max_examples)


@st.composite
def systems(draw):
    rule, groups = draw(
        st.sampled_from(
            [
                ("majority", [()]),
                ("weighted", [()]),
                ("weighted", [("1",), ("2",), ("3",)]),
                ("joint", [("new", "old"), ("old",), ("new",)]),
            ]
        )
    )
    peers = [Peer("first", ZONES[0], groups=groups[0])]
    for number in range(draw(st.sampled_from([6, 4, 5, 3, 2, 1, 0]))):
        weight = draw(st.sampled_from([1, 1, 1, 0] if rule == "majority" else [1, 1, 2, 5, 0]))
        down, arbiter = (draw(st.integers(0, 4)) == 4 for _ in range(2))
        zone, inside = draw(st.sampled_from(ZONES)), draw(st.sampled_from(groups))
        peers.append(Peer(str(number), zone, weight, inside, not down, arbiter))
    return QuorumSystem(peers, QuorumRule(rule), ZONES)


def has_quorum(peers, rule, lost):
    """Apply the quorum rule as its sources define it. `lost` has names of zones and of peers."""
    up = [p for p in peers if p.reachable is not False and p.name not in lost and p.zone not in lost]
    won = []
    for group in {group for peer in peers for group in peer.groups} or {None}:
        have, total = (sum(p.weight for p in some if group in (None, *p.groups)) for some in (up, peers))
        if total:
            won.append(have > total / 2)
    return any(not p.arbiter for p in up) and (all(won) if rule == "joint" else sum(won) > len(won) / 2)


def holds(peers, rule, goal):
    names = [peer.name for peer in peers]
    losses = {
        "none": [()],
        "node": product(names),
        "zone": product(ZONES),
        "zone+node": product(ZONES, names),
        "2-zones": product(ZONES, ZONES),
        "region": [("eu/a", "eu/b"), ("us/a",), ("ap/a",)],
    }
    return all(has_quorum(peers, rule, lost) for lost in losses[goal])


def subsets(items):
    return [chosen for size in range(len(items) + 1) for chosen in combinations(items, size)]


def chance_of_loss(peers, rule, model):
    events = [((zone.name,), zone.outage) for zone in model.zones] + list(model.causes)
    names, node = [peer.name for peer in peers], model.node_outage
    by_zones = {}
    for struck in subsets(range(len(events))):
        out = frozenset(zone for at in struck for zone in events[at][0])
        chance = prod(p if at in struck else 1 - p for at, (_, p) in enumerate(events))
        by_zones[out] = by_zones.get(out, 0) + chance
    return sum(
        node ** len(down)
        * (1 - node) ** (len(names) - len(down))
        * sum(chance for out, chance in by_zones.items() if not has_quorum(peers, rule, {*out, *down}))
        for down in subsets(names)
    )


@MORE
@given(systems(), GOALS)
def test_tolerance_and_fatal_zones_of_any_quorum_system_match_brute_force(system, goal):
    peers, rule = system.peers, system.rule

    def tolerated(items, *beside):
        return min(len(lost) for lost in subsets(items) if not has_quorum(peers, rule, (*lost, *beside))) - 1

    names = [peer.name for peer in peers]
    counted = (tolerated(names), tolerated(ZONES), max(0, min(tolerated(names, zone) for zone in ZONES)))
    assert system.tolerance() == (counted if has_quorum(peers, rule, ()) else None)
    assert (system.counterexample(goal) is None) == holds(peers, rule, goal)
    fatal = [lost for lost in subsets(ZONES) if not has_quorum(peers, rule, lost)]
    assert set(system.failing_sets()) == {a for a in fatal if not any(set(b) < set(a) for b in fatal)}


@MORE
@given(systems(), GOALS, st.data())
def test_a_member_may_be_removed_if_the_quorum_and_the_survival_goal_still_hold(system, goal, data):
    peers, rule = system.peers, system.rule
    leaving = data.draw(st.sampled_from(peers))
    rest = [peer for peer in peers if peer is not leaving]
    safe = rule != "joint" and has_quorum(peers, rule, ()) and has_quorum(rest, rule, ())
    expected = safe and (holds(rest, rule, goal) or not holds(peers, rule, goal))
    assert system.may_remove(leaving, goal).allowed == expected


@given(systems(), MODELS)
def test_unavailability_of_any_quorum_system_equals_the_sum_over_outages(system, model):
    assert model.unavailability(system) == chance_of_loss(system.peers, system.rule, model)


@settings(max_examples=settings().max_examples // 3)
@given(st.sampled_from([3, 4, 2]), MODELS, GOALS)
def test_with_correlated_zone_failures_the_search_finds_the_best_layout_for_the_goal(managers, model, goal):
    chances = {}
    for layout in product(range(managers + 1), repeat=len(ZONES)):
        peers = [Peer(f"{z}{n}", z) for z, count in zip(ZONES, layout, strict=True) for n in range(count)]
        if len(peers) == managers and holds(peers, "majority", goal):
            chances[layout] = chance_of_loss(peers, "majority", model)
    search = CommonCauseSearch(managers, model, goal)
    search.run()
    best = min(search.found.values())
    assert search.complete
    assert bool(chances) == (not best.missed)
    if chances:
        assert float(chances[best.layout]) == pytest.approx(float(min(chances.values())), rel=1e-10, abs=0)


def test_a_layout_search_that_hits_its_limit_says_so_and_still_meets_the_goal():
    model = FailureModel([Zone(name) for name in ZONES], 0.01)
    model.effort = 1000
    search = CommonCauseSearch(9, model, "region")
    search.run()
    assert (search.complete, min(search.found.values()).missed) == (False, 0)


def test_galeras_weighted_example_fails_only_with_its_primary_node():
    """Weights 2, 1 and 0 (https://galeracluster.com/library/documentation/weighted-quorum.html)."""
    system = QuorumSystem([Peer("1", "a", 2), Peer("2", "b", 1), Peer("3", "c", 0)], QuorumRule.WEIGHTED)
    assert system.failing_sets() == [("a",)]


def test_zookeepers_nine_servers_in_three_groups_have_quorums_of_four():
    """The example of https://zookeeper.apache.org/doc/current/zookeeperHierarchicalQuorums.html."""
    peers = [Peer(str(n), str(n), groups=(str(n // 3),)) for n in range(9)]
    system = QuorumSystem(peers, QuorumRule.WEIGHTED)
    assert min(9 - len(lost) for lost in subsets(system.zones) if system.slack(lost) >= 0) == 4
