"""Keeps the leader's address count current, without listing tasks in every pass."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from quorate.placement.addresses import NetworkUse
from quorate.swarm.docker.networks import Networks
from quorate.swarm.state.networks import AddressCount
from quorate.swarm.state.snapshot import Node

COUNT_SECONDS = 30.0
SHORTAGE_SECONDS = 10.0  # the interval while a network is nearly full
IDLE_SHARE = 0.002  # maximum share of the leader's time spent on periodic counts
SHORTAGE_SHARE = 0.01  # the same while a network is nearly full
JOIN_SHARE = 0.1  # the same while nodes join


@dataclass
class AddressCounter:
    """The leader's count of overlay addresses, refreshed periodically and when a node joins.

    `count` is None before the first read, and after a failed one.
    """

    networks: Networks
    clock: Callable[[], float]
    count: AddressCount | None = None
    _counted_at: float = float("-inf")
    _duration: float = 0.0
    _counted_nodes: frozenset[str] = frozenset()
    _without_ingress: frozenset[str] = frozenset()

    def refresh(self, nodes: Sequence[Node], *, force: bool = False) -> None:
        """Count again if it is due or forced."""
        began = self.clock()
        ids = frozenset(node.id for node in nodes if node.ready)
        joined = not ids.issubset(self._counted_nodes)
        if not force and began < self._counted_at + self._interval(joined=joined):
            return
        self.count = None
        count = AddressCount(self.networks.count())
        self._without_ingress = self._find_without_ingress(count.ingress, nodes)
        self.count = AddressCount(count.networks, self._without_ingress)
        self._counted_at = began
        self._duration = self.clock() - began
        self._counted_nodes = ids

    def _interval(self, *, joined: bool) -> float:
        if self.count is None:
            return 0.0
        if joined:
            return self._duration / JOIN_SHARE
        if self.count.without_ingress or any(network.nearly_full for network in self.count.networks):
            return max(SHORTAGE_SECONDS, self._duration / SHORTAGE_SHARE)
        return max(COUNT_SECONDS, self._duration / IDLE_SHARE)

    def _find_without_ingress(self, ingress: NetworkUse | None, nodes: Sequence[Node]) -> frozenset[str]:
        """Return the nodes that joined while the ingress network was full, and are still not on it.

        The count shows how many there are, and the network's gossip peers show which. Gossip alone is not
        enough, because it lags and can be partitioned. Swarm retries only when a node is updated or gets a
        task, so a node can stay without an address after others were freed.
        """
        if ingress is None or not ingress.size:
            return frozenset()
        shortfall = max(0, -ingress.free)
        if not shortfall and not self._without_ingress:
            return frozenset()
        peers = self.networks.peers(ingress.id)
        absent = {node.id for node in nodes if node.ready and node.address not in peers}
        newest_first = [node for node in reversed(ingress.all_nodes) if node in absent]
        still_absent = self._without_ingress & absent
        return frozenset(newest_first[:shortfall]) | still_absent
