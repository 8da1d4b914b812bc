"""The managers' round-trip measurements are validated and combined into one table."""

from __future__ import annotations

import json

import pytest

from quorate.cluster.status.latencies import zone_latencies
from quorate.contract.round_trips import RoundTrips
from quorate.errors import Unknown


def test_zone_latency_is_the_median_of_both_directions_with_estimated_gaps() -> None:
    measured = [
        RoundTrips(30, "a", {"a": 0.1, "b": 1.0, "c": 2.0}),
        RoundTrips(20, "a", {"a": 0.3, "b": 90.0, "gone": 7.0}),
        RoundTrips(40, "b", {"a": 1.2, "c": 3.0}),
        RoundTrips(10, "gone", {"a": 7.0}),
    ]
    found = zone_latencies("cba", measured)
    assert found.milliseconds == ((0.2, 1.2, 2.0), (1.2, 0.2, 3.0), (2.0, 3.0, 0.2))
    assert (found.zones, found.assumed, found.at) == (("a", "b", "c"), ("b", "c"), 20)


def test_unmeasured_intra_zone_latency_defaults_to_the_lowest_between_zones() -> None:
    found = zone_latencies("abc", [RoundTrips(0, "a", {"b": 1, "c": 2}), RoundTrips(0, "b", {"c": 3})])
    assert [found.milliseconds[zone][zone] for zone in range(3)] == [1, 1, 1]


@pytest.mark.parametrize(("zones", "message"), [("abc", "between a and c"), ("c", "at least two")])
def test_latency_between_an_unmeasured_pair_of_zones_is_unknown_instead_of_estimated(
    zones: str, message: str
) -> None:
    with pytest.raises(Unknown, match=message):
        zone_latencies(zones, [RoundTrips(0, "a", {"b": 1})])


@pytest.mark.parametrize("times", [{"a": -1}, {"a": float("nan")}, {"a": 1e99}, {"a": "x"}, [1], None])
def test_an_invalid_round_trip_time_is_rejected(times: object) -> None:
    with pytest.raises(Unknown):
        RoundTrips.from_json(json.dumps({"schema": 1, "at": 0, "zone": "a", "milliseconds": times}))
