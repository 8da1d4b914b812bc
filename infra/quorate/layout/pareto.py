"""Find the Pareto-optimal layouts by cost, fault tolerance and latency."""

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
from quorate.plurals import counted

MAX_LAYOUTS = 60_000
"""Limit on the exhaustive search that round-trip times require, which keeps it to a few seconds."""


class Tradeoff(NamedTuple):
    """A layout on the frontier. `cost` is monthly and excludes empty zones.

    `latency` is the commit time in milliseconds with the worst-placed leader, or None without round-trip
    times.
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
    """Return the non-dominated layouts of `counts` managers in `widths` zones, cheapest first.

    Ties go to the most even layout in the most reliable zones. Raise LayoutError if there are no candidates
    or too many.
    """
    sizes = [(count, width) for count in counts for width in widths if width <= min(count, len(zones))]
    if not sizes:
        raise LayoutError(
            f"{counted(max(counts), 'manager')} cannot fill {min(widths)} zones: allow fewer zones"
        )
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
        # Any layout that dominates this one sorts before it, so cost needs no comparison.
        figures = (*weakness, latency)
        if not any(all(map(le, other, figures)) for other in reversed(found)):
            chance = unavailability(spread, outages, node_outage)
            time = None if round_trips is None else latency
            found[figures] = Tradeoff(spread, cost, tolerance(spread), time, chance)
    return list(found.values())


def _even(sizes: Sequence[tuple[int, int]], outages: Sequence[float]) -> Iterator[Spread]:
    """Yield only even spreads. Others of the same size cost the same and tolerate no more failures."""
    order = sorted(range(len(outages)), key=outages.__getitem__)
    for count, width in sizes:
        yield _placed(even_spread(count, width), order[:width], len(outages))


def _every(sizes: Sequence[tuple[int, int]], zones: int) -> Iterator[Spread]:
    total = sum(comb(zones, width) * comb(count - 1, width - 1) for count, width in sizes)
    if total > MAX_LAYOUTS:
        raise LayoutError(
            f"{total:,} layouts exceed the limit of {MAX_LAYOUTS:,}: round-trip times require an "
            "exhaustive search. Use fewer managers or zones"
        )
    for count, width in sizes:
        for cuts in combinations(range(1, count), width - 1):
            counts = [end - start for start, end in pairwise((0, *cuts, count))]
            yield from (_placed(counts, places, zones) for places in combinations(range(zones), width))


def _placed(counts: Sequence[int], places: Sequence[int], zones: int) -> Spread:
    held = dict(zip(places, counts, strict=True))
    return tuple(held.get(zone, 0) for zone in range(zones))
