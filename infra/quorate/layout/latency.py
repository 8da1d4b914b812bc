"""Compute commit latency: the time a leader waits for the nearest managers that complete a quorum.

Only network round trips are counted. Disk and CPU time are excluded.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from quorate.layout import bounds
from quorate.layout.bounds import Spread, as_spread
from quorate.layout.errors import LayoutError
from quorate.layout.majority import quorum
from quorate.plurals import counted

LONGEST = 1e9
Matrix = Sequence[Sequence[float]]
"""Round trips in milliseconds; row: the leader's zone, column: the other manager's."""


@dataclass(frozen=True)
class LeaderLatency:
    """Commit latency in milliseconds with the leader in the zone at index `zone`.

    `whole` is the latency with all managers up. `without` has the latency after losing each zone, or None if
    that loses the quorum or the leader.
    """

    zone: int
    whole: float
    without: tuple[float | None, ...]


def commit_latency(spread: Spread, round_trips: Matrix) -> tuple[LeaderLatency, ...]:
    """Return the latency for each zone that has a manager and can therefore host the leader."""
    checked = as_spread(spread)
    matrix = as_matrix(round_trips, len(checked))
    found = []
    for zone, count in enumerate(checked):
        if not count:
            continue
        full = _latency(checked, matrix[zone], zone, None)
        without = tuple(
            None if lost == zone else _latency(checked, matrix[zone], zone, lost)
            for lost in range(len(checked))
        )
        # With all managers up, there is always a quorum.
        found.append(LeaderLatency(zone, full if full is not None else 0.0, without))
    return tuple(found)


def as_matrix(rows: Matrix, zones: int) -> Matrix:
    """Return `rows` if it is a matrix of `zones` x `zones` times; raise LayoutError otherwise."""
    if len(rows) != zones or any(len(row) != zones for row in rows):
        shape = f"{counted(len(rows), 'row')} of {', '.join(str(len(row)) for row in rows)}"
        raise LayoutError(f"round trips: {shape}: {zones} zones need {zones} rows of {zones} numbers")
    for a, row in enumerate(rows):
        for b, time in enumerate(row):
            number = isinstance(time, int | float) and not isinstance(time, bool)
            if not number or not 0 <= time <= LONGEST:
                raise LayoutError(
                    f"round trips: number {b + 1} of row {a + 1} is {time!r}: expected milliseconds from 0 "
                    f"to {LONGEST:g}"
                )
    return rows


def _latency(spread: Spread, times: Sequence[float], leader: int, lost: int | None) -> float | None:
    """Return the time until the nearest quorum responds. The leader's own write counts as zero."""
    others = [
        times[zone]
        for zone, count in enumerate(spread)
        if zone != lost
        for _ in range(count - (zone == leader))
    ]
    needed = quorum(sum(spread)) - 1
    if needed > len(others):
        return None
    return sorted(others)[needed - 1] if needed else 0.0


def worst(latencies: Sequence[LeaderLatency]) -> float:
    """Return the slowest leader's latency with all managers up."""
    bounds.whole(len(latencies), "the count of leaders' zones", 1, bounds.MAX_ZONES)
    return max(latency.whole for latency in latencies)


def slowest_commit(spread: Spread, round_trips: Matrix) -> float:
    """Return the same value as `worst`, skipping validation and zone outages to speed up searches."""
    return max(_latency(spread, round_trips[at], at, None) or 0.0 for at, count in enumerate(spread) if count)
