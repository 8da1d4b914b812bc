"""Interface endpoints to AWS in every zone, for private nodes without a NAT gateway."""

from __future__ import annotations

import pulumi
from pulumi_aws import ec2

from quorate.components.iam.perimeter import endpoint_policy
from quorate.components.naming import Naming, child
from quorate.components.vpc.network import Network
from quorate.settings import Settings
from quorate.settings.network.endpoints import interface_services
from quorate.settings.validation.region import Region


class InterfaceEndpoints(pulumi.ComponentResource):
    """An endpoint with private DNS for each required or configured service."""

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        network: Network,
        security_group: ec2.SecurityGroup,
        region: Region,
        naming: Naming,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:InterfaceEndpoints", name, None, opts)
        for service in interface_services(settings):
            part = service.replace(".", "-")
            ec2.VpcEndpoint(
                f"{name}-{part}",
                vpc_id=network.vpc.id,
                service_name=f"com.amazonaws.{region.name}.{service}",
                vpc_endpoint_type="Interface",
                subnet_ids=[subnet.id for subnet in network.private.values()],
                security_group_ids=[security_group.id],
                private_dns_enabled=True,
                policy=endpoint_policy(service, settings, region),
                tags=naming.tags(f"{naming.cluster}-{part}"),
                opts=child(self),
            )
        self.register_outputs({})
