"""The load balancers' security group and its rules to the nodes.

Nodes accept published ports only from this group. The reference also works with client IP preservation
(docs/maintainers/aws-assumptions.md). Clients therefore cannot reach a node directly or forge a PROXY
protocol header.
"""

from __future__ import annotations

import pulumi
from pulumi_aws import ec2

from quorate.components.naming import Naming
from quorate.components.vpc.group_rules import Ports, Scope
from quorate.components.vpc.network_ids import NetworkIds
from quorate.settings import Settings
from quorate.settings.network.load_balancers import health_probe, source_networks


class IngressFirewall(pulumi.ComponentResource):
    """The security group and its rules. Rules are named by content, so an update never duplicates one."""

    group: ec2.SecurityGroup

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        network: NetworkIds,
        nodes: ec2.SecurityGroup,
        naming: Naming,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:IngressFirewall", name, None, opts)
        scope = Scope(self, naming, naming.logical("ingress"), f"{naming.cluster}-ingress")
        self.group = scope.group("The load balancers in front of the nodes", network.vpc)
        for listener in settings.ingress:
            ports = Ports(listener.transport, listener.port)
            for source in source_networks(listener, network.blocks):
                rule = scope.part(f"{listener.transport}-{listener.port}-from-{source}")
                rule.inbound(self.group, ports, "A listener, from its clients", cidr_ipv4=str(source))
        targets = {(listener.transport, listener.target_port) for listener in settings.ingress}
        checks = {("tcp", health_probe(listener).port) for listener in settings.ingress}
        inbound = "Target port or health check, from load balancers"
        outbound = "Target port or health check, to nodes"
        for protocol, port in sorted(targets | checks):
            rules = scope.part(f"{protocol}-{port}")
            rules.between(self.group, nodes, Ports(protocol, port), inbound, outbound)
        self.register_outputs({})
