"""The best layouts, compared with a ranking of every possible layout."""

from __future__ import annotations

from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.layout import (
    Goal,
    LayoutError,
    Zone,
    alternatives,
    best_spread,
    check,
    even_spread,
    meets,
    plan,
    ranking,
    tolerance,
)
from quorate.layout.plans import plan_each
from quorate.layout.probability import unavailability
from quorate.layout.zones import as_zones

NODE_OUTAGE = 0.01


def every_layout(managers, zones):
    return [s for s in product(range(managers + 1), repeat=zones) if sum(s) == managers]


def too_many_lost(spread, goal):
    fullest = sorted(spread, reverse=True)
    lost = {
        "none": 0,
        "node": 1,
        "zone": fullest[0],
        "zone+node": fullest[0] + 1,
        "2-zones": sum(fullest[:2]),
    }
    # More than half must remain.
    return max(0, lost[goal] - (sum(spread) - 1) // 2)


@given(
    managers=st.integers(1, 7),
    outages=st.lists(st.floats(1e-6, 0.9), min_size=1, max_size=4, unique=True),
    goal=st.sampled_from(list(Goal)),
)
def test_the_planner_ranks_layouts_by_survival_goal_and_then_by_unavailability(managers, outages, goal):
    ranked = sorted(
        (too_many_lost(s, goal), float(f"{unavailability(s, outages, NODE_OUTAGE):.9g}"), s)
        for s in every_layout(managers, len(outages))
    )
    zones = [Zone(f"z{i}", outage) for i, outage in enumerate(outages)]
    planned = plan(managers, zones, goal, NODE_OUTAGE, top=5).layouts
    assert len(planned) == min(5, len(ranked))
    for found, (distance, chance, _) in zip(planned, ranked, strict=False):
        assert too_many_lost(found.layout, goal) == distance
        assert float(f"{found.unavailability:.9g}") == chance


@given(managers=st.integers(1, 9), zones=st.integers(1, 6), outage=st.floats(1e-6, 0.6))
def test_with_identical_zones_each_layout_is_listed_once_fullest_zone_first(managers, zones, outage):
    planned = plan(managers, [Zone(f"z{i}", outage) for i in range(zones)], "none", top=1000).layouts
    expected = {tuple(sorted(s, reverse=True)) for s in every_layout(managers, zones)}
    assert {c.layout for c in planned} == expected
    assert len(planned) == len(expected)


def test_the_order_of_planned_layouts_is_deterministic():
    first, second = (plan([3, 5, 7], 4, "zone").to_json() for _ in range(2))
    assert first == second


def test_five_managers_over_three_zones_are_planned_as_2_2_1():
    assert plan(5, 3).layouts[0].layout == (2, 2, 1)


def test_an_even_layout_is_not_the_best_when_zone_failure_rates_differ():
    zones = [Zone("good", 0.0001), Zone("bad", 0.2), Zone("also-good", 0.0001)]
    assert plan(3, zones, "none").layouts[0].layout != (1, 1, 1)
    # The goal is met if possible, and the unreliable zone gets the fewest managers.
    assert plan(5, zones, "zone").layouts[0].layout == (2, 1, 2)


def test_planning_a_range_of_manager_counts_includes_layouts_of_every_count():
    counts = {c.managers for c in plan(range(3, 8), 3, "zone", top=100).layouts}
    assert counts == {3, 4, 5, 6, 7}


def test_no_layout_tolerates_more_zone_losses_than_the_even_spread():
    for managers in range(1, 10):
        for zones in range(1, 7):
            even = tolerance(even_spread(managers, zones))
            assert even.zones == max(tolerance(s).zones for s in every_layout(managers, zones))


@pytest.mark.parametrize("goal", list(Goal))
def test_choosing_the_best_layout_fails_exactly_if_none_meets_the_survival_goal(goal):
    for managers in range(1, 8):
        for zones in range(1, 6):
            possible = any(meets(s, goal) for s in every_layout(managers, zones))
            if possible:
                assert meets(best_spread(managers, zones, goal), goal)
            else:
                with pytest.raises(LayoutError, match=f"^{managers} managers? over {zones} zone"):
                    best_spread(managers, zones, goal)


@pytest.mark.parametrize("goal", list(Goal))
def test_suggested_layouts_meet_the_goal_have_an_odd_size_and_are_the_closest(goal):
    for managers in range(1, 9):
        for zones in range(1, 6):
            found = alternatives(managers, zones, goal)
            assert found
            assert all(meets(s, goal) and sum(s) % 2 for s in found)
            changes = [abs(sum(s) - managers) + abs(len(s) - zones) for s in found]
            assert changes == sorted(changes)
            nearer = [
                (m, z)
                for m in range(1, 30, 2)
                for z in range(1, 17)
                if abs(m - managers) + abs(z - zones) < changes[0]
                and any(meets(s, goal) for s in [even_spread(m, z)])
                and (z <= m or z == zones)
            ]
            assert not nearer


def test_advice_for_four_managers_in_three_zones_is_to_use_three():
    advice = " ".join(check((2, 1, 1)).advice)
    assert "use 3 over 3 (1,1,1)" in advice
    assert "4 managers tolerate no more failures than 3" in advice


def test_the_planner_advises_five_managers_instead_of_seven_in_five_zones():
    assert any(
        "5 over 5 (1,1,1,1,1) survives the loss of 2 zones" in a for a in check((2, 2, 1, 1, 1)).advice
    )


def test_advice_for_two_zones_is_that_no_layout_survives_a_zone_outage():
    advice = " ".join(check((3, 2)).advice)
    assert "no spread of 5 over 2 survives the loss of any one zone" in advice
    assert "3 over 3 (1,1,1)" in advice


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ((0, 3), "the count of managers is 0: expected 1 to 99"),
        ((10**9, 3), "the count of managers is 1000000000: expected 1 to 99"),
        ((5, 0), "the count of zones is 0: expected 1 to 16"),
        ((5, ["a", "a"]), "zone name 'a': zone names must be unique"),
        ((5, [Zone("a", 1.5)]), "the outage of zone 'a' is 1.5"),
        ((5, 3, "planet"), "goal 'planet' is unknown"),
    ],
)
def test_invalid_layout_plan_arguments_get_a_one_line_error(arguments, message):
    with pytest.raises(LayoutError, match=message):
        plan(*arguments)


def exchanged(spread, outages):
    """Return the spread with the larger counts first among identical zones."""
    counts = {p: sorted((c for c, q in zip(spread, outages, strict=True) if q == p)) for p in outages}
    return tuple(counts[p].pop() for p in outages)


@given(
    managers=st.integers(1, 6),
    outages=st.lists(st.sampled_from([0.0, 0.001, 0.3, 0.6, 1.0]), min_size=1, max_size=6),
    goal=st.sampled_from(list(Goal)),
    top=st.integers(1, 40),
)
def test_the_planner_lists_the_best_layouts_when_some_zones_are_identical(managers, outages, goal, top):
    expected = {}
    for spread in every_layout(managers, len(outages)):
        chance = float(f"{unavailability(spread, outages, NODE_OUTAGE):.9g}")
        expected[exchanged(spread, outages)] = (too_many_lost(spread, goal), chance)
    zones = [Zone(f"z{i}", outage) for i, outage in enumerate(outages)]
    made = plan(managers, zones, goal, NODE_OUTAGE, top=top)
    found = [checked.layout for checked in made.layouts]
    assert made.floor is None
    assert len(set(found)) == len(found) == min(top, len(expected))
    assert [expected[layout] for layout in found] == sorted(expected.values())[:top]


@given(
    managers=st.integers(3, 8),
    outages=st.lists(st.floats(0.001, 0.9), min_size=4, max_size=4, unique=True),
    effort=st.integers(0, 1500),
)
def test_a_truncated_layout_search_reports_a_valid_lower_bound_on_unavailability(managers, outages, effort):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ranking, "EFFORT", effort)
        made = plan(managers, [Zone(f"z{i}", outage) for i, outage in enumerate(outages)], "none", top=1)
    least = min(unavailability(spread, outages) for spread in every_layout(managers, 4))
    if made.floor is None:
        assert made.layouts[0].unavailability == pytest.approx(least, rel=1e-9)
    else:
        assert min(made.floor, made.layouts[0].unavailability) <= least * (1 + 1e-9)


def test_an_interrupted_layout_search_returns_the_best_layouts_so_far():
    def interrupt(_share, best):
        if best:
            raise KeyboardInterrupt

    zones = [Zone(f"z{i}", 0.05 * (i + 1)) for i in range(16)]
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ranking, "REPORT", 1000)
        made = plan(99, zones, "zone", 0.2, top=2, work=ranking.Work(interrupt))
    assert made.interrupted
    assert made.layouts
    assert 0 < made.floor <= made.layouts[0].unavailability


def test_planning_a_range_lists_each_manager_count_once_with_the_most_available_first():
    zones = as_zones(3)
    found = [
        checked.layout for checked in plan_each(range(1, 8), zones, Goal.ZONE, NODE_OUTAGE, top=5).layouts
    ]
    assert found[:4] == [(3, 2, 2), (2, 2, 1), (2, 2, 2), (1, 1, 1)]
    missed = plan_each([3, 4, 5], as_zones(2), Goal.ZONE, NODE_OUTAGE).layouts
    assert not any(checked.meets_goal for checked in missed)
