"""The fault tolerance of a running swarm, compared with enumeration over its members."""

from __future__ import annotations

from itertools import combinations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.layout import LayoutError
from quorate.layout.live_tolerance import Member, live_tolerance

MEMBERS = st.lists(st.tuples(st.sampled_from("abcd"), st.booleans()), min_size=1, max_size=9).map(
    lambda drawn: [Member(f"m{i}", zone, up) for i, (zone, up) in enumerate(drawn)]
)


def has_quorum(members, zones_lost=(), names_lost=()):
    reachable = [m for m in members if m.reachable and m.zone not in zones_lost and m.name not in names_lost]
    return 2 * len(reachable) > len(members)


@given(members=MEMBERS)
def test_the_fault_tolerance_of_a_live_swarm_matches_brute_force_enumeration(members):
    live = live_tolerance(members)
    zones = sorted({m.zone for m in members})
    assert live.has_quorum == has_quorum(members)
    assert live.meets_goal == all(has_quorum(members, zones_lost=z) for z in zones)
    if live.tolerates:
        up = [m.name for m in members if m.reachable]
        nodes = max(
            n
            for n in range(len(up) + 1)
            if all(has_quorum(members, names_lost=failed) for failed in combinations(up, n))
        )
        assert live.tolerates.nodes == nodes


@given(members=MEMBERS)
def test_the_planner_calls_a_failure_fatal_exactly_if_it_breaks_the_quorum(members):
    for failure in live_tolerance(members).failures:
        if failure.kind == "zone":
            assert (failure.slack >= 0) == has_quorum(members, zones_lost=failure.name)
        else:
            assert (failure.slack >= 0) == has_quorum(members, names_lost=[failure.name])


@given(members=MEMBERS)
def test_an_assumed_zone_outage_is_applied_before_checking_the_quorum(members):
    zone = members[0].zone
    live = live_tolerance(members, zones_lost=[zone])
    assert live.has_quorum == has_quorum(members, zones_lost=zone)


def healthy(**zones):
    return [Member(f"{zone}{n}", zone, True) for zone, count in zones.items() for n in range(count)]


def test_the_planner_lists_the_most_dangerous_failure_of_a_live_swarm_first():
    live = live_tolerance(healthy(a=2, b=2, c=1))
    assert (live.failures[0].kind, live.failures[0].slack) == ("zone", 0)
    assert not live.fatal


def test_differences_from_the_planned_layout_are_listed_by_zone():
    live = live_tolerance(healthy(a=2, b=1, c=1), planned={"a": 2, "b": 2, "d": 1})
    assert [(d.zone, d.planned, d.found) for d in live.differences] == [
        ("b", 2, 1),
        ("c", 0, 1),
        ("d", 1, 0),
    ]


def test_a_member_without_a_zone_label_is_assumed_to_be_in_the_lost_zone():
    labelled = healthy(a=2, b=2)
    live = live_tolerance([*labelled, Member("stray", "", True)])
    assert not live.meets_goal
    assert live.unlabelled == ("stray",)


@pytest.mark.parametrize(
    ("members", "lost", "message"),
    [
        ([], [], "the count of managers is 0"),
        (healthy(a=3), ["x"], "zone 'x' is unknown: this swarm has a"),
    ],
)
def test_evaluating_a_swarm_with_no_members_or_an_unknown_zone_gives_a_clear_error(members, lost, message):
    with pytest.raises(LayoutError, match=message):
        live_tolerance(members, zones_lost=lost)
