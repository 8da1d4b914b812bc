"""Select each load balancer node's targets, and the nodes to list in DNS.

Source: "Target group health", with its default of one healthy target.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from quorate_lab.cloud.balancer_views import BalancerNode, BalancerView, ListenerView, TargetView


@dataclass(frozen=True)
class NodePort:
    """One listener on one node."""

    node: BalancerNode
    listener: ListenerView

    @property
    def relayed(self) -> bool:
        """Whether its TCP connections change in more than their destination, and so pass the relay."""
        listener = self.listener
        changed = listener.protocol == "TLS" or listener.proxy_protocol or not listener.preserves_address
        return changed and "tcp" in listener.transports

    @property
    def reachable(self) -> tuple[TargetView, ...]:
        """The targets of its own zone, or with cross-zone load balancing those of all."""
        targets, everywhere = self.listener.targets, self.listener.cross_zone
        return tuple(one for one in targets if everywhere or one.zone_id == self.node.zone_id)

    @property
    def receivers(self) -> tuple[TargetView, ...]:
        """The targets that get new connections: the healthy ones, and all if none is (it fails open)."""
        known = tuple(one for one in self.reachable if one.known)
        return tuple(one for one in known if one.trusted) or known

    @property
    def to_reset(self) -> tuple[TargetView, ...]:
        """The targets whose connections end; not those of a target that still gets new ones."""
        receivers = self.receivers
        return tuple(one for one in self.reachable if one.ends_connections and one not in receivers)


def node_ports(balancer: BalancerView) -> list[NodePort]:
    return [NodePort(node, listener) for node in balancer.nodes for listener in balancer.listeners]


def addresses_in_dns(balancer: BalancerView, lost_zones: Collection[str]) -> tuple[str, ...]:
    """Returns the addresses of the nodes that have a healthy target for every listener; else of all nodes."""

    def healthy(port: NodePort) -> bool:
        # A lost node is missed together with the targets of its zone, whatever it could reach before.
        lost = port.node.zone_id in lost_zones
        targets = (one for one in port.reachable if not lost or one.zone_id == port.node.zone_id)
        return any(one.registered and one.trusted for one in targets)

    failed = {port.node for port in node_ports(balancer) if not healthy(port)}
    nodes = [node for node in balancer.nodes if node not in failed] or balancer.nodes
    return tuple(node.address for node in nodes)
