"""Compute the exact probability of having no quorum when zones and nodes fail independently.

A node is reachable if both it and its zone are up. The distribution of reachable managers is built zone by
zone in O(managers² x zones), instead of enumerating 2^(managers + zones) outages. All terms are positive, so
very small results stay precise.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache

from quorate.layout import bounds
from quorate.layout.bounds import Spread, as_spread
from quorate.layout.errors import LayoutError
from quorate.layout.majority import quorum

ZONE_OUTAGE = 0.0001
NODE_OUTAGE = 0.005


def unavailability(
    spread: Spread, zone_outages: Sequence[float] | None = None, node_outage: float = NODE_OUTAGE
) -> float:
    """Return the probability that fewer than a quorum of managers are reachable at any given moment.

    `zone_outages` has one value per zone and defaults to ZONE_OUTAGE. Pass `fractions.Fraction` values to get
    an exact fraction.
    """
    checked = as_spread(spread)
    outages = [ZONE_OUTAGE] * len(checked) if zone_outages is None else list(zone_outages)
    return sum(survivor_chances(checked, outages, node_outage, "outage")[: quorum(sum(checked))])


def survivor_chances(
    spread: Spread, zone_failures: Sequence[float], node_failure: float, failure: str
) -> list[float]:
    """Return the probabilities that 0, 1, … managers survive. Raise LayoutError for invalid input.

    `failure` names the kind of failure in error messages: "outage" or "loss".
    """
    if len(zone_failures) != len(spread):
        plural = failure + ("es" if failure.endswith("s") else "s")
        raise LayoutError(
            f"{len(zone_failures)} zone {plural} for {len(spread)} zones: give one for each zone"
        )
    for zone, probability in enumerate(zone_failures):
        bounds.probability(probability, f"the {failure} of zone {zone}")
    bounds.probability(node_failure, f"the {failure} of a node")
    chances: list[float] = [1]
    for count, probability in zip(spread, zone_failures, strict=True):
        chances = with_zone(chances, count, probability, node_failure)
    return chances


def with_zone(chances: Sequence[float], count: int, outage: float, node_outage: float) -> list[float]:
    """Extend the distribution of reachable managers with a zone of `count` managers."""
    answering = zone_chances(count, outage, node_outage)
    total = [0 * outage] * (len(chances) + count)
    for up, chance in enumerate(chances):
        for more, share in enumerate(answering):
            total[up + more] += chance * share
    return total


@lru_cache(maxsize=4096, typed=True)
def zone_chances(count: int, outage: float, node_outage: float) -> tuple[float, ...]:
    """Return the probabilities that 0, 1, … `count` managers in one zone are reachable."""
    chances: list[float] = [1 - outage]
    for _ in range(count):
        down = [chance * node_outage for chance in chances]
        up = [chance * (1 - node_outage) for chance in chances]
        chances = [a + b for a, b in zip([*down, 0], [0, *up], strict=True)]
    chances[0] += outage
    return tuple(chances)
