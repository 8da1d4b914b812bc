"""Compute unavailability under correlated zone failures, such as a region outage.

Each common cause occurs independently and takes down all of its zones, in addition to individual zone and
node failures (the shock model of Marshall and Olkin, 1967). All terms are positive, so very small results
stay precise.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from heapq import heappop, heappush
from itertools import permutations
from typing import NamedTuple

from quorate.layout.bounds import Spread, change_zone
from quorate.layout.errors import LayoutError
from quorate.layout.goals import REGION, Goal, worst_loss
from quorate.layout.majority import tolerated_nodes
from quorate.layout.quorum_systems import QuorumSystem, system_of
from quorate.layout.ranking import Key, Watch, rank
from quorate.layout.spreads import even_spread
from quorate.layout.zones import Zone, regions

EFFORT = 3_000_000
"""Maximum states evaluated per query, which limits it to a few seconds."""
STATES_PER_LAYOUT = 150
"""The cost of setting up one layout, expressed in states."""

States = dict[tuple[int, tuple[int, ...]], float]
"""Probabilities, keyed by a bitmask of unprocessed zones that are down and each tally's spare weight."""


class CommonCause(NamedTuple):
    """A failure that takes down all of `zones` together, with probability `outage`."""

    zones: tuple[str, ...]
    outage: float


class TooManyStates(LayoutError):
    """An exact probability would take too long."""


class FailureModel:
    """Failure probabilities of zones, nodes and common causes. `effort` is the remaining state budget."""

    def __init__(self, zones: Sequence[Zone], node_outage: float, causes: Sequence[CommonCause] = ()) -> None:
        self.zones = tuple(zones)
        self.node_outage = node_outage
        self.causes = tuple(causes)
        self.names = tuple(zone.name for zone in zones)
        self.effort = EFFORT

    def unavailability(self, system: QuorumSystem) -> float:
        """Return the exact probability of having no quorum, or raise TooManyStates."""
        arbiters = any(peer.arbiter for peer in system.peers)
        tallies = (*system.votes, system.data) if arbiters else tuple(system.votes)
        ahead = [sum(tally.weights) for tally in tallies]
        states: States = {(0, tuple(tally.spare for tally in tallies)): 1}
        for at, zone in enumerate(self.zones):
            for cause in (CommonCause((zone.name,), zone.outage), *self.causes):
                places = {self.names.index(name) for name in cause.zones}
                if min(places) == at and cause.outage:
                    states = self._strike(states, sum(1 << place - at for place in places), cause.outage)
            for number, peer in enumerate(system.peers):
                if peer.zone == zone.name:
                    weights = [tally.weights[number] for tally in tallies]
                    ahead = [left - weight for left, weight in zip(ahead, weights, strict=True)]
                    states = self._fail_peer(states, weights)
            states = self._leave_zone(states, ahead)
        return sum(
            chance
            for (_, spare), chance in states.items()
            if sum(left >= 0 for left in spare[: len(system.votes)]) < system.needed
            or (arbiters and spare[-1] < 0)
        )

    def _spend(self, states: States) -> States:
        """Charge one pass over `states` to the budget and return an empty table for their successors."""
        self.effort -= len(states) * len(next(iter(states))[1])
        if self.effort < 0:
            raise TooManyStates("too many states for an exact probability: give fewer common causes")
        return defaultdict(int)

    def _strike(self, states: States, zones: int, outage: float) -> States:
        after = self._spend(states)
        for (out, spare), chance in states.items():
            after[out | zones, spare] += chance * outage
            after[out, spare] += chance * (1 - outage)
        return after

    def _fail_peer(self, states: States, weights: Sequence[int]) -> States:
        after = self._spend(states)
        for (out, spare), chance in states.items():
            less = tuple([max(-1, left - weight) for left, weight in zip(spare, weights, strict=True)])
            if out & 1:
                after[out, less] += chance
            else:
                after[out, less] += chance * self.node_outage
                after[out, spare] += chance * (1 - self.node_outage)
        return after

    def _leave_zone(self, states: States, ahead: Sequence[int]) -> States:
        after = self._spend(states)
        for (out, spare), chance in states.items():
            # States that can lose all the remaining weight have the same outcome, so merge them.
            after[out >> 1, tuple(map(min, spare, ahead))] += chance
        return after


class RatedLayout(NamedTuple):
    """A layout that sorts as in `ranking`. `missed` is its distance from the goal, in managers."""

    missed: int
    key: Key
    layout: Spread
    unavailability: float


class CommonCauseSearch:
    """A best-first search over the layouts of one manager count.

    Common causes invalidate the exchange argument in `ranking`. Single-manager moves connect all layouts, so
    the search is `complete` once its queue is empty. `found` is always valid, even after an interrupt.
    """

    def __init__(self, managers: int, model: FailureModel, goal: str) -> None:
        self.managers = managers
        self.model = model
        self.goal = goal
        self.found: dict[Spread, RatedLayout] = {}
        self.complete = False
        grouped = regions(model.names).values() if goal == REGION else [model.names]
        self._regions = [[model.names.index(name) for name in names] for names in grouped]
        alike = defaultdict(list)
        for region, places in enumerate(self._regions):
            for at in places:
                name, outage = model.zones[at]
                alike[region, outage, *(name in cause.zones for cause in model.causes)].append(at)
        self._alike = list(alike.values())

    def run(self, sharers: int = 1, watch: Watch | None = None) -> None:
        """Search with 1/`sharers` of the budget. Raise TooManyStates if no layout can be rated."""
        reserve = self.model.effort - self.model.effort // sharers
        queue = [self._rate(self._even())]
        best = queue[0]
        while queue:
            best = min(best, queue[0])
            for spread in self._neighbours(heappop(queue).layout):
                if self.model.effort < reserve:
                    return
                try:
                    heappush(queue, self._rate(spread))
                except TooManyStates:
                    return
                if watch:
                    watch(1 - self.model.effort / EFFORT, best.layout)
        self.complete = True

    def _even(self) -> Spread:
        """Return a layout that meets the goal if any does."""
        counts: dict[int, int] = {}
        for places, held in zip(self._regions, even_spread(self.managers, len(self._regions)), strict=True):
            counts |= zip(places, even_spread(held, len(places)) if held else [0] * len(places), strict=True)
        return tuple(counts[at] for at in sorted(counts))

    def _neighbours(self, spread: Spread) -> Iterator[Spread]:
        """Yield unvisited layouts one move away, with equivalent zones sorted by descending count."""
        for source, target in permutations(range(len(spread)), 2):
            if spread[source]:
                self.model.effort -= 1 + len(self._alike)
                moved = list(change_zone(change_zone(spread, source, -1), target, 1))
                for places in self._alike:
                    counts = sorted(moved[at] for at in places)
                    for at in places:
                        moved[at] = counts.pop()
                if tuple(moved) not in self.found:
                    yield tuple(moved)

    def _rate(self, spread: Spread) -> RatedLayout:
        if self.goal == REGION:
            loss = max(sum(spread[at] for at in places) for places in self._regions)
        else:
            loss = worst_loss(spread, Goal(self.goal))
        self.model.effort -= STATES_PER_LAYOUT
        chance = self.model.unavailability(system_of(spread, self.model.names))
        missed = max(0, loss - tolerated_nodes(self.managers))
        self.found[spread] = RatedLayout(missed, rank(spread, chance), spread, chance)
        return self.found[spread]
