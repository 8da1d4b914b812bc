"""Read-only descriptions of load balancers, which the lab uses to forward traffic and check health."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class BalancerNode:
    """A load balancer's node in one Availability Zone."""

    zone_id: str
    address: str
    """The address that clients connect to. It is public for an internet-facing load balancer."""
    private_address: str
    """The node's address in its subnet, from which it connects to targets."""


@dataclass(frozen=True)
class TargetView:
    """A read-only description of a running instance that is or was registered in a target group."""

    instance_id: str
    zone_id: str
    address: str
    port: int
    health_port: int
    state: str
    """The API's target state: initial, healthy, unhealthy, draining, or unused once draining has finished."""
    registered: bool
    known: bool
    """Whether load balancer nodes treat the target as registered. This lags behind deregistration."""
    trusted: bool
    """Whether load balancer nodes treat the target as healthy. This lags behind failed health checks."""
    ends_connections: bool
    """Whether the target's existing connections must be reset."""


@dataclass(frozen=True)
class HealthCheckView:
    """A target group's health check: HTTP if `path` is set, otherwise TCP. Times are in seconds."""

    path: str | None
    codes: str
    """The HTTP status codes that count as success, in AWS's format: `200,202` or `200-399`."""
    interval: float
    timeout: float


@dataclass(frozen=True)
class ListenerView:
    """One port of a load balancer, with the target group that it forwards to."""

    port: int
    protocol: str
    """TCP, TLS, UDP or TCP_UDP."""
    target_group: str
    """The target group's ARN."""
    preserves_address: bool
    proxy_protocol: bool
    cross_zone: bool
    check: HealthCheckView
    targets: tuple[TargetView, ...]
    certificate: bytes | None = field(default=None, repr=False)
    """Key and certificate of a TLS listener, as PEM."""
    alpn_protocols: tuple[str, ...] = ()
    """The protocols that a TLS listener negotiates, in order of preference."""

    @property
    def transports(self) -> tuple[str, ...]:
        """The listener's transport protocols: `tcp`, `udp` or both."""
        return tuple(self.protocol.replace("TLS", "TCP").lower().split("_"))


@dataclass(frozen=True)
class BalancerView:
    """A read-only description of one Network Load Balancer, with its nodes and listeners."""

    name: str
    dns_name: str
    scheme: str
    security_groups: tuple[str, ...]
    nodes: tuple[BalancerNode, ...]
    listeners: tuple[ListenerView, ...]
