"""Security groups for all nodes, for managers, and for interface endpoints.

Rules are separate resources so that groups can reference each other without a cycle. Traffic that no rule
allows is blocked in both directions. Security groups do not filter Amazon's DNS, NTP or instance metadata
services.
"""

from __future__ import annotations

from dataclasses import dataclass

import pulumi
from pulumi_aws import ec2

from quorate.components.naming import Naming
from quorate.components.vpc.group_rules import Ports, Scope
from quorate.components.vpc.network import ANYWHERE
from quorate.components.vpc.network_ids import NetworkIds
from quorate.contract.port_numbers import (
    CREDENTIALS_PORT,
    GOSSIP_PORT,
    MANAGER_PORT,
    OVERLAY_PORT,
    SAMPLES_PORT,
)
from quorate.settings import Settings
from quorate.settings.schema.cluster import Egress
from quorate.settings.schema.egress import OutboundRule

HTTPS = 443
_HTTPS = Ports("tcp", HTTPS)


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
        self._scope = Scope(self, naming, name, naming.cluster)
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
        return self._scope.part(part).group(DESCRIPTIONS[part], self._vpc)

    def _between_nodes(self, traffic: Traffic) -> None:
        target = self.managers if traffic.to == "managers" else self.nodes
        source = self.managers if traffic.source == "managers" else self.nodes
        ports = Ports(traffic.protocol, traffic.port)
        inbound = f"{traffic.why}, from {traffic.source}"
        outbound = f"{traffic.why}, to {traffic.to}"
        self._scope.part(traffic.name).between(source, target, ports, inbound, outbound)

    def _samples_to(self, reader: str) -> None:
        """Allow a `metricsFrom` source. Workers in that range still have no outbound rule for the port."""
        rule = self._scope.part(f"samples-from-{reader}")
        description = f"{SAMPLES.why}, from one of metricsFrom"
        rule.inbound(self.nodes, Ports("tcp", SAMPLES_PORT), description, **self._peer(reader))

    def _to_endpoints(self, endpoints: ec2.SecurityGroup) -> None:
        rules = self._scope.part("endpoints")
        rules.between(self.nodes, endpoints, _HTTPS, "HTTPS, from nodes", "HTTPS to interface endpoints")

    def _to_existing_endpoints(self, network: NetworkIds) -> None:
        """Allow HTTPS to the entire VPC, because the existing endpoints' security groups are unknown."""
        for block in network.blocks:
            part = f"endpoints-{block.network_address}-{block.prefixlen}"
            self._out(part, "HTTPS to interface endpoints in the VPC", cidr_ipv4=str(block))

    def _further(self, rule: OutboundRule) -> None:
        """Declare an `egressRules` entry, named by its content so that reordering changes nothing."""
        first, last = rule.ports
        scope = self._scope.part(f"{rule.protocol}-{first}-{last}-to-{rule.to}")
        description = rule.description or "One of egressRules"
        scope.outbound(self.nodes, Ports(rule.protocol, first, last), description, **self._peer(rule.to))

    def _out(self, part: str, description: str, **target: pulumi.Input[str]) -> None:
        self._scope.part(f"{part}-out").outbound(self.nodes, _HTTPS, description, **target)

    def _peer(self, peer: str) -> dict[str, pulumi.Input[str]]:
        """Return the argument that names a prefix list, a security group or a CIDR block in a rule."""
        arguments = {"pl": "prefix_list_id", "sg": "referenced_security_group_id"}
        return {arguments.get(peer.partition("-")[0], "cidr_ipv4"): self._naming.input(peer)}
