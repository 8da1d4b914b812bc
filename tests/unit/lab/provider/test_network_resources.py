"""The provider's network resource types, checked with boto3."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest

VPC = "aws:ec2/vpc:Vpc"
SUBNET = "aws:ec2/subnet:Subnet"
IGW = "aws:ec2/internetGateway:InternetGateway"
EIP = "aws:ec2/eip:Eip"
NAT = "aws:ec2/natGateway:NatGateway"
TABLE = "aws:ec2/routeTable:RouteTable"
ROUTE = "aws:ec2/route:Route"
ASSOCIATION = "aws:ec2/routeTableAssociation:RouteTableAssociation"
ENDPOINT = "aws:ec2/vpcEndpoint:VpcEndpoint"

Boto = Callable[[str], Any]


def tags_of(found: dict[str, Any]) -> dict[str, str]:
    return {tag["Key"]: tag["Value"] for tag in found["Tags"]}


@pytest.fixture
def vpc(make: Any) -> Any:
    created = make(VPC, cidrBlock="10.1.0.0/16", tags={"Name": "net"})
    yield created


def subnet_of(make: Any, vpc: Any, cidr: str = "10.1.0.0/24", zone: str = "use1-az1") -> Any:
    return make(SUBNET, vpcId=vpc.id, cidrBlock=cidr, availabilityZoneId=zone, tags={"Name": cidr})


def test_the_lab_provider_creates_a_vpc_with_the_given_cidr_and_dns_settings(make: Any, boto: Boto) -> None:
    created = make(
        VPC, cidrBlock="10.9.0.0/16", enableDnsSupport=False, enableDnsHostnames=True, tags={"Name": "a"}
    )

    seen = boto("ec2").describe_vpcs(VpcIds=[created.id])["Vpcs"][0]
    assert seen["CidrBlock"] == "10.9.0.0/16"
    assert tags_of(seen) == {"Name": "a"}
    assert not dns(boto, created.id, "enableDnsSupport")
    assert dns(boto, created.id, "enableDnsHostnames")
    assert created.outputs["arn"] == f"arn:aws:ec2:us-east-1:{seen['OwnerId']}:vpc/{created.id}"
    assert make.unchanged(VPC, created)

    changed = make.update(VPC, created, cidrBlock="10.9.0.0/16", tags={"Name": "b", "more": "1"})
    assert dns(boto, created.id, "enableDnsSupport")
    assert tags_of(boto("ec2").describe_vpcs(VpcIds=[created.id])["Vpcs"][0]) == {"Name": "b", "more": "1"}

    make.delete(VPC, changed)
    assert created.id not in [vpc["VpcId"] for vpc in boto("ec2").describe_vpcs()["Vpcs"]]


def dns(boto: Boto, vpc_id: str, name: str) -> bool:
    response = boto("ec2").describe_vpc_attribute(VpcId=vpc_id, Attribute=name)
    return response[name[0].upper() + name[1:]]["Value"]


def test_the_lab_provider_creates_a_subnet_in_the_given_zone(make: Any, boto: Boto, vpc: Any) -> None:
    created = subnet_of(make, vpc)

    seen = boto("ec2").describe_subnets(SubnetIds=[created.id])["Subnets"][0]
    assert (seen["VpcId"], seen["CidrBlock"], seen["AvailabilityZoneId"]) == (
        vpc.id,
        "10.1.0.0/24",
        "use1-az1",
    )
    assert seen["MapPublicIpOnLaunch"] is False
    assert created.outputs["availabilityZone"] == seen["AvailabilityZone"]
    assert created.outputs["arn"] == seen["SubnetArn"]
    assert make.unchanged(SUBNET, created)

    public = make.update(SUBNET, created, **{**created.inputs, "mapPublicIpOnLaunch": True})
    assert boto("ec2").describe_subnets(SubnetIds=[created.id])["Subnets"][0]["MapPublicIpOnLaunch"] is True

    make.delete(SUBNET, public)
    assert boto("ec2").describe_subnets(Filters=[{"Name": "vpc-id", "Values": [vpc.id]}])["Subnets"] == []


def test_the_lab_provider_attaches_moves_and_detaches_an_internet_gateway(
    make: Any, boto: Boto, vpc: Any
) -> None:
    created = make(IGW, vpcId=vpc.id, tags={"Name": "gate"})
    other = make(VPC, cidrBlock="10.2.0.0/16")

    def attached() -> list[str]:
        gateway = boto("ec2").describe_internet_gateways(InternetGatewayIds=[created.id])["InternetGateways"][
            0
        ]
        return [attachment["VpcId"] for attachment in gateway["Attachments"]]

    assert attached() == [vpc.id]
    assert make.unchanged(IGW, created)
    moved = make.update(IGW, created, vpcId=other.id, tags={"Name": "gate"})
    assert attached() == [other.id]

    make.delete(IGW, moved)
    assert created.id not in [
        gateway["InternetGatewayId"]
        for gateway in boto("ec2").describe_internet_gateways()["InternetGateways"]
    ]


def test_the_lab_provider_allocates_tags_and_releases_an_elastic_ip(make: Any, boto: Boto) -> None:
    created = make(EIP, domain="vpc", tags={"Name": "out"})

    seen = boto("ec2").describe_addresses(AllocationIds=[created.id])["Addresses"][0]
    assert created.outputs["publicIp"] == seen["PublicIp"]
    assert created.outputs["allocationId"] == created.id
    assert tags_of(seen) == {"Name": "out"}
    assert make.unchanged(EIP, created)

    renamed = make.update(EIP, created, domain="vpc", tags={"Name": "away"})
    assert tags_of(boto("ec2").describe_addresses(AllocationIds=[created.id])["Addresses"][0]) == {
        "Name": "away"
    }

    make.delete(EIP, renamed)
    assert boto("ec2").describe_addresses()["Addresses"] == []


def test_the_lab_provider_creates_a_nat_gateway_with_its_subnet_and_elastic_ip(
    make: Any, boto: Boto, vpc: Any
) -> None:
    subnet, address = subnet_of(make, vpc), make(EIP, domain="vpc")
    created = make(NAT, allocationId=address.id, subnetId=subnet.id, tags={"Name": "nat"})

    seen = boto("ec2").describe_nat_gateways(NatGatewayIds=[created.id])["NatGateways"][0]
    assert seen["State"] == "available"
    assert seen["SubnetId"] == subnet.id
    assert seen["NatGatewayAddresses"][0]["AllocationId"] == address.id
    assert created.outputs["publicIp"] == address.outputs["publicIp"]
    assert make.unchanged(NAT, created)

    make.delete(
        NAT, make.update(NAT, created, allocationId=address.id, subnetId=subnet.id, tags={"Name": "other"})
    )
    make.delete(EIP, address)
    make.delete(SUBNET, subnet)


def test_the_lab_provider_creates_a_route_to_a_gateway_and_can_update_it(
    make: Any, boto: Boto, vpc: Any
) -> None:
    subnet, address = subnet_of(make, vpc), make(EIP, domain="vpc")
    gateway = make(IGW, vpcId=vpc.id)
    nat = make(NAT, allocationId=address.id, subnetId=subnet.id)
    table = make(TABLE, vpcId=vpc.id, tags={"Name": "private"})
    route = make(ROUTE, routeTableId=table.id, destinationCidrBlock="0.0.0.0/0", natGatewayId=nat.id)

    def default_route() -> dict[str, Any]:
        routes = boto("ec2").describe_route_tables(RouteTableIds=[table.id])["RouteTables"][0]["Routes"]
        return next((route for route in routes if route["DestinationCidrBlock"] == "0.0.0.0/0"), {})

    assert default_route()["NatGatewayId"] == nat.id
    assert route.id == f"r-{table.id}1080289494"
    assert make.unchanged(ROUTE, route)
    assert make.unchanged(TABLE, table)

    moved = make.update(
        ROUTE, route, routeTableId=table.id, destinationCidrBlock="0.0.0.0/0", gatewayId=gateway.id
    )
    assert default_route()["GatewayId"] == gateway.id

    make.delete(ROUTE, moved)
    assert default_route() == {}
    make.delete(TABLE, table)


def test_the_lab_provider_changes_a_subnets_route_table_without_a_replacement(
    make: Any, boto: Boto, vpc: Any
) -> None:
    subnet = subnet_of(make, vpc)
    first, second = make(TABLE, vpcId=vpc.id), make(TABLE, vpcId=vpc.id)
    created = make(ASSOCIATION, routeTableId=first.id, subnetId=subnet.id)

    def table() -> list[str]:
        wanted = [{"Name": "association.subnet-id", "Values": [subnet.id]}]
        return [
            table["RouteTableId"]
            for table in boto("ec2").describe_route_tables(Filters=wanted)["RouteTables"]
        ]

    assert table() == [first.id]
    assert make.unchanged(ASSOCIATION, created)
    moved = make.update(ASSOCIATION, created, routeTableId=second.id, subnetId=subnet.id)
    assert table() == [second.id]
    # The CLI keeps the original ID for the resource's lifetime, so a delete must look up the current one.
    make.provider.delete(ASSOCIATION, created.id, moved.inputs)
    assert table() == []


def test_a_gateway_endpoints_route_tables_can_be_added_and_removed(make: Any, boto: Boto, vpc: Any) -> None:
    table, more = make(TABLE, vpcId=vpc.id), make(TABLE, vpcId=vpc.id)
    service = "com.amazonaws.us-east-1.s3"
    policy = {
        "Version": "2012-10-17",
        "Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject"}],
    }
    inputs = {
        "vpcId": vpc.id,
        "serviceName": service,
        "vpcEndpointType": "Gateway",
        "policy": json.dumps(policy),
    }
    created = make(ENDPOINT, **inputs, routeTableIds=[table.id], tags={"Name": "s3"})

    def seen() -> dict[str, Any]:
        return boto("ec2").describe_vpc_endpoints(VpcEndpointIds=[created.id])["VpcEndpoints"][0]

    lists = boto("ec2").describe_managed_prefix_lists()["PrefixLists"]
    assert created.outputs["prefixListId"] in {
        p["PrefixListId"] for p in lists if p["PrefixListName"] == service
    }
    assert seen()["RouteTableIds"] == [table.id]
    assert json.loads(seen()["PolicyDocument"]) == policy
    assert make.unchanged(ENDPOINT, created)

    wider = make.update(ENDPOINT, created, **inputs, routeTableIds=[table.id, more.id], tags={"Name": "s3"})
    assert set(seen()["RouteTableIds"]) == {table.id, more.id}
    narrower = make.update(ENDPOINT, wider, **inputs, routeTableIds=[table.id], tags={"Name": "s3"})
    assert seen()["RouteTableIds"] == [table.id]

    make.delete(ENDPOINT, narrower)
    left = boto("ec2").describe_vpc_endpoints()["VpcEndpoints"]
    assert created.id not in [
        endpoint["VpcEndpointId"] for endpoint in left if endpoint["State"] != "deleted"
    ]


def test_the_lab_provider_sets_an_interface_endpoints_subnets_and_security_groups(
    make: Any, boto: Boto, vpc: Any
) -> None:
    subnet = subnet_of(make, vpc)
    group = make("aws:ec2/securityGroup:SecurityGroup", name="endpoint", description="x", vpcId=vpc.id)
    created = make(
        ENDPOINT,
        vpcId=vpc.id,
        serviceName="com.amazonaws.us-east-1.ssm",
        vpcEndpointType="Interface",
        subnetIds=[subnet.id],
        securityGroupIds=[group.id],
        privateDnsEnabled=True,
    )

    seen = boto("ec2").describe_vpc_endpoints(VpcEndpointIds=[created.id])["VpcEndpoints"][0]
    assert seen["SubnetIds"] == [subnet.id]
    assert [group["GroupId"] for group in seen["Groups"]] == [group.id]
    assert seen["PrivateDnsEnabled"] is True
    assert "prefixListId" not in created.outputs
    assert make.unchanged(ENDPOINT, created)
    make.delete(ENDPOINT, created)
