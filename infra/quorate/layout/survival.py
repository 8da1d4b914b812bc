"""Count the node and zone failures that a spread survives."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import NamedTuple

from quorate.layout.bounds import Spread, as_spread
from quorate.layout.majority import tolerated_nodes


class Tolerance(NamedTuple):
    """The number of managers or zones that can fail in the worst case.

    `zone_plus_nodes` is the number of managers that can fail in addition to any one zone. It is 0 if `zones`
    is 0.
    """

    nodes: int
    zones: int
    zone_plus_nodes: int

    def to_json(self) -> dict[str, int]:
        return {"nodes": self.nodes, "zones": self.zones, "zone_plus_nodes": self.zone_plus_nodes}


class Outage(NamedTuple):
    """The `total` combinations of `zones_lost` failed zones, and how many the quorum `survived`."""

    zones_lost: int
    survived: int
    total: int

    def to_json(self) -> dict[str, int]:
        return {"zones_lost": self.zones_lost, "survived": self.survived, "total": self.total}


def tolerance(spread: Spread) -> Tolerance:
    """Return the worst-case fault tolerance of `spread`."""
    checked = as_spread(spread)
    nodes = tolerated_nodes(sum(checked))
    largest_first = sorted(checked, reverse=True)
    zones = sum(1 for lost in itertools.accumulate(largest_first) if lost <= nodes)
    return Tolerance(nodes, zones, nodes - largest_first[0] if zones else 0)


def outages(spread: Spread) -> tuple[Outage, ...]:
    """Counts, for 1, 2, … all zones lost, the choices of zones that the quorum survives."""
    checked = as_spread(spread)
    too_many = tolerated_nodes(sum(checked)) + 1
    # ways[k][m] counts the sets of k zones with m managers in total, with m capped at too_many.
    ways = [[1] + [0] * too_many]
    for count in checked:
        ways.append([0] * (too_many + 1))
        for lost in range(len(ways) - 1, 0, -1):
            for held, choices in enumerate(ways[lost - 1]):
                ways[lost][min(held + count, too_many)] += choices
    return tuple(Outage(lost, sum(row[:too_many]), sum(row)) for lost, row in enumerate(ways) if lost)


def failing_sets(spread: Spread) -> Iterator[tuple[int, ...]]:
    """Yield the minimal sets of zone indexes whose loss breaks the quorum, smallest first.

    Every larger set that contains one of them fails too, and no other set does.
    """
    checked = as_spread(spread)
    spare = tolerated_nodes(sum(checked))
    held = [zone for zone, count in enumerate(checked) if count]
    # most[i][k] is the largest manager total of any k zones in held[i:].
    largest = [
        [0, *itertools.accumulate(sorted((checked[zone] for zone in held[place:]), reverse=True))]
        for place in range(len(held) + 1)
    ]

    def chosen(place: int, more: int, lost: int, smallest: int) -> Iterator[tuple[int, ...]]:
        if more == 0:
            if lost > spare >= lost - smallest:
                yield ()
            return
        for at in range(place, len(held) - more + 1):
            if lost + largest[at][more] <= spare:
                return
            count = checked[held[at]]
            for rest in chosen(at + 1, more - 1, lost + count, min(smallest, count)):
                yield (held[at], *rest)

    for size in range(1, len(held) + 1):
        yield from chosen(0, size, 0, sum(checked))
