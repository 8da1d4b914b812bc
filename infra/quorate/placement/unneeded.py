"""Find a set of nodes that can be removed together.

Each trial simulates draining the nodes and then losing each zone. A large swarm allows few trials per pass,
so the search resumes from its previous result and doubles its step after each success.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.placement.choose_nodes import Shortage
from quorate.placement.offers import Offer
from quorate.placement.purchase import lacks_headroom
from quorate.placement.simulation import Simulation, TaskCounts

MAX_TRIALS = 30
MAX_REFUSALS = 3  # per pass; most nodes are usually needed, and confirming that is not urgent
EFFORT = 400_000
"""The budget per pass, in nodes times services. It allows one trial at 1,000 nodes and 20,000 tasks."""
EFFORT_OF_A_TASK = 10


@dataclass(frozen=True)
class UnneededNodes:
    """The state of the search.

    `nodes`: node IDs in removal order.
    `verified`: whether the last pass confirmed that all can be removed.
    `step`: how many nodes the next trial adds.
    `refused`: nodes to skip until all others have been tried.
    `shortages`: by pool, why the last trial failed. A shortage without services refers to headroom.
    """

    nodes: tuple[str, ...] = ()
    verified: bool = False
    step: int = 1
    refused: frozenset[str] = frozenset()
    shortages: Mapping[str, Shortage] = field(default_factory=dict)


def find_unneeded(
    now: Simulation,
    offers: Sequence[Offer],
    movable: Iterable[str],
    most: Mapping[str, int],
    before: UnneededNodes,
) -> UnneededNodes:
    """Continue the search among `movable` nodes, selecting up to `most` per pool.

    A node is unneeded if its tasks fit elsewhere, every pool keeps its headroom, and no zone outage would
    leave more tasks unschedulable than it would now. To keep zones balanced, candidates come from their
    pool's largest zone. The most expensive pool is tried first, then the node with the fewest tasks.
    """
    order = _Order(now, offers, set(movable), most, before.nodes)
    chosen = order.following([], len(before.nodes), order.nodes - set(before.nodes))
    step = before.step
    refused = set(before.refused)
    shortages = dict(before.shortages)
    verified = not chosen
    refusals = 0
    for _ in range(_trials(now)):
        more = order.following(chosen, step, refused)
        if verified and not more:
            refused.clear()
            step = 1
            break
        shortage = shortage_without(now, offers, {*chosen, *more})
        if shortage is None:
            chosen = [*chosen, *more]
            verified = True
            step = max(1, 2 * len(more))
        elif not more:
            # Load has increased. Drop the newer half; later trials find any that are still unneeded.
            chosen = chosen[: len(chosen) // 2]
            step = 1
            verified = not chosen
            refused.clear()
        elif len(more) > 1:
            step = len(more) // 2
        else:
            refused.add(more[0])
            shortages[order.pool_of[more[0]]] = shortage
            # The previously chosen nodes may be the cause, so test them separately.
            step = int(verified)
            refusals = refusals + 1
        if verified and refusals >= MAX_REFUSALS:
            break
    return UnneededNodes(tuple(chosen), verified, step, frozenset(refused & order.nodes), shortages)


def _trials(now: Simulation) -> int:
    tasks = sum(load.tasks for load in now.loads.values())
    effort = len(now.loads) * len(now.services) + EFFORT_OF_A_TASK * tasks
    return max(1, min(MAX_TRIALS, EFFORT // max(1, effort)))


def shortage_without(now: Simulation, offers: Sequence[Offer], gone: set[str]) -> Shortage | None:
    """Return the shortage that removing these nodes would cause, or None."""

    def named(tasks: TaskCounts) -> tuple[str, ...]:
        return tuple(sorted(now.services[service_id].name for service_id in tasks))

    after, left = now.without(gone)
    if left:
        return Shortage(named(left))
    if any(lacks_headroom(after, offer) and not lacks_headroom(now, offer) for offer in offers):
        return Shortage(())
    for zone in after.zones:
        if after.shortfall(zone) and (worse := after.shortfall(zone) - now.shortfall(zone)):
            return Shortage(named(worse), zone)
    return None


class _Order:
    """The order in which nodes are tried; those that were unneeded before come first."""

    def __init__(
        self,
        now: Simulation,
        offers: Sequence[Offer],
        movable: set[str],
        limits: Mapping[str, int],
        former: Sequence[str],
    ) -> None:
        self._offers = offers
        self._most = limits
        self.pool_of = {node: offer.pool for offer in offers for node in offer.members}
        self.nodes = movable & self.pool_of.keys() & now.loads.keys()
        self._place = {node: (self.pool_of[node], now.loads[node].node.zone) for node in self.nodes}
        position = {node: number for number, node in enumerate(former)}
        price = {offer.pool: offer.price for offer in offers}
        self._rank = {
            node: (position.get(node, len(former)), -price[self.pool_of[node]], now.loads[node].tasks, node)
            for node in self.nodes
        }

    def following(self, chosen: Sequence[str], count: int, barred: set[str]) -> list[str]:
        """Return up to `count` more candidates, respecting zone balance and pool limits."""
        sizes = {offer.pool: Counter(offer.sizes) for offer in self._offers}
        allowed = Counter(self._most)
        queues: dict[tuple[str, str], list[str]] = defaultdict(list)
        for node in sorted(self.nodes - barred - set(chosen), key=self._rank.__getitem__, reverse=True):
            queues[self._place[node]].append(node)

        def take(node: str) -> None:
            pool, zone = self._place[node]
            sizes[pool][zone] -= 1
            allowed[pool] -= 1

        for node in chosen:
            take(node)
        found: list[str] = []
        while len(found) < count:
            heads = [
                queue[-1]
                for (pool, zone), queue in queues.items()
                if queue and allowed[pool] > 0 and sizes[pool][zone] == max(sizes[pool].values())
            ]
            if not heads:
                break
            found.append(min(heads, key=self._rank.__getitem__))
            take(queues[self._place[found[-1]]].pop())
        return found
