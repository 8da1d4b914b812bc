"""Facts about an existing VPC."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Network

from quorate.contract.zone_types import ZoneId


@dataclass(frozen=True, slots=True)
class SubnetFacts:
    """A subnet. `free` is the number of available addresses."""

    vpc_id: str
    zone: ZoneId
    block: IPv4Network
    free: int


@dataclass(frozen=True, slots=True)
class RouteFacts:
    """A subnet's route table and the target of its default route, which is empty if there is none."""

    table_id: str
    target: str


@dataclass(frozen=True, slots=True)
class NatFacts:
    """A NAT gateway. `zone` is None if the gateway is regional or its zone is unknown."""

    state: str
    zone: ZoneId | None


@dataclass(frozen=True, slots=True)
class EndpointFacts:
    """An available endpoint: a gateway's route tables, or whether an interface has private DNS."""

    route_tables: frozenset[str]
    private_dns: bool


@dataclass(frozen=True, slots=True)
class VpcFacts:
    """A VPC. In the maps, None means that a resource does not exist, and a missing key means unknown."""

    blocks: tuple[IPv4Network, ...]
    """The CIDR blocks, primary first."""
    resolves_names: bool
    has_host_names: bool = True
    prefix_lists: Mapping[str, str] = field(default_factory=dict)
    """The prefix list ID of each gateway service, with egress: endpoints."""
    subnets: Mapping[str, SubnetFacts | None] = field(default_factory=dict)
    routes: Mapping[ZoneId, RouteFacts] = field(default_factory=dict)
    """The routes of each zone's private subnet."""
    public_routes: Mapping[ZoneId, RouteFacts] = field(default_factory=dict)
    """The routes of each zone's public subnet, if a load balancer uses it."""
    nat_gateways: Mapping[str, NatFacts | None] = field(default_factory=dict)
    endpoints: Mapping[str, EndpointFacts | None] = field(default_factory=dict)
    """By service, with egress: endpoints."""
