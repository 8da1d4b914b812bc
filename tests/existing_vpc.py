"""A VPC that Quorate does not own, created with boto3, and a snapshot of its state in EC2."""

from __future__ import annotations

import json
from typing import Any

ZONES = ("use1-az1", "use1-az2", "use1-az4")
ANYWHERE = "0.0.0.0/0"
RESOURCE_KINDS = (
    *("vpcs", "subnets", "route_tables", "internet_gateways", "nat_gateways", "addresses", "vpc_endpoints"),
    *("security_groups", "security_group_rules", "network_interfaces", "network_acls", "flow_logs"),
    "dhcp_options",
)


class ForeignVpc:
    """A VPC with a public and a private subnet per zone. The private route tables start empty."""

    def __init__(self, ec2: Any, prefix: str = "10.40", zones: tuple[str, ...] = ZONES) -> None:
        self.ec2 = ec2
        self.id = ec2.create_vpc(CidrBlock=f"{prefix}.0.0/16")["Vpc"]["VpcId"]
        ec2.create_tags(Resources=[self.id], Tags=[{"Key": "owner", "Value": "another team"}])
        self.internet = ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
        ec2.attach_internet_gateway(InternetGatewayId=self.internet, VpcId=self.id)
        self.public = {zone: self.subnet(zone, f"{prefix}.{n}.0/24") for n, zone in enumerate(zones)}
        self.private = {zone: self.subnet(zone, f"{prefix}.{n + 10}.0/24") for n, zone in enumerate(zones)}
        self.route(self.table(*self.public.values()), GatewayId=self.internet)
        self.tables = {zone: self.table(subnet) for zone, subnet in self.private.items()}

    @property
    def network(self) -> dict[str, Any]:
        """The `network` configuration value that selects this VPC."""
        subnets = {
            zone: {"private": self.private[zone], "public": self.public[zone]} for zone in self.private
        }
        return {"vpcId": self.id, "subnets": subnets}

    def subnet(self, zone: str, block: str) -> str:
        response = self.ec2.create_subnet(VpcId=self.id, CidrBlock=block, AvailabilityZoneId=zone)
        return str(response["Subnet"]["SubnetId"])

    def table(self, *subnets: str) -> str:
        table = self.ec2.create_route_table(VpcId=self.id)["RouteTable"]["RouteTableId"]
        for subnet in subnets:
            self.ec2.associate_route_table(RouteTableId=table, SubnetId=subnet)
        return str(table)

    def route(self, table: str, **target: str) -> None:
        self.ec2.create_route(RouteTableId=table, DestinationCidrBlock=ANYWHERE, **target)

    def nat_gateway(self, zone: str) -> str:
        address = self.ec2.allocate_address(Domain="vpc")["AllocationId"]
        response = self.ec2.create_nat_gateway(SubnetId=self.public[zone], AllocationId=address)
        return str(response["NatGateway"]["NatGatewayId"])

    def with_nat_gateways(self) -> ForeignVpc:
        for zone, table in self.tables.items():
            self.route(table, NatGatewayId=self.nat_gateway(zone))
        return self

    def endpoint(self, service: str, **overrides: Any) -> None:
        """Create a gateway endpoint for all private subnets, or an interface endpoint in each of them."""
        defaults: dict[str, Any] = {"VpcEndpointType": "Gateway", "RouteTableIds": list(self.tables.values())}
        if service not in ("s3", "dynamodb"):
            subnets = list(self.private.values())
            defaults = {"VpcEndpointType": "Interface", "SubnetIds": subnets, "PrivateDnsEnabled": True}
        name = f"com.amazonaws.us-east-1.{service}"
        self.ec2.create_vpc_endpoint(VpcId=self.id, ServiceName=name, **defaults | overrides)

    def description(self) -> dict[str, Any]:
        """Return every network resource in the region, with all attributes and tags."""
        snapshot: dict[str, Any] = {}
        for kind in RESOURCE_KINDS:
            listed = getattr(self.ec2, f"describe_{kind}")()[kind.title().replace("_", "")]
            snapshot[kind] = sorted(json.dumps(resource, sort_keys=True, default=str) for resource in listed)
        for name in ("EnableDnsSupport", "EnableDnsHostnames"):
            snapshot[name] = self.ec2.describe_vpc_attribute(VpcId=self.id, Attribute=f"e{name[1:]}")[name]
        return snapshot
