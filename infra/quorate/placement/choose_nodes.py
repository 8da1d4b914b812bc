"""Chooses which nodes of a pool may end, when it is to have fewer."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass

from quorate.placement.inputs import NodeInfo, Occupancy
from quorate.placement.scheduler import without_nodes

MOST_REFUSED = 30
"""After so many nodes that may not go the search ends: each one costs a simulation of the whole swarm."""


@dataclass(frozen=True)
class Shortage:
    """Services whose tasks would not all fit any more; `zone`: only once that one is lost as well."""

    services: tuple[str, ...]
    zone: str = ""


@dataclass(frozen=True)
class NodeChoice:
    """The nodes that may go, by id; `shortage`: what the next one would cause, if they are too few."""

    nodes: tuple[str, ...]
    shortage: Shortage | None = None


def choose_nodes(
    now: Occupancy,
    pool: Set[str],
    costs: Mapping[str, int],
    count: int,
    *,
    keep_zones: bool,
    ranks: Mapping[str, int] | None = None,
) -> NodeChoice:
    """Chooses `count` nodes among those that `costs` names, or as many as may go without a shortage.

    `pool`: the ids of all its nodes; `costs`: what it costs to empty a node. First go nodes that take no
    tasks, then those of the fullest zone, there the cheapest. `keep_zones`: a zone whose loss leaves room
    for every task now has to stay one. `ranks` overrides the order: a lower rank goes first.
    """
    nodes = [node for node in now.nodes if node.id in pool]
    rules = _Rules(now, keep_zones)
    ranks = ranks or {}
    together = _in_order(nodes, costs, count, ranks)
    if rules.shortage(together) is None:
        return NodeChoice(tuple(together))
    chosen: list[str] = []
    left, first = dict(costs), None
    while len(chosen) < count and len(costs) - len(left) - len(chosen) < MOST_REFUSED:
        following = _in_order([node for node in nodes if node.id not in chosen], left, 1, ranks)
        if not following:
            break
        left.pop(following[0])
        found = rules.shortage([*chosen, *following])
        if found is None:
            chosen += following
        first = first or found
    return NodeChoice(tuple(chosen), first if len(chosen) < count else None)


def _in_order(
    nodes: Iterable[NodeInfo], costs: Mapping[str, int], count: int, ranks: Mapping[str, int]
) -> list[str]:
    left = {node.id: node for node in nodes}
    zones = Counter(node.zone for node in left.values())
    chosen: list[str] = []
    while len(chosen) < count and (free := [node for node in left.values() if node.id in costs]):
        best = min(
            free,
            key=lambda node: (ranks.get(node.id, 0), node.active, -zones[node.zone], costs[node.id], node.id),
        )
        chosen.append(best.id)
        zones[best.zone] -= 1
        del left[best.id]
    return chosen


class _Rules:
    """Checks that all that fits now still does without the chosen nodes, also if a zone is lost as well."""

    def __init__(self, now: Occupancy, keep_zones: bool) -> None:
        self._now = now
        self._waiting: set[str] = set()
        self._waiting = self._without_place(frozenset())
        zones = {node.zone for node in now.nodes if node.zone} if keep_zones else set()
        self._nodes_of = {zone: {node.id for node in now.nodes if node.zone == zone} for zone in zones}
        self._covered = [zone for zone in sorted(zones) if not self._without_place(self._nodes_of[zone])]

    def shortage(self, gone: Iterable[str]) -> Shortage | None:
        ids = set(gone)
        if services := self._without_place(ids):
            return Shortage(tuple(sorted(services)))
        for zone in self._covered:
            if services := self._without_place(ids | self._nodes_of[zone]):
                return Shortage(tuple(sorted(services)), zone)
        return None

    def _without_place(self, gone: Set[str]) -> set[str]:
        """Returns the services whose tasks would not all fit, but for those that wait for room already."""
        lacking = {outcome.service for outcome in without_nodes(self._now, gone) if not outcome.fits}
        return lacking - self._waiting
