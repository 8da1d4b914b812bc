"""A Network Load Balancer with one node in each subnet.

As on AWS, a node is a network interface ("Network Load Balancers", "Availability Zones"). EC2 therefore
rejects deleting its subnet or security group, or detaching the gateway of an internet-facing load balancer.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from ipaddress import IPv4Network
from typing import Any

from moto.ec2.models import EC2Backend
from moto.ec2.models.elastic_network_interfaces import NetworkInterface
from moto.ec2.models.subnets import Subnet
from moto.elbv2.models import FakeLoadBalancer
from moto.moto_api._internal import mock_random

from quorate_lab.cloud.elb.instance_targets import CROSS_ZONE

INTERNET_FACING = "internet-facing"
PROTECTION = "deletion_protection.enabled"
ZONAL_SHIFT = "zonal_shift.config.enabled"
PUBLIC_ADDRESSES = IPv4Network("192.0.2.0/24")
"""Addresses for internet-facing nodes, from a range reserved for documentation (RFC 5737)."""


class NetworkBalancer(FakeLoadBalancer):
    """moto's load balancer, extended with AWS's ARN format, DNS name and network interfaces."""

    def __init__(
        self, ec2: EC2Backend, name: str, scheme: str, subnets: Sequence[Subnet], security_groups: list[str]
    ) -> None:
        own_id = mock_random.get_random_hex(length=16)
        region = ec2.region_name
        super().__init__(
            name=name,
            security_groups=security_groups,
            subnets=[],
            vpc_id=subnets[0].vpc_id,
            arn=f"arn:{ec2.partition}:elasticloadbalancing:{region}:{ec2.account_id}"
            f":loadbalancer/net/{name}/{own_id}",
            dns_name=f"{name.lower()}-{own_id}.elb.{region}.amazonaws.com",
            state="provisioning",
            scheme=scheme,
            loadbalancer_type="network",
        )
        self.attrs = {
            PROTECTION: "false",
            CROSS_ZONE: "false",
            "access_logs.s3.enabled": "false",
            "access_logs.s3.bucket": "",
            "access_logs.s3.prefix": "",
            "dns_record.client_routing_policy": "any_availability_zone",
            ZONAL_SHIFT: "false",
        }
        self._ec2 = ec2
        self.nodes: dict[str, NetworkInterface] = {}
        """Each node's network interface, by subnet ID."""
        self.occupy(subnets)

    @property
    def zone_ids(self) -> list[str]:
        return [str(subnet.availability_zone_id) for subnet in self.subnets]

    def occupy(self, subnets: Sequence[Subnet]) -> None:
        """Give the load balancer a network interface in each of these subnets, and delete its others."""
        for subnet in subnets:
            if subnet.id not in self.nodes:
                self.nodes[subnet.id] = self._make_node(subnet)
        for subnet_id in self.nodes.keys() - {subnet.id for subnet in subnets}:
            self._ec2.delete_network_interface(self.nodes.pop(subnet_id).id)
        self.subnets = list(subnets)

    def take_security_groups(self, group_ids: list[str]) -> None:
        """Replace the security groups on all of the load balancer's network interfaces."""
        self.security_groups = group_ids
        for node in self.nodes.values():
            node._group_set = [self._ec2.get_security_group_from_id(group_id) for group_id in group_ids]

    def _make_node(self, subnet: Subnet) -> NetworkInterface:
        any_address: Any = None
        description = f"ELB {self.arn.partition(':loadbalancer/')[2]}"
        node = self._ec2.create_network_interface(
            subnet, any_address, group_ids=self.security_groups, description=description
        )
        node.interface_type = "network_load_balancer"
        node.requester_managed = True
        node.status = "in-use"
        node.public_ip = next(self._free_public_addresses()) if self.scheme == INTERNET_FACING else None
        return node

    def _free_public_addresses(self) -> Iterator[str]:
        taken = {interface.public_ip for interface in self._ec2.enis.values()}
        return (address for address in map(str, PUBLIC_ADDRESSES.hosts()) if address not in taken)
