"""Finds the layouts that no other beats in cost, tolerance and latency at once."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations, pairwise
from math import comb
from operator import le
from typing import NamedTuple

from quorate.layout.bounds import Spread
from quorate.layout.cost import Bill, Prices, monthly
from quorate.layout.errors import LayoutError
from quorate.layout.latency import Matrix, slowest_commit
from quorate.layout.probability import unavailability
from quorate.layout.spreads import even_spread
from quorate.layout.survival import Tolerance, tolerance
from quorate.layout.zones import Zone

MOST_LAYOUTS = 60_000
"""With round trips each layout is looked at, and so many take some seconds."""


class Tradeoff(NamedTuple):
    """Holds a layout over all zones given. `cost`: a month, without the zones that it leaves empty.

    `latency`: milliseconds of a commit under the worst-placed leader; None without round trips.
    """

    layout: Spread
    cost: float
    tolerates: Tolerance
    latency: float | None
    unavailability: float


def frontier(
    counts: Sequence[int],
    widths: Sequence[int],
    zones: Sequence[Zone],
    *,
    node_outage: float,
    bill: Bill,
    prices: Prices,
    round_trips: Matrix | None = None,
) -> list[Tradeoff]:
    """Returns what is not beaten among `counts` managers in `widths` of the zones, the cheapest first.

    Of layouts that are equal in all, the most even one in the most reliable zones stands for the others.
    Raises LayoutError where there is no layout, or too many.
    """
    sizes = [(count, width) for count in counts for width in widths if width <= min(count, len(zones))]
    if not sizes:
        raise LayoutError(f"{max(counts)} managers do not fill {min(widths)} zones: allow fewer zones")
    outages = [zone.outage for zone in zones]
    spreads = _even(sizes, outages) if round_trips is None else _every(sizes, len(zones))
    rated = sorted(
        (
            round(monthly(tuple(filter(None, spread)), bill, prices), 6),
            tuple(-held for held in tolerance(spread)),
            0.0 if round_trips is None else slowest_commit(spread, round_trips),
            sorted(spread, reverse=True),
            sum(sorted(count * outage for count, outage in zip(spread, outages, strict=True))),
            tuple(-count for count in spread),
            spread,
        )
        for spread in spreads
    )
    found: dict[tuple[float, ...], Tradeoff] = {}
    for cost, weakness, latency, _, _, _, spread in rated:
        # whatever beats a layout is sorted before it, and so costs no more
        figures = (*weakness, latency)
        if not any(all(map(le, other, figures)) for other in reversed(found)):
            chance = unavailability(spread, outages, node_outage)
            time = None if round_trips is None else latency
            found[figures] = Tradeoff(spread, cost, tolerance(spread), time, chance)
    return list(found.values())


def _even(sizes: Sequence[tuple[int, int]], outages: Sequence[float]) -> Iterator[Spread]:
    """Yields even spreads alone: others of their size cost the same and tolerate no more."""
    order = sorted(range(len(outages)), key=outages.__getitem__)
    for count, width in sizes:
        yield _placed(even_spread(count, width), order[:width], len(outages))


def _every(sizes: Sequence[tuple[int, int]], zones: int) -> Iterator[Spread]:
    total = sum(comb(zones, width) * comb(count - 1, width - 1) for count, width in sizes)
    if total > MOST_LAYOUTS:
        raise LayoutError(
            f"{total:,} layouts: with round trips each is looked at, and the bound is {MOST_LAYOUTS:,}. "
            f"Ask for fewer managers or zones"
        )
    for count, width in sizes:
        for cuts in combinations(range(1, count), width - 1):
            counts = [end - start for start, end in pairwise((0, *cuts, count))]
            yield from (_placed(counts, places, zones) for places in combinations(range(zones), width))


def _placed(counts: Sequence[int], places: Sequence[int], zones: int) -> Spread:
    held = dict(zip(places, counts, strict=True))
    return tuple(held.get(zone, 0) for zone in range(zones))
