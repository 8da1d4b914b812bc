"""Model the nodes that a pool would launch next, their capacity, and the pool's headroom."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import count

from quorate.placement.filters import NodeLoad, suits
from quorate.placement.inputs import NodeInfo, Service


@dataclass(frozen=True)
class Offer:
    """A pool that can grow by `room` nodes, each at `price`.

    `templates`: a new node for each available zone.
    `sizes`: instance counts by zone.
    `members`: the IDs of the pool's nodes.
    `launched`: the zones of instances that have not joined yet.
    `unlaunched`: the number of instances requested but not launched.
    `avoided`: use this pool only as a last resort.
    """

    pool: str
    price: float
    templates: Mapping[str, NodeInfo]
    room: int
    sizes: Mapping[str, int] = field(default_factory=dict)
    members: frozenset[str] = frozenset()
    launched: tuple[str, ...] = ()
    unlaunched: int = 0
    headroom: bool = False
    zone_headroom: bool = False
    avoided: bool = False

    @property
    def expected(self) -> int:
        """The number of requested nodes that have not joined yet."""
        return len(self.launched) + self.unlaunched

    def coming(self, services: Iterable[Service]) -> Iterator[NodeLoad]:
        """Yield the expected nodes, followed by an infinite sequence of future ones.

        Auto Scaling launches into the zone with the fewest instances. Each node starts with its global tasks.
        """
        empty = self.empty_nodes(services)
        launched = [zone for zone in sorted(self.launched) if zone in empty]
        sizes = Counter(self.sizes)
        for number in count() if empty else ():
            if number < len(launched):
                zone = launched[number]
            else:
                zone = min(empty, key=lambda zone: (sizes[zone], zone))
                sizes[zone] += 1
            load = empty[zone].copy()
            load.node = replace(load.node, id=f"{self.pool} {number}")
            yield load

    def empty_nodes(self, services: Iterable[Service]) -> dict[str, NodeLoad]:
        """Return a new node for each zone, running only global services."""
        everywhere = [service for service in services if service.replicas is None]
        loads = {zone: NodeLoad(node) for zone, node in self.templates.items()}
        for load in loads.values():
            for service in everywhere:
                if takes(load, service):
                    load.take(service)
        return loads

    def largest_task(self, services: Iterable[Service]) -> Service | None:
        """Return the reservations of the task that uses the largest fraction of a node in this pool.

        Return None if no task can run in the pool.
        """
        services = list(services)
        empty = self.empty_nodes(services).values()
        shares = (
            (
                max(service.cpus / (load.node.cpus or 1), service.memory / (load.node.memory or 1)),
                service.name,
                service,
            )
            for service in services
            if service.replicas
            for load in empty
            if takes(load, service)
        )
        largest = max(shares, key=lambda share: share[:2], default=None)
        if largest is None:
            return None
        return Service("", largest[2].name, 1, largest[2].cpus, largest[2].memory)


def takes(load: NodeLoad, service: Service) -> bool:
    """Return whether the node can run another task of the service."""
    return load.has_room(service) and suits(load.node, service)
