"""The managers' measurements as one table, and what is believed of them."""

from __future__ import annotations

import json

import pytest

from quorate.contract.round_trips import RoundTrips, read_round_trips
from quorate.errors import Unknown
from quorate.operations.cluster.latencies import zone_latencies


def test_a_pair_of_zones_has_the_median_of_both_ways_and_a_zone_of_one_manager_the_others_inside() -> None:
    measured = [
        RoundTrips(30, "a", {"a": 0.1, "b": 1.0, "c": 2.0}),
        RoundTrips(20, "a", {"a": 0.3, "b": 90.0, "gone": 7.0}),
        RoundTrips(40, "b", {"a": 1.2, "c": 3.0}),
        RoundTrips(10, "gone", {"a": 7.0}),
    ]
    found = zone_latencies("cba", measured)
    assert found.milliseconds == ((0.2, 1.2, 2.0), (1.2, 0.2, 3.0), (2.0, 3.0, 0.2))
    assert (found.zones, found.assumed, found.at) == (("a", "b", "c"), ("b", "c"), 20)


def test_where_no_zone_has_two_managers_each_inside_is_the_shortest_way_between_two() -> None:
    found = zone_latencies("abc", [RoundTrips(0, "a", {"b": 1, "c": 2}), RoundTrips(0, "b", {"c": 3})])
    assert [found.milliseconds[zone][zone] for zone in range(3)] == [1, 1, 1]


@pytest.mark.parametrize(("zones", "said"), [("abc", "between a and c"), ("c", "at least two")])
def test_a_way_that_nobody_has_timed_is_unknown_and_not_guessed(zones: str, said: str) -> None:
    with pytest.raises(Unknown, match=said):
        zone_latencies(zones, [RoundTrips(0, "a", {"b": 1})])


@pytest.mark.parametrize("times", [{"a": -1}, {"a": float("nan")}, {"a": 1e99}, {"a": "x"}, [1], None])
def test_a_time_that_is_none_is_not_read(times: object) -> None:
    with pytest.raises(Unknown):
        read_round_trips(json.dumps({"schema": 1, "at": 0, "zone": "a", "milliseconds": times}))
