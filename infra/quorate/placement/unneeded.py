"""Finds the nodes that a swarm can do without, all of them together.

Each trial simulates their drain and then the loss of every zone. A large swarm gets few trials at one look,
so the search goes on from look to look: it begins with what it found before and tries twice as many more
after each success.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.placement.choose_nodes import Shortage
from quorate.placement.offers import Offer
from quorate.placement.purchase import lacks_headroom
from quorate.placement.simulation import Simulation, TaskCounts

MOST_TRIALS = 30
MOST_REFUSALS = 3  # at one look: most nodes of most swarms are needed, and nobody waits to hear it
EFFORT = 400_000
"""For the trials of one look, in nodes times services: one trial at 1,000 nodes and 20,000 tasks."""
EFFORT_OF_A_TASK = 10


@dataclass(frozen=True)
class UnneededNodes:
    """Where the search stands: `nodes` by id, in the order in which they may go.

    `verified`: the last look has shown that all of them may. `step`: how many more the next trial takes.
    `refused`: nodes that are not tried again until all others were. `shortages`: by pool, what one more node
    would have caused when that was last tried; without services it is the pool's headroom.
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
    """Goes on with the search among the `movable` nodes; of each pool `most` may go.

    A node is unneeded if its tasks fit elsewhere, no pool's headroom goes with it, and the loss of no zone
    leaves more tasks without room than it would now. Zones stay level: each node is of a zone in which its
    pool has most. Of these the dearest pool's go first, and there the node with the fewest tasks.
    """
    order = _Order(now, offers, set(movable), most, before.nodes)
    chosen = order.following([], len(before.nodes), order.nodes - set(before.nodes))
    step, refused, shortages = before.step, set(before.refused), dict(before.shortages)
    verified, refusals = not chosen, 0
    for _ in range(_trials(now)):
        more = order.following(chosen, step, refused)
        if verified and not more:
            refused.clear()
            step = 1
            break
        shortage = shortage_without(now, offers, {*chosen, *more})
        if shortage is None:
            chosen, verified, step = [*chosen, *more], True, max(1, 2 * len(more))
        elif not more:
            # The load has grown. The younger half is found again, as far as it is still unneeded.
            chosen, step = chosen[: len(chosen) // 2], 1
            verified = not chosen
            refused.clear()
        elif len(more) > 1:
            step = len(more) // 2
        else:
            refused.add(more[0])
            shortages[order.pool_of[more[0]]] = shortage
            # Those that were chosen before may be the reason: they are tried alone.
            step, refusals = int(verified), refusals + 1
        if verified and refusals >= MOST_REFUSALS:
            break
    return UnneededNodes(tuple(chosen), verified, step, frozenset(refused & order.nodes), shortages)


def _trials(now: Simulation) -> int:
    tasks = sum(load.tasks for load in now.loads.values())
    effort = len(now.loads) * len(now.services) + EFFORT_OF_A_TASK * tasks
    return max(1, min(MOST_TRIALS, EFFORT // max(1, effort)))


def shortage_without(now: Simulation, offers: Sequence[Offer], gone: set[str]) -> Shortage | None:
    """Returns what would lack room without these nodes; None if nothing would that has room now."""

    def named(tasks: TaskCounts) -> tuple[str, ...]:
        return tuple(sorted(now.services[one].name for one in tasks))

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
        most: Mapping[str, int],
        former: Sequence[str],
    ) -> None:
        self._offers, self._most = offers, most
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
        """Returns up to `count` nodes that may go after the chosen ones, as far as zones and bounds go."""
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
