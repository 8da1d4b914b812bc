"""Select each load balancer node's targets, and the nodes to list in DNS.

Source: "Target group health", with its default of one healthy target.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from quorate_lab.cloud.balancer_views import BalancerNode, BalancerView, ListenerView, TargetView


@dataclass(frozen=True)
class NodePort:
    """One listener's port on one load balancer node, which is the load balancer's presence in a zone."""

    node: BalancerNode
    listener: ListenerView

    @property
    def relayed(self) -> bool:
        """Whether this listener needs a userspace TCP proxy, for TLS, the PROXY protocol or source NAT."""
        listener = self.listener
        changed = listener.protocol == "TLS" or listener.proxy_protocol or not listener.preserves_address
        return changed and "tcp" in listener.transports

    @property
    def reachable(self) -> tuple[TargetView, ...]:
        """The targets that this load balancer node can use: its zone's, or all with cross-zone balancing."""
        targets = self.listener.targets
        cross_zone = self.listener.cross_zone
        return tuple(target for target in targets if cross_zone or target.zone_id == self.node.zone_id)

    @property
    def receivers(self) -> tuple[TargetView, ...]:
        """The load balancer targets that get new connections: the healthy ones, or all if none is healthy."""
        known = tuple(target for target in self.reachable if target.known)
        return tuple(target for target in known if target.trusted) or known

    @property
    def to_reset(self) -> tuple[TargetView, ...]:
        """The load balancer targets whose connections must be reset, except those that still get new ones."""
        receivers = self.receivers
        return tuple(
            target for target in self.reachable if target.ends_connections and target not in receivers
        )


def node_ports(balancer: BalancerView) -> list[NodePort]:
    return [NodePort(node, listener) for node in balancer.nodes for listener in balancer.listeners]


def addresses_in_dns(balancer: BalancerView, lost_zones: Collection[str]) -> tuple[str, ...]:
    """Return the addresses that a load balancer's DNS name resolves to.

    These are its nodes with a healthy target for every listener, or all nodes if there are none.
    """

    def healthy(port: NodePort) -> bool:
        # A failed node leaves DNS when its own zone's targets become unhealthy, even with cross-zone
        # balancing.
        lost = port.node.zone_id in lost_zones
        targets = (target for target in port.reachable if not lost or target.zone_id == port.node.zone_id)
        return any(target.registered and target.trusted for target in targets)

    failed = {port.node for port in node_ports(balancer) if not healthy(port)}
    nodes = [node for node in balancer.nodes if node not in failed] or balancer.nodes
    return tuple(node.address for node in nodes)
