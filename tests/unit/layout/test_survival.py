"""Every layout of up to 9 managers and 6 zones, compared with plain enumeration of losses."""

from __future__ import annotations

from itertools import chain, combinations, product

import pytest

from quorate.layout import Goal, LayoutError, meets, survives, tolerance
from quorate.layout.survival import failing_sets, outages

ZONES = [1, 2, 3, 4, 5, pytest.param(6, marks=pytest.mark.slow)]


def layouts(max_managers: int, zones: int):
    return (s for s in product(range(max_managers + 1), repeat=zones) if 1 <= sum(s) <= max_managers)


def members(spread):
    """Each manager as the index of its zone."""
    return [zone for zone, count in enumerate(spread) for _ in range(count)]


def has_majority(spread, zones_lost=(), managers_lost=()):
    everyone = members(spread)
    left = [m for m, zone in enumerate(everyone) if zone not in zones_lost and m not in managers_lost]
    return 2 * len(left) > len(everyone)


def any_managers(spread, how_many):
    return combinations(range(len(members(spread))), min(how_many, len(members(spread))))


def any_zones(spread, how_many):
    return combinations(range(len(spread)), min(how_many, len(spread)))


def largest(holds_for, limit):
    """Return the largest n for which the condition holds at every number up to n."""
    number = 0
    while number < limit and holds_for(number + 1):
        number += 1
    return number


@pytest.mark.parametrize("zones", ZONES)
def test_the_zone_outages_that_a_layout_survives_match_brute_force_enumeration(zones):
    for spread in layouts(9, zones):
        counted = [
            (lost, [has_majority(spread, chosen) for chosen in combinations(range(zones), lost)])
            for lost in range(1, zones + 1)
        ]
        assert [(o.zones_lost, o.survived, o.total) for o in outages(spread)] == [
            (lost, sum(results), len(results)) for lost, results in counted
        ]


@pytest.mark.parametrize("zones", ZONES)
def test_the_reported_fatal_zone_sets_are_the_minimal_ones_that_break_the_quorum(zones):
    for spread in layouts(9, zones):
        every = chain.from_iterable(combinations(range(zones), size) for size in range(zones + 1))
        failing = [set(chosen) for chosen in every if not has_majority(spread, chosen)]
        smallest = [zone_set for zone_set in failing if not any(other < zone_set for other in failing)]
        assert sorted(map(sorted, failing_sets(spread))) == sorted(map(sorted, smallest))


@pytest.mark.parametrize("zones", ZONES)
def test_fault_tolerance_is_the_largest_number_of_losses_that_is_always_survived(zones):
    for spread in layouts(9, zones):
        if list(spread) != sorted(spread, reverse=True):
            continue  # the order of zones is tested below

        def survives_all(zones_lost, nodes_lost, spread=spread):
            return all(
                has_majority(spread, lost, failed)
                for lost in any_zones(spread, zones_lost)
                for failed in any_managers(spread, nodes_lost)
            )

        held = tolerance(spread)
        assert held.nodes == largest(lambda n: survives_all(0, n), sum(spread))
        assert held.zones == largest(lambda k: survives_all(k, 0), zones)
        after_a_zone = largest(lambda n: survives_all(1, n), sum(spread)) if held.zones else 0
        assert held.zone_plus_nodes == after_a_zone


@pytest.mark.parametrize("zones", ZONES)
def test_a_survival_goal_is_met_exactly_if_every_such_failure_leaves_a_majority(zones):
    losses = {
        Goal.NONE: (0, 0),
        Goal.NODE: (0, 1),
        Goal.ZONE: (1, 0),
        Goal.ZONE_AND_NODE: (1, 1),
        Goal.TWO_ZONES: (2, 0),
    }
    for spread in layouts(7, zones):
        for goal, (zones_lost, nodes_lost) in losses.items():
            survived = all(
                has_majority(spread, lost, failed)
                for lost in any_zones(spread, zones_lost)
                for failed in any_managers(spread, nodes_lost)
            )
            # With a single zone, the loss of two zones means the loss of that zone.
            assert meets(spread, goal) == survived, (spread, goal)


def test_the_order_of_zones_does_not_affect_a_layouts_fault_tolerance():
    for spread in layouts(6, 4):
        assert tolerance(spread) == tolerance(tuple(sorted(spread)))


def test_a_zone_outage_and_node_failures_elsewhere_both_count_against_the_quorum():
    assert survives((3, 3, 3), zones_lost=(0,), nodes_lost=1)
    assert not survives((3, 3, 3), zones_lost=(0,), nodes_lost=2)
    assert not survives((2, 2, 1), zones_lost=(0, 1))


@pytest.mark.parametrize(
    ("spread", "message"),
    [
        ((), "the count of zones is 0"),
        ((0, 0), "the count of managers in layout 0,0 is 0"),
        ((-1, 2), "number 1 of the layout is -1"),
        ((10**9,), "is 1000000000: expected 0 to 99"),
        ((10**5000,), "is about 10^"),
        ((True, 1, 1), "is True: expected an integer"),
        ((1.5, 1), "is 1.5: expected an integer"),
        ((1,) * 17, "the count of zones is 17"),
    ],
)
def test_an_invalid_layout_gets_a_one_line_error(spread, message):
    with pytest.raises(LayoutError, match=message.replace("^", r"\^").replace(".", r"\.")) as caught:
        tolerance(spread)
    assert "\n" not in str(caught.value)
    assert len(str(caught.value)) < 200


def test_an_unknown_survival_goal_is_refused_with_the_list_of_valid_goals():
    with pytest.raises(
        LayoutError, match=r"goal 'region' is unknown: use one of none, node, zone, zone\+node"
    ):
        meets((1, 1, 1), "region")
