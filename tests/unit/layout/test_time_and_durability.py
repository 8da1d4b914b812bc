"""Mean time to quorum loss, commit latency, durability and cost, compared with brute-force calculations."""

from __future__ import annotations

from fractions import Fraction
from itertools import combinations, product
from math import isclose

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from quorate.layout import LayoutError, meets
from quorate.layout.cost import LIST_PRICES, Bill, cheapest, monthly
from quorate.layout.durability import durability, loss_probability
from quorate.layout.goals import Goal
from quorate.layout.latency import commit_latency
from quorate.layout.lifetime import Rates, mean_time_to_quorum_loss

SMALL = [(1,), (2,), (1, 1), (1, 1, 1), (2, 1), (3,), (2, 0, 1)]


def passage_time(spread, rates):
    """Solve the Markov chain over every zone and node exactly, by Gauss-Jordan elimination."""
    node_fails, node_returns, zone_fails, zone_returns = (
        1 / Fraction(hours) for hours in (rates.node_mtbf, rates.node_mttr, rates.zone_mtbf, rates.zone_mttr)
    )
    zone_of = [zone for zone, count in enumerate(spread) for _ in range(count)]
    parts = len(spread) + len(zone_of)

    def has_quorum(state):
        zones, nodes = state[: len(spread)], state[len(spread) :]
        return 2 * sum(up and zones[zone_of[i]] for i, up in enumerate(nodes)) > len(zone_of)

    states = [state for state in product((True, False), repeat=parts) if has_quorum(state)]
    number = {state: i for i, state in enumerate(states)}
    rows = []
    for i, state in enumerate(states):
        row = [Fraction(0)] * (len(states) + 1)
        row[-1] = Fraction(1)
        for part, up in enumerate(state):
            fails, returns = (zone_fails, zone_returns) if part < len(spread) else (node_fails, node_returns)
            rate = fails if up else returns
            row[i] += rate
            after = (*state[:part], not up, *state[part + 1 :])
            if after in number:
                row[number[after]] -= rate
        rows.append(row)
    for column in range(len(rows)):
        pivot = next(r for r in range(column, len(rows)) if rows[r][column])
        rows[column], rows[pivot] = rows[pivot], rows[column]
        rows[column] = [value / rows[column][column] for value in rows[column]]
        for r, row in enumerate(rows):
            if r != column and row[column]:
                rows[r] = [a - row[column] * b for a, b in zip(row, rows[column], strict=True)]
    return rows[number[(True,) * parts]][-1]


HOURS = st.integers(1, 20_000)


@given(spread=st.sampled_from(SMALL), hours=st.tuples(HOURS, HOURS, HOURS, HOURS))
@example(spread=(1,), hours=(179, 1, 1607, 1))
def test_mean_time_to_quorum_loss_matches_the_full_markov_chain(spread, hours):
    rates = Rates(*hours)
    assert isclose(mean_time_to_quorum_loss(spread, rates), passage_time(spread, rates), rel_tol=1e-9)


def test_a_very_long_mean_time_to_quorum_loss_stays_accurate():
    rates = Rates(node_mtbf=50_000, node_mttr=0.05, zone_mtbf=500_000, zone_mttr=0.5)
    assert isclose(mean_time_to_quorum_loss((1, 1, 1), rates), passage_time((1, 1, 1), rates), rel_tol=1e-9)


def test_a_single_manager_fails_at_the_sum_of_the_node_and_zone_failure_rates():
    assert isclose(mean_time_to_quorum_loss((1,), Rates(1000, 1, 1000, 1)), 500)


def test_mean_time_to_quorum_loss_grows_with_more_managers_and_zones():
    rates = Rates(2000, 1, 8760, 2)
    times = [
        mean_time_to_quorum_loss(s, rates) for s in [(1, 1, 1), (2, 2, 1), (3, 3, 3), (2, 2, 2, 1, 1, 1)]
    ]
    assert times == sorted(times)


@pytest.mark.parametrize("bad", [0, -1, float("nan"), float("inf"), True, "1"])
def test_mean_times_to_failure_and_repair_must_be_positive_numbers_of_hours(bad):
    with pytest.raises(LayoutError, match="expected hours above 0"):
        Rates(1000, bad, 1000, 1)


def test_a_time_to_quorum_loss_calculation_with_too_many_markov_states_is_refused():
    with pytest.raises(LayoutError, match="states, more than 20000"):
        mean_time_to_quorum_loss((9, 8, 7, 6), Rates(2000, 1, 8760, 2))


# commit latency

MATRIX = ((0.2, 1.0, 3.0), (1.0, 0.3, 2.0), (3.0, 2.0, 0.4))


def commit_by_hand(spread, leader, lost=None):
    """Return the shortest time in which a majority, including the leader, can respond."""
    everyone = [zone for zone, count in enumerate(spread) for _ in range(count)]
    others = [zone for zone in everyone if zone != lost]
    others.remove(leader)
    majority = len(everyone) // 2 + 1
    latencies = [
        max((MATRIX[leader][z] for z in chosen), default=0.0) for chosen in combinations(others, majority - 1)
    ]
    return min(latencies) if latencies else None


@pytest.mark.parametrize(
    "spread", [(1, 1, 1), (2, 2, 1), (1, 0, 0), (3, 1, 1), (1, 2, 2), (0, 2, 1), (2, 2, 0)]
)
def test_commit_latency_is_the_round_trip_to_the_nearest_majority(spread):
    for latency in commit_latency(spread, MATRIX):
        assert latency.whole == commit_by_hand(spread, latency.zone)
        for lost, time in enumerate(latency.without):
            assert time == (None if lost == latency.zone else commit_by_hand(spread, latency.zone, lost))


def test_commit_latency_is_listed_only_for_zones_with_a_manager():
    assert [latency.zone for latency in commit_latency((2, 0, 1), MATRIX)] == [0, 2]


@pytest.mark.parametrize(
    "matrix", [((1.0,),), ((1, 2, 3), (1, 2), (1, 2, 3)), ((1, 2, -3),) * 3, ((1, 2, "3"),) * 3]
)
def test_round_trip_times_must_be_a_square_matrix_of_valid_numbers(matrix):
    with pytest.raises(LayoutError, match="round trip"):
        commit_latency((1, 1, 1), matrix)


# durability


@pytest.mark.parametrize(
    "spread", [(1, 1, 1), (2, 2, 1), (2, 1, 1), (3, 2, 2), (1,), (2, 2), (4, 1, 0), (1,) * 6]
)
def test_the_node_and_zone_losses_that_a_raft_write_survives_match_brute_force(spread):
    everyone = [zone for zone, count in enumerate(spread) for _ in range(count)]
    majority = len(everyone) // 2 + 1
    holders = [set(chosen) for chosen in combinations(range(len(everyone)), majority)]

    def outlives(destroyed):
        return all(group - destroyed for group in holders)

    held = durability(spread)
    nodes = max(
        n
        for n in range(len(everyone) + 1)
        if all(outlives(set(lost)) for lost in combinations(range(len(everyone)), n))
    )
    zones = max(
        n
        for n in range(len(spread) + 1)
        if all(
            outlives({m for m, zone in enumerate(everyone) if zone in lost})
            for lost in combinations(range(len(spread)), n)
        )
    )
    assert (held.copies, held.nodes) == (majority, nodes)
    assert held.zones == min(zones, sum(count > 0 for count in spread))
    assert held.last_copy_zones == sum(count > 0 for count in spread) - 1


def test_four_managers_keep_writes_through_more_node_losses_than_three():
    assert durability((1, 1, 1, 1)).nodes == 2
    assert durability((1, 1, 1)).nodes == 1


@given(zone=st.fractions(0, 1, max_denominator=20), node=st.fractions(0, 1, max_denominator=20))
def test_write_loss_probability_equals_the_sum_over_every_combination_of_lost_disks(zone, node):
    spread = (2, 1, 1)
    zone_of = [0, 0, 1, 2]
    total = Fraction(0)
    for zones in product((True, False), repeat=3):
        for nodes in product((True, False), repeat=4):
            destroyed = sum(nodes[i] or zones[zone_of[i]] for i in range(4))
            if destroyed >= 3:
                chance = Fraction(1)
                for lost in zones:
                    chance *= zone if lost else 1 - zone
                for lost in nodes:
                    chance *= node if lost else 1 - node
                total += chance
    assert loss_probability(spread, [zone] * 3, node) == total


# cost


def test_monthly_cost_covers_managers_disks_and_a_nat_gateway_per_zone():
    # t3.small 0.0208 and a NAT gateway 0.045 an hour, gp3 0.08 a GiB and month, 730 hours
    assert round(monthly((2, 2, 1)), 2) == round(
        5 * (0.0208 * 730 + 30 * 0.08) + 3 * (0.045 + 0.005) * 730, 2
    )
    assert round(monthly((3,), Bill(egress="single")), 2) == round(
        3 * (0.0208 * 730 + 2.4) + (0.045 + 0.005) * 730, 2
    )


def test_the_planners_price_table_states_its_date():
    assert LIST_PRICES.date.count("-") == 2


@pytest.mark.parametrize("goal", list(Goal))
def test_the_cheapest_layout_for_a_survival_goal_has_no_cheaper_alternative(goal):
    found = cheapest(goal)
    assert meets(found, goal)
    others = [s for n in range(1, 6) for s in product(range(4), repeat=n) if sum(s) % 2 and meets(s, goal)]
    assert all(monthly(s) >= monthly(found) for s in others)


@pytest.mark.parametrize(
    ("bill", "message"),
    [(Bill(instance_type="t9.huge"), "instance type 't9.huge' is not in"), (Bill(egress="x"), "egress 'x'")],
)
def test_an_unpriced_instance_type_or_egress_mode_gets_a_one_line_error(bill, message):
    with pytest.raises(LayoutError, match=message):
        monthly((1, 1, 1), bill)


@pytest.mark.parametrize(
    ("ingress", "egress", "hourly"),
    [
        ("internet", "per-zone", 0.0225 + 3 * 0.005),
        ("vpc", "per-zone", 0.0225),
        ("both", "endpoints", 2 * 0.0225 + 3 * 0.005 + 3 * 0.01),
    ],
)
def test_ingress_cost_covers_load_balancers_public_addresses_and_an_endpoint(
    ingress: str, egress: str, hourly: float
) -> None:
    more = monthly((1, 1, 1), Bill(egress=egress, ingress=ingress)) - monthly((1, 1, 1), Bill(egress=egress))
    assert more == pytest.approx(hourly * 730)
