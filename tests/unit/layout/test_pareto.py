"""The Pareto frontier, compared with a pairwise comparison of all layouts."""

from __future__ import annotations

from itertools import combinations, product

from hypothesis import given
from hypothesis import strategies as st

from quorate.layout.cost import LIST_PRICES, Bill
from quorate.layout.pareto import frontier
from quorate.layout.zones import as_zones

ROW = st.lists(st.sampled_from([0.2, 1.0, 2.0, 30.0]), min_size=4, max_size=4)


def figures(layout, gateway, round_trips):
    """Return cost, tolerances and latency, such that smaller is better for each."""
    seats = [zone for zone, count in enumerate(layout) for _ in range(count)]
    nodes = (len(seats) - 1) // 2
    zones = max(size for size in range(4) if all(sum(lost) <= nodes for lost in combinations(layout, size)))
    latency = round_trips and max(
        min(
            max((round_trips[leader][zone] for zone in others), default=0)
            for others in combinations(seats[:at] + seats[at + 1 :], len(seats) // 2)
        )
        for at, leader in enumerate(seats)
    )
    return (
        2 * len(seats) + gateway * len(set(seats)),
        -nodes,
        -zones,
        min(0, max(layout) - nodes),
        latency or 0,
    )


@given(
    st.sets(st.integers(3, 7), min_size=1, max_size=3),
    st.integers(1, 3),
    st.integers(0, 5),
    st.none() | st.lists(ROW, min_size=4, max_size=4),
)
def test_the_pareto_frontier_has_exactly_the_non_dominated_layouts(counts, fewest, gateway, round_trips):
    every = {
        figures(layout, gateway, round_trips)
        for layout in product(range(8), repeat=4)
        if sum(layout) in counts and 4 - layout.count(0) >= fewest
    }
    unbeaten = [a for a in every if not any(b != a and tuple(map(min, a, b)) == b for b in every)]
    found = frontier(
        list(counts),
        range(fewest, 5),
        as_zones(4),
        node_outage=0.01,
        bill=Bill("x"),
        prices=LIST_PRICES._replace(
            hours=1, instances={"x": 2}, disk_gib=0, nat_gateway=gateway, public_address=0
        ),
        round_trips=round_trips,
    )
    assert [figures(point.layout, gateway, round_trips) for point in found] == sorted(unbeaten)
    assert [(point.cost, point.latency or 0) for point in found] == [(a[0], a[-1]) for a in sorted(unbeaten)]
