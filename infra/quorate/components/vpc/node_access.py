"""The security group of an AWS service that only the cluster's nodes may reach."""

from __future__ import annotations

from dataclasses import dataclass

import pulumi
from pulumi_aws import ec2

from quorate.components.naming import Naming
from quorate.components.vpc.group_rules import Ports, Scope
from quorate.components.vpc.network_ids import NetworkIds


@dataclass(frozen=True)
class ServicePort:
    """`name` follows the cluster's name in the group's. The other strings appear in descriptions."""

    name: str
    port: int
    protocol: str
    servers: str
    description: str


def open_to_nodes(
    parent: pulumi.Resource,
    name: str,
    service: ServicePort,
    *,
    nodes: ec2.SecurityGroup,
    network: NetworkIds,
    naming: Naming,
) -> ec2.SecurityGroup:
    """Declare the group, its only ingress rule, and the nodes' egress rule."""
    scope = Scope(parent, naming, name, f"{naming.cluster}-{service.name}")
    group = scope.group(service.description, network.vpc)
    inbound = f"{service.protocol}, from nodes"
    outbound = f"{service.protocol}, to {service.servers}"
    scope.between(nodes, group, Ports("tcp", service.port), inbound, outbound)
    return group
