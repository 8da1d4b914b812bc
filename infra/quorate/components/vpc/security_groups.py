"""Security groups for all nodes, for managers, and for interface endpoints.

Rules are separate resources so that groups can reference each other without a cycle. Traffic that no rule
allows is blocked in both directions. Security groups do not filter Amazon's DNS, NTP or instance metadata
services.
"""

from __future__ import annotations

from dataclasses import dataclass

import pulumi
from pulumi_aws import ec2, vpc

from quorate.components.naming import Naming, child, named_child
from quorate.components.vpc.network import ANYWHERE
from quorate.components.vpc.network_ids import NetworkIds
from quorate.contract.port_numbers import (
    CREDENTIALS_PORT,
    GOSSIP_PORT,
    MANAGER_PORT,
    OVERLAY_PORT,
    SAMPLES_PORT,
)
from quorate.settings import Egress, Settings
from quorate.settings.schema.egress import OutboundRule

HTTPS = 443


@dataclass(frozen=True, slots=True)
class Traffic:
    """Traffic from `source` to `to`, each nodes or managers. `port` is None for protocols without ports."""

    name: str
    protocol: str
    port: int | None
    to: str
    why: str
    source: str = "nodes"


SWARM = (
    Traffic("control", "tcp", MANAGER_PORT, "managers", "joining and raft"),
    Traffic("gossip-tcp", "tcp", GOSSIP_PORT, "nodes", "gossip among nodes"),
    Traffic("gossip-udp", "udp", GOSSIP_PORT, "nodes", "gossip among nodes"),
    Traffic("overlay", "udp", OVERLAY_PORT, "nodes", "overlay networks (VXLAN)"),
    Traffic("encrypted-overlay", "50", None, "nodes", "encrypted overlay networks (ESP)"),
)
SAMPLES = Traffic("samples", "tcp", SAMPLES_PORT, "nodes", "samples of tasks", source="managers")
CREDENTIALS = Traffic("credentials", "tcp", CREDENTIALS_PORT, "managers", "credentials of service roles")
DESCRIPTIONS = {
    "nodes": "Every node of the swarm",
    "managers": "Managers, beside the group of all nodes",
    "endpoints": "Interface endpoints to AWS",
}


class Firewall(pulumi.ComponentResource):
    """The security groups and rules. `endpoints` is None if the stack creates no interface endpoints."""

    nodes: ec2.SecurityGroup
    managers: ec2.SecurityGroup
    endpoints: ec2.SecurityGroup | None

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        network: NetworkIds,
        naming: Naming,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:Firewall", name, None, opts)
        self._name = name
        self._naming = naming
        self._vpc = network.vpc
        self.nodes = self._group("nodes")
        self.managers = self._group("managers")
        for traffic in (*SWARM, SAMPLES):
            self._between_nodes(traffic)
        if settings.service_roles:
            self._between_nodes(CREDENTIALS)
        for reader in settings.metrics_from:
            self._samples_to(reader)
        self.endpoints = None
        if settings.egress is not Egress.ENDPOINTS:
            self._out("https", "HTTPS to AWS and registries", cidr_ipv4=ANYWHERE)
        else:
            if settings.network is None:
                self.endpoints = self._group("endpoints")
                self._to_endpoints(self.endpoints)
            else:
                self._to_existing_endpoints(network)
            for service, addresses in network.prefix_lists.items():
                self._out(service, f"HTTPS to {service}", prefix_list_id=addresses)
        for rule in settings.egress_rules:
            self._further(rule)
        self.register_outputs({})

    def _group(self, part: str) -> ec2.SecurityGroup:
        full = f"{self._naming.cluster}-{part}"
        return ec2.SecurityGroup(
            f"{self._name}-{part}",
            name=full,
            description=DESCRIPTIONS[part],
            vpc_id=self._vpc,
            tags=self._naming.tags(full),
            opts=named_child(self),
        )

    def _between_nodes(self, traffic: Traffic) -> None:
        target = self.managers if traffic.to == "managers" else self.nodes
        source = self.managers if traffic.source == "managers" else self.nodes
        vpc.SecurityGroupIngressRule(
            f"{self._name}-{traffic.name}-in",
            security_group_id=target.id,
            referenced_security_group_id=source.id,
            ip_protocol=traffic.protocol,
            from_port=traffic.port,
            to_port=traffic.port,
            description=f"{traffic.why}, from {traffic.source}",
            tags=self._naming.tags(f"{self._naming.cluster}-{traffic.name}-in"),
            opts=child(self),
        )
        vpc.SecurityGroupEgressRule(
            f"{self._name}-{traffic.name}-out",
            security_group_id=source.id,
            referenced_security_group_id=target.id,
            ip_protocol=traffic.protocol,
            from_port=traffic.port,
            to_port=traffic.port,
            description=f"{traffic.why}, to {traffic.to}",
            tags=self._naming.tags(f"{self._naming.cluster}-{traffic.name}-out"),
            opts=child(self),
        )

    def _samples_to(self, reader: str) -> None:
        """Allow a `metricsFrom` source. Workers in that range still have no outbound rule for the port."""
        is_group = reader.startswith("sg-")
        source = self._naming.input(reader)
        vpc.SecurityGroupIngressRule(
            f"{self._name}-samples-from-{reader}",
            security_group_id=self.nodes.id,
            cidr_ipv4=None if is_group else source,
            referenced_security_group_id=source if is_group else None,
            ip_protocol="tcp",
            from_port=SAMPLES_PORT,
            to_port=SAMPLES_PORT,
            description=f"{SAMPLES.why}, from one of metricsFrom",
            tags=self._naming.tags(f"{self._naming.cluster}-samples-from-{reader}"),
            opts=child(self),
        )

    def _to_endpoints(self, endpoints: ec2.SecurityGroup) -> None:
        vpc.SecurityGroupIngressRule(
            f"{self._name}-endpoints-in",
            security_group_id=endpoints.id,
            referenced_security_group_id=self.nodes.id,
            ip_protocol="tcp",
            from_port=HTTPS,
            to_port=HTTPS,
            description="HTTPS, from nodes",
            tags=self._naming.tags(f"{self._naming.cluster}-endpoints-in"),
            opts=child(self),
        )
        self._out("endpoints", "HTTPS to interface endpoints", referenced_security_group_id=endpoints.id)

    def _to_existing_endpoints(self, network: NetworkIds) -> None:
        """Allow HTTPS to the entire VPC, because the existing endpoints' security groups are unknown."""
        for block in network.blocks:
            part = f"endpoints-{block.network_address}-{block.prefixlen}"
            self._out(part, "HTTPS to interface endpoints in the VPC", cidr_ipv4=str(block))

    def _further(self, rule: OutboundRule) -> None:
        """Declare an `egressRules` entry, named by its content so that reordering changes nothing."""
        first, last = rule.ports
        part = f"{rule.protocol}-{first}-{last}-to-{rule.to}"
        kind = rule.to.partition("-")[0]
        destination = self._naming.input(rule.to)
        vpc.SecurityGroupEgressRule(
            f"{self._name}-{part}",
            security_group_id=self.nodes.id,
            cidr_ipv4=destination if kind not in ("pl", "sg") else None,
            prefix_list_id=destination if kind == "pl" else None,
            referenced_security_group_id=destination if kind == "sg" else None,
            ip_protocol=rule.protocol,
            from_port=first,
            to_port=last,
            description=rule.description or "One of egressRules",
            tags=self._naming.tags(f"{self._naming.cluster}-{part}"),
            opts=child(self),
        )

    def _out(
        self,
        part: str,
        description: str,
        cidr_ipv4: str | None = None,
        prefix_list_id: pulumi.Input[str] | None = None,
        referenced_security_group_id: pulumi.Input[str] | None = None,
    ) -> None:
        vpc.SecurityGroupEgressRule(
            f"{self._name}-{part}-out",
            security_group_id=self.nodes.id,
            cidr_ipv4=cidr_ipv4,
            prefix_list_id=prefix_list_id,
            referenced_security_group_id=referenced_security_group_id,
            ip_protocol="tcp",
            from_port=HTTPS,
            to_port=HTTPS,
            description=description,
            tags=self._naming.tags(f"{self._naming.cluster}-{part}-out"),
            opts=child(self),
        )
