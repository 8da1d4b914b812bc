"""Finds the best layouts out of all, without looking at each.

A layout ranks by its distance from the goal first (0 where it meets it; else the managers that the loss
named by the goal takes too many), then by unavailability (to 12 digits), by the zones it tolerates, a zone
plus nodes, nodes, by fewer managers, and last by the fuller zones first, in the order given.

Of two zones the one that fails less often should hold more managers: if both are up, or both out, an exchange
of their counts changes nothing, and if one is up alone it had better be the fuller one, and be the better
zone. So the layouts whose counts fall as the zones' outages rise are searched, and the others are reached
from them by exchanges, each of which makes a layout no better. Zones with the same outage probability are
alike, and of the layouts that differ by an exchange of those the one with the fuller first stands for all.

Zones are filled one by one, and a beginning is left as soon as no end of it can be among the best. What the
last zones contribute is computed once for all beginnings. A search that takes more than its effort stops, and
says below which unavailability no layout can be that it has not looked at.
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
"""Products of probabilities that one search may take: some seconds."""
REPORT = 2_000_000
"""Products between two calls of `watch`."""

Key = tuple[float, int, int, int, int, tuple[int, ...]]
"""Compares layouts equally far from the goal: the smaller is the better one."""
Watch = Callable[[float, Spread | None], None]
"""Is told the share of the effort that is spent, and the best layout so far."""


class Ranking(NamedTuple):
    """Holds the best spreads found; `floor` is None if all others were looked at or excluded.

    Else no layout as near to the goal that was left out has an unavailability below `floor`.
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
    """Returns the `top` best spreads of any of `counts` managers over zones with these outage probabilities.

    `fewest_first`: among those equally far from the goal fewer managers, which cost less, rank first.
    An interrupt ends the search with what it has found, if that is anything. `work` bounds the search, also
    several of them together.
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
    """Returns the key by which a spread is compared with others."""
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
    """Counts the products of a search, and keeps the lowest bound among the beginnings it gave up.

    `watch` is told how far a long search is. `sharers`: searches, this one included, that share what is left.
    """

    def __init__(self, watch: Watch | None = None) -> None:
        self.watch = watch
        self.sharers = 1
        self.spent = self.reported = self.limit = 0
        self.floor: float | None = None

    def allow(self, searches: int) -> None:
        """Gives the next search its share of what is left for so many."""
        self.limit = self.spent + max(0, EFFORT - self.spent) // (searches * self.sharers)

    def spend(self, products: int, best: _Best) -> None:
        self.spent += products
        if self.watch is not None and self.spent > self.reported + REPORT:
            self.reported = self.spent
            self.watch(min(1.0, self.spent / EFFORT), best.found[0][1] if best.found else None)

    def exhausted(self, bound: float, best: _Best) -> bool:
        """Tells whether no effort is left for what cannot be better than `bound`; it always finds one."""
        if self.spent < self.limit or not best.found:
            return False
        self.floor = bound if self.floor is None else min(self.floor, bound)
        return True


class _Best:
    """Collects the best spreads so far, at most `room` of them."""

    def __init__(self, room: int) -> None:
        self.room = room
        self.found: list[tuple[Key, Spread]] = []
        self.limit = float("inf")
        """No layout with a larger unavailability is wanted any more."""

    def offer(self, spread: Spread, unavailability: float) -> None:
        self.found.append((rank(spread, unavailability), spread))
        self.found.sort()
        del self.found[self.room :]
        if len(self.found) == self.room:
            self.limit = self.found[-1][0][0] * ROUNDING

    def spreads(self) -> list[Spread]:
        return [spread for _, spread in self.found]


class _Terms:
    """Holds what every search over the same zones shares; the zones that fail least stand first."""

    def __init__(self, outages: Sequence[float], goal: Goal, node_outage: float) -> None:
        self.goal, self.node_outage = goal, node_outage
        self.order = sorted(range(len(outages)), key=lambda zone: (outages[zone], zone))
        self.outages = [outages[zone] for zone in self.order]
        self.least, self.whole = _least_losses(self.outages)
        # the ends of runs of alike zones
        self.borders = [
            zone for zone in range(1, len(outages)) if self.outages[zone] != self.outages[zone - 1]
        ]

    def given(self, spread: Spread) -> Spread:
        """Returns a spread in the order in which the caller gave the zones."""
        placed = dict(zip(self.order, spread, strict=True))
        return tuple(placed[zone] for zone in range(len(spread)))


def _least_losses(outages: Sequence[float]) -> tuple[list[float], list[float]]:
    """Returns for the zones from each one on: a chance of loss that no layout is below, and that all are up.

    Of a set of zones and the rest, one holds half of the managers or more. So whichever of the two is the
    likelier to be out alone, the less likely one at least counts as a loss.
    """
    states, least, whole = [1.0], [0.0], [1.0]
    for outage in reversed(outages):
        states = [state * (1 - outage) for state in states] + [state * outage for state in states]
        # the state in which the others are out stands as far from the other end
        least.append(sum(map(min, states, reversed(states))) / 2)
        whole.append(states[0])
    return least[::-1], whole[::-1]


class _Search:
    """Searches the spreads of `managers` that are exactly `distance` managers away from meeting the goal."""

    def __init__(self, managers: int, distance: int, terms: _Terms, best: _Best, work: Work) -> None:
        self.managers, self.terms, self.best, self.work = managers, terms, best, work
        self.quorum = quorum(managers)
        self.loss, self.meeting = tolerated_nodes(managers) + distance, distance == 0
        self.zones = len(terms.outages)
        self.first_of_last = max(0, self.zones - LAST_ZONES)
        self.near: dict[Spread, float] = {}
        """Falling spreads that were among the best when they were found."""
        self.ends: dict[int, list[tuple[Spread, list[float]]]] = {}
        self.bounds: dict[tuple[int, int], list[float]] = {}

    def run(self) -> None:
        self._begin()
        self._fill((), [1.0], self.managers)
        self._exchange()

    def _begin(self) -> None:
        """Offers the even spreads over the best zones alone: good ones at first exclude more."""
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
        most = min(left, placed[-1]) if placed else left
        for count in range(-(-left // (self.zones - zone)), most + 1):
            spread = (*placed, count)
            if not self._may_reach(spread, left - count):
                continue
            self.work.spend(len(chances) * (count + 1), self.best)
            onward = with_zone(chances, count, self.terms.outages[zone], self.terms.node_outage)
            bound = sum(map(mul, onward, self._bound(zone + 1, left - count)))
            if bound <= self.best.limit and not self.work.exhausted(bound, self.best):
                self._fill(spread, onward, left - count)

    def _may_reach(self, spread: Spread, left: int) -> bool:
        """Tells whether some end of a beginning is as far from the goal as is searched for."""
        loss = worst_loss(spread, self.terms.goal)
        if loss > self.loss:
            return False
        # a falling spread's fullest zones stand first, and no goal names more than two
        more = min(left, spread[-1]) if len(spread) == 1 and self.terms.goal == Goal.TWO_ZONES else 0
        return self.meeting or loss + more >= self.loss

    def _finish(self, placed: Spread, chances: list[float], left: int) -> None:
        ends = self.ends.get(left)
        if ends is None:
            ends = self.ends[left] = [(end, self._too_few(end)) for end in self._falling(left)]
        self.work.spend(len(ends) * len(chances), self.best)
        most = placed[-1] if placed else left
        for end, too_few in ends:
            if end[0] > most:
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
        """Yields the ways to fill the last zones, none fuller than the one before; the most even first."""

        def parts(left: int, zones: int, most: int) -> Iterator[Spread]:
            if zones == 1:
                yield (left,)
                return
            for count in range(-(-left // zones), min(left, most) + 1):
                for rest in parts(left - count, zones - 1, count):
                    yield (count, *rest)

        return parts(left, self.zones - self.first_of_last, left)

    def _too_few(self, end: Spread) -> list[float]:
        """Returns as item k the chance of no quorum where k managers answer outside the last zones."""
        outages = self.terms.outages[self.first_of_last :]
        answering = survivor_chances(end, outages, self.terms.node_outage, "outage")
        self.work.spend(sum(end) ** 2 // 2, self.best)
        return self._by_elsewhere([0.0, *accumulate(answering)])

    def _by_elsewhere(self, below: list[float]) -> list[float]:
        """Turns the chances that fewer than k answer into those for k managers that answer elsewhere."""
        most = len(below) - 1
        return [below[min(self.quorum - up, most)] for up in range(self.quorum)]

    def _bound(self, zone: int, left: int) -> list[float]:
        """Returns as item k a chance of no quorum that no way to fill the zones from `zone` is below."""
        known = self.bounds.get((zone, left))
        if known is None:
            terms = self.terms
            # with all their zones up the nodes by themselves may be too few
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
        """Reaches the layouts that do not fall: the best first, by exchanges that make a layout no better."""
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
        """Yields what comes of exchanging two counts of neighbouring runs of alike zones, the fuller back."""
        edges = [0, *self.terms.borders, self.zones]
        for start, border, end in zip(edges, edges[1:], edges[2:], strict=False):
            first, second = spread[start:border], spread[border:end]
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
