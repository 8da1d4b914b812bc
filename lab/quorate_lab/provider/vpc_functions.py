"""Pulumi data sources for VPC resources. They follow the conventions in account_functions.py."""

from __future__ import annotations

from typing import Any, Final

from quorate_lab.provider.account_functions import NO_RESULTS
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused

ROUTE_PROPERTIES: Final = {
    "cidrBlock": "DestinationCidrBlock",
    "gatewayId": "GatewayId",
    "instanceId": "InstanceId",
    "natGatewayId": "NatGatewayId",
    "networkInterfaceId": "NetworkInterfaceId",
    "transitGatewayId": "TransitGatewayId",
    "vpcPeeringConnectionId": "VpcPeeringConnectionId",
}


def _describe(aws: AwsClients, resource_type: str, filters: dict[str, Any]) -> list[dict[str, Any]]:
    """Describe EC2 resources of a type such as `route_tables`, ignoring filters without a value."""
    aws_filters = [{"Name": name, "Values": [value]} for name, value in filters.items() if value]
    parameter = "Filter" if resource_type == "nat_gateways" else "Filters"
    response = aws.call("ec2", f"describe_{resource_type}", **{parameter: aws_filters})
    return list(response.get(resource_type.title().replace("_", ""), []))


def _only(found: list[dict[str, Any]], kind: str, not_found: str = "") -> dict[str, Any]:
    if len(found) != 1:
        message = f"multiple {kind}s matched" if found else not_found or f"no matching {kind} found"
        raise AwsRefused(f"reading {kind}", "Query", message)
    return found[0]


def _vpc(aws: AwsClients, arguments: Values) -> Values:
    vpc_id = arguments["id"]
    found = _only(_describe(aws, "vpcs", {"vpc-id": vpc_id}), "EC2 VPC")
    dns_support = aws.call("ec2", "describe_vpc_attribute", VpcId=vpc_id, Attribute="enableDnsSupport")
    dns_hostnames = aws.call("ec2", "describe_vpc_attribute", VpcId=vpc_id, Attribute="enableDnsHostnames")
    (main,) = _describe(aws, "route_tables", {"vpc-id": vpc_id, "association.main": "true"})
    return {
        "id": vpc_id,
        "cidrBlock": found["CidrBlock"],
        "cidrBlockAssociations": [
            {"cidrBlock": association["CidrBlock"], "state": association["CidrBlockState"]["State"]}
            for association in found["CidrBlockAssociationSet"]
        ],
        "enableDnsSupport": dns_support["EnableDnsSupport"]["Value"],
        "enableDnsHostnames": dns_hostnames["EnableDnsHostnames"]["Value"],
        "mainRouteTableId": main["RouteTableId"],
    }


def _subnet(aws: AwsClients, arguments: Values) -> Values:
    filters = {
        "subnet-id": arguments["id"],
        "vpc-id": arguments.get("vpcId"),
        "availability-zone-id": arguments.get("availabilityZoneId"),
    }
    found = _only(_describe(aws, "subnets", filters), "EC2 Subnet")
    return {
        "id": found["SubnetId"],
        "vpcId": found["VpcId"],
        "availabilityZoneId": found["AvailabilityZoneId"],
        "cidrBlock": found["CidrBlock"],
        "availableIpAddressCount": found["AvailableIpAddressCount"],
        "tags": {tag["Key"]: tag["Value"] for tag in found.get("Tags", ())},
    }


def _route_table(aws: AwsClients, arguments: Values) -> Values:
    filters = {
        "association.subnet-id": arguments.get("subnetId"),
        "route-table-id": arguments.get("routeTableId"),
    }
    found = _only(_describe(aws, "route_tables", filters), "EC2 Route Table", NO_RESULTS)
    routes = [
        {name: route.get(key, "") for name, key in ROUTE_PROPERTIES.items()}
        for route in found["Routes"]
        # The official provider omits the VPC's local route and the routes of gateway endpoints.
        if route.get("GatewayId") != "local" and "DestinationPrefixListId" not in route
    ]
    return {"id": found["RouteTableId"], "routeTableId": found["RouteTableId"], "routes": routes}


def _nat_gateway(aws: AwsClients, arguments: Values) -> Values:
    found = _only(_describe(aws, "nat_gateways", {"nat-gateway-id": arguments["id"]}), "EC2 NAT Gateway")
    return {"id": found["NatGatewayId"], "state": found["State"], "subnetId": found["SubnetId"]}


def _endpoint(aws: AwsClients, arguments: Values) -> Values:
    # moto supports few filters for this call, so filter here.
    criteria = {
        "ServiceName": arguments.get("serviceName"),
        "VpcEndpointType": arguments.get("vpcEndpointType"),
        "State": arguments.get("state"),
    }
    listed = _describe(aws, "vpc_endpoints", {"vpc-id": arguments.get("vpcId")})
    matching = [
        endpoint
        for endpoint in listed
        if all(value in (None, endpoint[key]) for key, value in criteria.items())
    ]
    found = _only(matching, "EC2 VPC Endpoint")
    return {
        "id": found["VpcEndpointId"],
        "routeTableIds": found.get("RouteTableIds", []),
        "privateDnsEnabled": found.get("PrivateDnsEnabled", False),
    }


def _prefix_list(aws: AwsClients, arguments: Values) -> Values:
    found = _only(_describe(aws, "prefix_lists", {"prefix-list-name": arguments["name"]}), "EC2 Prefix List")
    return {"id": found["PrefixListId"], "name": found["PrefixListName"]}


FUNCTIONS: Final = {
    "aws:ec2/getVpc:getVpc": (_vpc, frozenset({"id"})),
    "aws:ec2/getSubnet:getSubnet": (_subnet, frozenset({"id", "vpcId", "availabilityZoneId"})),
    "aws:ec2/getRouteTable:getRouteTable": (_route_table, frozenset({"subnetId", "routeTableId"})),
    "aws:ec2/getNatGateway:getNatGateway": (_nat_gateway, frozenset({"id"})),
    "aws:ec2/getVpcEndpoint:getVpcEndpoint": (
        _endpoint,
        frozenset({"vpcId", "serviceName", "vpcEndpointType", "state"}),
    ),
    "aws:ec2/getPrefixList:getPrefixList": (_prefix_list, frozenset({"name"})),
}
