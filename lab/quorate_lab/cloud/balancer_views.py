"""Snapshots of load balancers for the rest of the lab."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class BalancerNode:
    """The part of a load balancer that is in one zone."""

    zone_id: str
    address: str
    """The address that clients reach: a public one where the load balancer faces the internet."""
    private_address: str
    """The address in its subnet, from which it asks targets."""


@dataclass(frozen=True)
class TargetView:
    """One running instance that is registered in a target group, or was."""

    instance_id: str
    zone_id: str
    address: str
    port: int
    health_port: int
    state: str
    """The API's word: initial, healthy, unhealthy, draining, and unused when the draining is over."""
    registered: bool
    known: bool
    """Whether the nodes take it for registered, which they do for a while after its deregistration."""
    trusted: bool
    """Whether the nodes take it for healthy, which they do for a while after it no longer is."""
    ends_connections: bool
    """Whether the connections that it has are to be reset."""


@dataclass(frozen=True)
class HealthCheckView:
    """The check of a target group: by HTTP where it has a `path`, else by TCP. Times are seconds."""

    path: str | None
    codes: str
    """The good statuses as AWS writes them: `200,202`, `200-399`."""
    interval: float
    timeout: float


@dataclass(frozen=True)
class ListenerView:
    """One port of a load balancer, with the target group that it forwards to."""

    port: int
    protocol: str
    """TCP, TLS, UDP or TCP_UDP."""
    target_group: str
    """The ARN."""
    preserves_address: bool
    proxy_protocol: bool
    cross_zone: bool
    check: HealthCheckView
    targets: tuple[TargetView, ...]
    certificate: bytes | None = field(default=None, repr=False)
    """Key and certificate of a TLS listener, as PEM."""

    @property
    def transports(self) -> tuple[str, ...]:
        """The protocols of its packets: `tcp`, `udp` or both."""
        return tuple(self.protocol.replace("TLS", "TCP").lower().split("_"))


@dataclass(frozen=True)
class BalancerView:
    """One Network Load Balancer."""

    name: str
    dns_name: str
    scheme: str
    security_groups: tuple[str, ...]
    nodes: tuple[BalancerNode, ...]
    listeners: tuple[ListenerView, ...]
