"""The address ranges of Docker's bridge networks, set as `default-address-pools` in the image.

A node cannot reach external hosts in these ranges, so the program rejects networks that overlap them. By
default Docker would also use 172.19.0.0/16 to 172.31.0.0/16 and 192.168.0.0/16, which are common for VPCs.
"""

from __future__ import annotations

from dataclasses import dataclass
from ipaddress import IPv4Network


@dataclass(frozen=True, slots=True)
class BridgePool:
    """A range that Docker splits into subnets of prefix length `size`; `bridge` gets the first."""

    bridge: str
    base: IPv4Network
    size: int


BRIDGE_POOLS = (
    BridgePool("docker0", IPv4Network("172.17.0.0/16"), 16),
    # 32 subnets; the rest are available to `docker network create` on the node.
    BridgePool("docker_gwbridge", IPv4Network("172.18.0.0/16"), 21),
)
