"""Find the best layouts with a branch-and-bound search.

Layouts rank first by distance from the goal: the number of managers by which the goal's worst failure exceeds
the tolerance. Ties are broken by unavailability (to 12 digits), zones tolerated, nodes tolerated after a zone
failure, nodes tolerated, fewer managers, and finally larger counts in earlier zones.

The more reliable of two zones should have more managers. Swapping their counts only matters when exactly one
is up, and that is more often the reliable one. The search therefore covers layouts whose counts descend as
outage probabilities rise, and reaches the others through swaps, which never improve a layout. Zones with
equal probabilities are equivalent, so only their descending order is considered.

Zones are filled one at a time, and a prefix is pruned when no completion can rank among the best. The
contribution of the last zones is computed once for all prefixes. A search that exhausts its budget stops and
reports a lower bound on the unavailability of the skipped layouts.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from heapq import heapify, heappop, heappush
from itertools import accumulate
from operator import mul
from typing import NamedTuple

from quorate.layout.bounds import Spread
from quorate.layout.goals import Goal, worst_loss
from quorate.layout.majority import quorum, tolerated_nodes
from quorate.layout.probability import survivor_chances, with_zone, zone_chances
from quorate.layout.spreads import even_spread
from quorate.layout.survival import tolerance

ROUNDING = 1 + 1e-9
LAST_ZONES = 3
EFFORT = 40_000_000
"""Maximum multiplications per search, which limits it to a few seconds."""
REPORT = 2_000_000
"""Multiplications between calls to `watch`."""

Key = tuple[float, int, int, int, int, tuple[int, ...]]
"""Sort key for layouts equally far from the goal. Smaller is better."""
Watch = Callable[[float, Spread | None], None]
"""Progress callback that receives the fraction of the budget used and the best layout so far."""


class Ranking(NamedTuple):
    """The best spreads found. `floor` is None if all others were evaluated or pruned.

    Otherwise it is a lower bound on the unavailability of skipped layouts equally close to the goal.
    """

    spreads: list[Spread]
    floor: float | None = None
    interrupted: bool = False


def best_layouts(
    counts: Iterable[int],
    outages: Sequence[float],
    goal: Goal,
    node_outage: float,
    *,
    top: int,
    fewest_first: bool = False,
    work: Work | None = None,
) -> Ranking:
    """Return the `top` best spreads of any of `counts` managers over zones with these outage probabilities.

    `fewest_first` prefers fewer managers among layouts equally far from the goal. An interrupt returns the
    results so far, if there are any. `work` limits the search and can be shared between searches.
    """
    found: list[Spread] = []
    wanted = sorted(set(counts))
    work = work or Work()
    work.floor = None
    terms = _Terms(outages, goal, node_outage)
    best = _Best(top)
    try:
        for distance in range(max(wanted) + 2):
            for together in [[count] for count in wanted] if fewest_first else [wanted]:
                if len(found) < top:
                    best = _Best(top - len(found))
                    for place, managers in enumerate(together):
                        work.allow(len(together) - place)
                        _Search(managers, distance, terms, best, work).run()
                    found += best.spreads()
    except KeyboardInterrupt:
        found += [spread for spread in best.spreads() if spread not in found]
        if not found:
            raise
        return Ranking(found, terms.least[0], interrupted=True)
    return Ranking(found, work.floor)


def rank(spread: Spread, unavailability: float) -> Key:
    """Return the key by which a spread is compared with others."""
    held = tolerance(spread)
    return (
        float(f"{float(unavailability):.12g}"),
        -held.zones,
        -held.zone_plus_nodes,
        -held.nodes,
        sum(spread),
        tuple(-count for count in spread),
    )


class Work:
    """A search budget that also tracks the lowest bound of any abandoned prefix.

    `watch` receives progress updates. `sharers` is the number of searches, including this one, that share the
    remaining budget.
    """

    def __init__(self, watch: Watch | None = None) -> None:
        self.watch = watch
        self.sharers = 1
        self.spent = self.reported = self.limit = 0
        self.floor: float | None = None

    def allow(self, searches: int) -> None:
        """Allocate the next search an equal share of the remaining budget."""
        self.limit = self.spent + max(0, EFFORT - self.spent) // (searches * self.sharers)

    def spend(self, products: int, best: _Best) -> None:
        self.spent += products
        if self.watch is not None and self.spent > self.reported + REPORT:
            self.reported = self.spent
            self.watch(min(1.0, self.spent / EFFORT), best.found[0][1] if best.found else None)

    def exhausted(self, bound: float, best: _Best) -> bool:
        """Return whether the budget is spent and a layout was found. If so, record the skipped `bound`."""
        if self.spent < self.limit or not best.found:
            return False
        self.floor = bound if self.floor is None else min(self.floor, bound)
        return True


class _Best:
    """The best spreads so far, up to `room` of them."""

    def __init__(self, capacity: int) -> None:
        self.room = capacity
        self.found: list[tuple[Key, Spread]] = []
        self.limit = float("inf")
        """Layouts with a higher unavailability can be pruned."""

    def offer(self, spread: Spread, unavailability: float) -> None:
        self.found.append((rank(spread, unavailability), spread))
        self.found.sort()
        del self.found[self.room :]
        if len(self.found) == self.room:
            self.limit = self.found[-1][0][0] * ROUNDING

    def spreads(self) -> list[Spread]:
        return [spread for _, spread in self.found]


class _Terms:
    """Data shared by all searches over the same zones, ordered from most to least reliable."""

    def __init__(self, outages: Sequence[float], goal: Goal, node_outage: float) -> None:
        self.goal = goal
        self.node_outage = node_outage
        self.order = sorted(range(len(outages)), key=lambda zone: (outages[zone], zone))
        self.outages = [outages[zone] for zone in self.order]
        self.least, self.whole = _least_losses(self.outages)
        # Boundaries between runs of equivalent zones.
        self.borders = [
            zone for zone in range(1, len(outages)) if self.outages[zone] != self.outages[zone - 1]
        ]

    def given(self, spread: Spread) -> Spread:
        """Return a spread in the order in which the caller gave the zones."""
        placed = dict(zip(self.order, spread, strict=True))
        return tuple(placed[zone] for zone in range(len(spread)))


def _least_losses(outages: Sequence[float]) -> tuple[list[float], list[float]]:
    """Return, for each suffix of zones, a lower bound on unavailability and the chance that all are up.

    Either a set of zones or its complement has at least half of the managers. One of these two outages
    therefore breaks the quorum, and contributes at least the smaller probability.
    """
    states = [1.0]
    smallest = [0.0]
    full = [1.0]
    for outage in reversed(outages):
        states = [state * (1 - outage) for state in states] + [state * outage for state in states]
        # The complementary state is at the mirrored index.
        smallest.append(sum(map(min, states, reversed(states))) / 2)
        full.append(states[0])
    return smallest[::-1], full[::-1]


class _Search:
    """A search over the spreads of `managers` that are exactly `distance` managers from the goal."""

    def __init__(self, managers: int, distance: int, terms: _Terms, best: _Best, work: Work) -> None:
        self.managers = managers
        self.terms = terms
        self.best = best
        self.work = work
        self.quorum = quorum(managers)
        self.loss = tolerated_nodes(managers) + distance
        self.meeting = distance == 0
        self.zones = len(terms.outages)
        self.first_of_last = max(0, self.zones - LAST_ZONES)
        self.near: dict[Spread, float] = {}
        """Descending spreads that ranked among the best when they were found."""
        self.ends: dict[int, list[tuple[Spread, list[float]]]] = {}
        self.bounds: dict[tuple[int, int], list[float]] = {}

    def run(self) -> None:
        self._begin()
        self._fill((), [1.0], self.managers)
        self._exchange()

    def _begin(self) -> None:
        """Seed the results with even spreads over the most reliable zones, to improve pruning."""
        for zones in range(1, self.zones + 1):
            spread = (*even_spread(self.managers, zones), *[0] * (self.zones - zones))
            chances = survivor_chances(spread, self.terms.outages, self.terms.node_outage, "outage")
            self.work.spend(self.managers**2 // 2, self.best)
            self._offer(spread, sum(chances[: self.quorum]))

    def _fill(self, placed: Spread, chances: list[float], left: int) -> None:
        zone = len(placed)
        if zone == self.first_of_last:
            self._finish(placed, chances, left)
            return
        limit = min(left, placed[-1]) if placed else left
        for count in range(-(-left // (self.zones - zone)), limit + 1):
            spread = (*placed, count)
            if not self._may_reach(spread, left - count):
                continue
            self.work.spend(len(chances) * (count + 1), self.best)
            onward = with_zone(chances, count, self.terms.outages[zone], self.terms.node_outage)
            lower_bound = sum(map(mul, onward, self._bound(zone + 1, left - count)))
            if lower_bound <= self.best.limit and not self.work.exhausted(lower_bound, self.best):
                self._fill(spread, onward, left - count)

    def _may_reach(self, spread: Spread, left: int) -> bool:
        """Return whether a completion of this prefix can have the required distance from the goal."""
        loss = worst_loss(spread, self.terms.goal)
        if loss > self.loss:
            return False
        # The largest zones come first, and no goal covers more than two zones.
        more = min(left, spread[-1]) if len(spread) == 1 and self.terms.goal == Goal.TWO_ZONES else 0
        return self.meeting or loss + more >= self.loss

    def _finish(self, placed: Spread, chances: list[float], left: int) -> None:
        ends = self.ends.get(left)
        if ends is None:
            ends = self.ends[left] = [(end, self._too_few(end)) for end in self._falling(left)]
        self.work.spend(len(ends) * len(chances), self.best)
        limit = placed[-1] if placed else left
        for end, too_few in ends:
            if end[0] > limit:
                break
            total = sum(map(mul, chances, too_few))
            if total <= self.best.limit:
                self._offer((*placed, *end), total)

    def _offer(self, spread: Spread, total: float) -> None:
        loss = worst_loss(spread, self.terms.goal)
        if spread not in self.near and (loss == self.loss or (self.meeting and loss < self.loss)):
            self.near[spread] = total
            self.best.offer(self.terms.given(spread), total)

    def _falling(self, left: int) -> Iterator[Spread]:
        """Yield the non-increasing assignments to the last zones, most even first."""

        def parts(left: int, zones: int, limit: int) -> Iterator[Spread]:
            if zones == 1:
                yield (left,)
                return
            for count in range(-(-left // zones), min(left, limit) + 1):
                for rest in parts(left - count, zones - 1, count):
                    yield (count, *rest)

        return parts(left, self.zones - self.first_of_last, left)

    def _too_few(self, end: Spread) -> list[float]:
        """Return the probability of no quorum, indexed by the managers up outside the last zones."""
        outages = self.terms.outages[self.first_of_last :]
        answering = survivor_chances(end, outages, self.terms.node_outage, "outage")
        self.work.spend(sum(end) ** 2 // 2, self.best)
        return self._by_elsewhere([0.0, *accumulate(answering)])

    def _by_elsewhere(self, below: list[float]) -> list[float]:
        """Reindex a cumulative distribution by the number of managers that are up in other zones."""
        limit = len(below) - 1
        return [below[min(self.quorum - up, limit)] for up in range(self.quorum)]

    def _bound(self, zone: int, left: int) -> list[float]:
        """Return lower bounds on unavailability, indexed by the managers up in zones before `zone`."""
        known = self.bounds.get((zone, left))
        if known is None:
            terms = self.terms
            # Node failures can break the quorum even when all zones are up.
            nodes = [0.0, *accumulate(zone_chances(left, 0.0, terms.node_outage))]
            below = [
                1.0
                if needed > left
                else max(nodes[needed] * terms.whole[zone], terms.least[zone] if 2 * needed > left else 0.0)
                for needed in range(left + 2)
            ]
            known = self.bounds[zone, left] = self._by_elsewhere(below)
        return known

    def _exchange(self) -> None:
        """Explore the non-descending layouts best first, using swaps that never improve a layout."""
        terms = self.terms
        queue = [(total, spread) for spread, total in self.near.items() if total <= self.best.limit]
        heapify(queue)
        while queue and terms.borders:
            total, spread = heappop(queue)
            if total > self.best.limit or self.work.exhausted(total, self.best):
                return
            for after in self._exchanged(spread):
                if after in self.near:
                    continue
                chances = survivor_chances(after, terms.outages, terms.node_outage, "outage")
                self.work.spend(self.managers**2 // 2, self.best)
                self.near[after] = worse = sum(chances[: self.quorum])
                if worse <= self.best.limit:
                    self.best.offer(terms.given(after), worse)
                    heappush(queue, (worse, after))

    def _exchanged(self, spread: Spread) -> Iterator[Spread]:
        """Yield each swap that moves a larger count into the next, less reliable run of zones."""
        edges = [0, *self.terms.borders, self.zones]
        for start, border, end in zip(edges, edges[1:], edges[2:], strict=False):
            first = spread[start:border]
            second = spread[border:end]
            for more in set(first):
                for fewer in set(second):
                    if more > fewer:
                        yield (
                            *spread[:start],
                            *_replaced(first, more, fewer),
                            *_replaced(second, fewer, more),
                            *spread[end:],
                        )


def _replaced(counts: Spread, old: int, new: int) -> Spread:
    changed = list(counts)
    changed[changed.index(old)] = new
    return tuple(sorted(changed, reverse=True))
