"""Derive load balancers, source networks and health checks from the listeners."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from ipaddress import IPv4Network

from quorate.contract.listeners import HEALTH_PATH
from quorate.contract.port_numbers import HEALTH_PORT, PROXY_HEALTH_PORT
from quorate.settings.network.cidrs import PRIVATE_RANGES
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.ingress import FROM_INTERNET, FROM_VPC, ClientAddress, ListenerKeys

EVERY_ADDRESS = IPv4Network("0.0.0.0/0")


class Scheme(StrEnum):
    """A load balancer scheme."""

    INTERNET_FACING = "internet-facing"
    INTERNAL = "internal"


@dataclass(frozen=True, slots=True)
class HealthProbe:
    """A health check's port and HTTP path. The path is empty for a TCP check."""

    port: int
    path: str


def scheme_of(listener: ListenerKeys) -> Scheme:
    """Return the scheme of a listener's load balancer.

    Clients in the VPC reach an internet-facing load balancer from their NAT gateway's public address. A
    listener for private addresses therefore needs an internal one.
    """
    return scheme_for(source_networks(listener, ()))


def scheme_for(sources: Iterable[IPv4Network]) -> Scheme:
    """Return the scheme for these client networks. The VPC's own networks are always private."""
    private = all(
        any(network.subnet_of(private_range) for private_range in PRIVATE_RANGES) for network in sources
    )
    return Scheme.INTERNAL if private else Scheme.INTERNET_FACING


def schemes(settings: Settings) -> tuple[Scheme, ...]:
    """Return the schemes that the stack needs, internet-facing first."""
    needed = set(map(scheme_of, settings.ingress))
    return tuple(scheme for scheme in Scheme if scheme in needed)


def has_zonal_shift(settings: Settings, scheme: Scheme) -> bool:
    """Return whether any listener of a load balancer enables zonal shift."""
    return any(listener.zonal_shift and scheme_of(listener) is scheme for listener in settings.ingress)


def source_networks(listener: ListenerKeys, vpc: Sequence[IPv4Network]) -> tuple[IPv4Network, ...]:
    """Return the unique networks that can connect. `vpc` lists the VPC's CIDR blocks."""
    named = {FROM_INTERNET: (EVERY_ADDRESS,), FROM_VPC: vpc}
    found = (named[source] if source in named else (IPv4Network(source),) for source in listener.sources)
    return tuple(dict.fromkeys(network for networks in found for network in networks))


def health_probe(listener: ListenerKeys) -> HealthProbe:
    """Return the listener's custom health check, or the default check of the health service."""
    if listener.health is not None:
        return HealthProbe(listener.health.port or listener.target_port, listener.health.path)
    with_header = listener.client_address is ClientAddress.PROXY_PROTOCOL
    return HealthProbe(PROXY_HEALTH_PORT if with_header else HEALTH_PORT, HEALTH_PATH)


def target_pools(settings: Settings, listener: ListenerKeys) -> tuple[str, ...]:
    """Return the names of the pools whose workers are a listener's targets, in the order of `workers`."""
    return tuple(pool.name for pool in settings.workers if not listener.pools or pool.name in listener.pools)


def target_group_key(listener: ListenerKeys) -> str:
    """Return a target group's immutable properties. A different key requires a new target group."""
    return f"{listener.name} {scheme_of(listener)} {listener.transport} {listener.target_port}"


def name_digest(cluster: str, key: str) -> str:
    """Return the hash that ends the name of a load balancer, whose key is its scheme, or a target group."""
    return hashlib.sha256(f"{cluster} {key}".encode()).hexdigest()[:8]
