"""Subnets that allocate addresses sequentially and skip the reserved ones."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv4Network
from typing import Any

from moto.ec2.exceptions import EC2ClientError
from moto.ec2.models.subnets import Subnet as MotoSubnet

RESERVED_AT_START = 4
"""Network, router, DNS, and one for future use (VPC User Guide, "Subnet CIDR blocks")."""


class RoundRobinSubnet(MotoSubnet):
    """A subnet that reuses a released address only after all other addresses.

    AWS picks any free address. Immediate reuse would make a new node look like the old one to its peers.
    """

    _last: int | None = None

    def get_available_subnet_ip(self, instance: Any) -> str:
        network = IPv4Network(str(self.cidr_block))
        first = int(network.network_address) + RESERVED_AT_START
        size = network.num_addresses - RESERVED_AT_START - 1
        start = 0 if self._last is None else self._last - first + 1
        for step in range(size):
            candidate = first + (start + step) % size
            address = IPv4Address(candidate)
            if str(address) not in self._subnet_ips and address not in self._reserved_ips:
                self._last = candidate
                self._subnet_ips[str(address)] = instance
                return str(address)
        raise EC2ClientError(
            "InsufficientFreeAddressesInSubnet",
            f"There are not enough free addresses in subnet '{self.id}' to satisfy the requested number of "
            "instances.",
        )

    def get_filter_value(self, filter_name: str, method_name: str | None = None) -> Any:
        if filter_name in ("availability-zone-id", "availabilityZoneId"):
            return self.availability_zone_id
        return super().get_filter_value(filter_name, method_name)
