"""The sizes of the overlay networks that Swarm allocates from `overlayCidr`."""

from __future__ import annotations

from ipaddress import IPv4Network

DEFAULT_PREFIX = 24
"""The prefix length of a network without its own subnet, and of the ingress network of older swarms."""
LARGEST_INGRESS_PREFIX = 16
RESERVED_ADDRESSES = 3
"""The first and last address of a subnet, and its gateway."""
NO_INGRESS = "node-without-ingress"
"""The code of the warning about a node without an ingress address. Its subject is the instance ID."""


def usable_addresses(prefix: int) -> int:
    """Return how many tasks, virtual IPs and nodes a subnet with this prefix length can hold."""
    return max(0, (1 << (32 - prefix)) - RESERVED_ADDRESSES)


def ingress_subnet(overlay_cidr: IPv4Network) -> IPv4Network:
    """Return a new swarm's ingress subnet: the first quarter of the pool, and at most a /16.

    Swarm allocates from the start of the pool, so subnets that users choose are least likely to be there.
    """
    prefix = min(32, max(LARGEST_INGRESS_PREFIX, overlay_cidr.prefixlen + 2))
    return IPv4Network((overlay_cidr.network_address, prefix))
