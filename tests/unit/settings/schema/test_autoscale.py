"""Each invalid value of a pool's autoscaling keys gets a one-line error."""

from __future__ import annotations

from typing import Any

import pytest

POOL = {"name": "a", "min": 1, "max": 4, "instanceTypes": ["t3.small"], "autoscale": True}

CASES: list[tuple[dict[str, Any], str, str]] = [
    ({"instanceTypes": ["t3.small", "i4i.large"]}, "autoscale = true", "`prices: {i4i.large: PRICE}`"),
    ({"prices": {"t3.small": 0}}, "prices", "prices above 0"),
    ({"prices": {"t3.small": True}}, "prices", "prices above 0"),
    ({"prices": {"t3.large": 0.08}}, "prices = ", "the pool does not use t3.large"),
    ({"autoscale": "sometimes"}, "autoscale = sometimes", "true or false"),
    ({"unneededSeconds": 0}, "unneededSeconds = 0", "1 to 86400"),
    ({"zoneHeadroom": True, "zones": ["use1-az1"]}, "zoneHeadroom = true", "add more zones"),
    ({"autoscale": False, "headroom": True}, "headroom = true", "requires autoscale: true"),
    ({"autoscale": False, "unneededSeconds": 60}, "unneededSeconds = 60", "requires autoscale: true"),
]


@pytest.mark.parametrize(("keys", "begins", "message"), CASES)
def test_an_invalid_autoscale_value_is_reported_with_its_limit(
    lines: Any, keys: dict[str, Any], begins: str, message: str
) -> None:
    (line,) = lines(workers=[{**POOL, **keys}])
    assert line.startswith(f"quorate:workers[0].{begins}") and message in line


def test_an_instance_type_without_a_known_price_is_accepted_if_the_pool_sets_one(settings: Any) -> None:
    (pool,) = settings(workers=[{**POOL, "instanceTypes": ["i4i.large"], "prices": {"i4i.large": 1}}]).workers
    assert pool.autoscale and pool.unneeded_seconds == 600
