"""Count the addresses of an overlay network, as SwarmKit's manager/allocator/network.go allocates them.

A subnet loses three addresses: its first, its last and the gateway. Each task takes one until it exits, and
so does each service's virtual IP. Each node with a task on the network takes one for its load balancer, and
every node takes one on the ingress network, even while it is drained or down.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.plurals import counted

NEARLY_FULL = 0.9
MAX_NEEDED_TO_MOVE = 2
"""The addresses for a replacement task, and for a node that is not on the network yet."""


@dataclass(frozen=True)
class NetworkUse:
    """An overlay network with `size` usable addresses, and what needs them.

    `subnet`: its subnets, separated by commas, or an empty string if Swarm has not allocated one.
    `tasks`: the service ID and node ID of each task with an address. A pending task has no node.
    `virtual_ips`: the IDs of the services with a virtual IP.
    `all_nodes`: for the ingress network, the IDs of all nodes, oldest first.
    `waiting`: by service name, the number of tasks that wait for an address in the state `new`.
    """

    id: str
    name: str
    subnet: str
    size: int
    ingress: bool = False
    tasks: tuple[tuple[str, str], ...] = ()
    virtual_ips: frozenset[str] = frozenset()
    all_nodes: tuple[str, ...] = ()
    waiting: Mapping[str, int] = field(default_factory=dict)

    @property
    def nodes(self) -> frozenset[str]:
        """The IDs of the nodes that need an address. Swarm does not show which of them have one."""
        return frozenset(self.all_nodes if self.ingress else (node for _, node in self.tasks if node))

    @property
    def needed(self) -> int:
        return len(self.tasks) + len(self.virtual_ips) + len(self.nodes)

    @property
    def free(self) -> int:
        """The number of unused addresses. It is negative if that many nodes have none."""
        return self.size - self.needed

    @property
    def nearly_full(self) -> bool:
        return self.needed >= NEARLY_FULL * self.size

    @property
    def title(self) -> str:
        return f"network {self.name}{self.subnet and f' ({self.subnet})'}"

    @property
    def summary(self) -> str:
        """The count in words, such as `3 tasks and 2 nodes need 5 of its 5 addresses`."""
        counts = {"task": len(self.tasks), "virtual IP": len(self.virtual_ips), "node": len(self.nodes)}
        *first, last = [counted(n, noun) for noun, n in counts.items() if n] or ["0 tasks"]
        users = f"{', '.join(first)} and {last}" if first else last
        verb = "needs" if self.needed == 1 else "need"
        return f"{users} {verb} {self.needed} of its {self.size} addresses"

    @property
    def remedy(self) -> str:
        if self.ingress:
            return "See `quorate docs networking enlarge-the-ingress-network`"
        return "Run fewer tasks on it, or use a new network with a larger `ipam.config.subnet`"

    def needed_to_move(self, service: str, destinations: frozenset[str]) -> int:
        """Return the free addresses needed to start a replacement task on one of the destination nodes.

        One task is enough, because each task that stops frees an address for the next. Swarm prefers the
        nodes with the fewest tasks of the service, and the chosen node may have to join the network.
        """
        counts = Counter(node for owner, node in self.tasks if owner == service)
        if not counts:
            return 0
        fewest = min((counts[node] for node in destinations), default=0)
        attached = self.nodes
        joined = self.ingress or any(counts[node] == fewest for node in destinations & attached)
        return 1 if joined else MAX_NEEDED_TO_MOVE
