"""Choose which nodes to remove when a pool is scaled in."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass

from quorate.placement.filters import satisfies
from quorate.placement.inputs import NodeInfo, Occupancy
from quorate.placement.scheduler import without_nodes

MAX_REFUSED = 30
"""Stop after this many rejected candidates, because each requires simulating the entire swarm."""


@dataclass(frozen=True)
class Shortage:
    """Services that would have unschedulable tasks. If `zone` is set, only after losing that zone."""

    services: tuple[str, ...]
    zone: str = ""


@dataclass(frozen=True)
class NodeChoice:
    """The IDs of removable nodes. If there are too few, `shortage` is the effect of removing another."""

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
    """Choose up to `count` nodes that can be removed without causing a shortage.

    Prefer inactive nodes, then the largest zone, then the lowest cost.

    `pool`: the IDs of all nodes in the pool.
    `costs`: the cost of draining each candidate.
    `keep_zones`: preserve the capacity for every zone outage that the swarm can currently absorb.
    `ranks`: overrides the preference order, lowest first.
    """
    nodes = [node for node in now.nodes if node.id in pool]
    rules = _Rules(now, keep_zones)
    ranks = ranks or {}
    together = _in_order(nodes, costs, count, ranks)
    if rules.shortage(together) is None:
        return NodeChoice(tuple(together))
    chosen: list[str] = []
    left = dict(costs)
    first = None
    while len(chosen) < count and len(costs) - len(left) - len(chosen) < MAX_REFUSED:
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
    """Checks that schedulable services still fit without the chosen nodes, even after a zone outage."""

    def __init__(self, now: Occupancy, keep_zones: bool) -> None:
        self._now = now
        self._waiting: set[str] = set()
        self._waiting = self._without_place(frozenset())
        zones = {node.zone for node in now.nodes if node.zone} if keep_zones else set()
        self._nodes_of = {zone: {node.id for node in now.nodes if node.zone == zone} for zone in zones}
        # A service that can run in only one zone, such as a pinned one, must not exempt the others there.
        lost = {zone: self._without_place(self._nodes_of[zone]) for zone in sorted(zones)}
        self._lost_with = {zone: names for zone, names in lost.items() if names <= _confined_to(now, zone)}

    def shortage(self, gone: Iterable[str]) -> Shortage | None:
        ids = set(gone)
        if services := self._without_place(ids):
            return Shortage(tuple(sorted(services)))
        for zone, lost in self._lost_with.items():
            if services := self._without_place(ids | self._nodes_of[zone]) - lost:
                return Shortage(tuple(sorted(services)), zone)
        return None

    def _without_place(self, gone: Set[str]) -> set[str]:
        """Return the services that would not fit, excluding those that already do not."""
        lacking = {outcome.service for outcome in without_nodes(self._now, gone) if not outcome.fits}
        return lacking - self._waiting


def _confined_to(now: Occupancy, zone: str) -> set[str]:
    """Return the services whose constraints exclude every node outside the zone."""
    outside = [node for node in now.nodes if node.zone != zone]
    return {
        service.name
        for service in now.services
        if service.constraints
        and not any(all(satisfies(node, c) for c in service.constraints) for node in outside)
    }
