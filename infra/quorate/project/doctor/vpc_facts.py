"""Read the preflight's facts about an existing VPC with boto3."""

from __future__ import annotations

from ipaddress import IPv4Network

from quorate.project.doctor.account_facts import AwsReader, Item
from quorate.settings import Settings
from quorate.settings.network.endpoints import GATEWAY_SERVICES, interface_services
from quorate.settings.network.load_balancers import Scheme, schemes
from quorate.settings.preflight.vpc_facts import EndpointFacts, NatFacts, RouteFacts, SubnetFacts, VpcFacts
from quorate.settings.schema.cluster import Egress
from quorate.settings.schema.network import ExistingNetwork

ROUTE_TARGETS = (
    *("NatGatewayId", "GatewayId", "TransitGatewayId", "NetworkInterfaceId", "InstanceId"),
    *("CoreNetworkArn", "LocalGatewayId", "CarrierGatewayId"),
)


def read_vpc(aws: AwsReader, settings: Settings, network: ExistingNetwork, vpc: Item) -> VpcFacts:
    """Return the facts that could be read. `vpc` is the result of DescribeVpcs."""
    in_vpc = {"vpc-id": [network.vpc_id]}
    named = {zone: network.subnets[zone] for zone in settings.zones}
    tables = aws.describe("route_tables", in_vpc) or []
    routes = {zone: found for zone, pair in named.items() if (found := _routes(tables, pair.private))}
    public = {zone: found for zone, pair in named.items() if (found := _routes(tables, pair.public))}
    associated = [
        entry["CidrBlock"]
        for entry in vpc["CidrBlockAssociationSet"]
        if entry["CidrBlockState"]["State"] in ("associating", "associated")
    ]
    by_endpoints = settings.egress is Egress.ENDPOINTS
    gateways = sorted({route.target for route in routes.values() if route.target.startswith("nat-")})
    return VpcFacts(
        blocks=tuple(map(IPv4Network, dict.fromkeys([vpc["CidrBlock"], *sorted(associated)]))),
        resolves_names=_is_enabled(aws, network.vpc_id, "DnsSupport"),
        has_host_names=_is_enabled(aws, network.vpc_id, "DnsHostnames"),
        prefix_lists=_prefix_lists(aws) if by_endpoints else {},
        subnets=_subnets(
            aws, [subnet for pair in named.values() for subnet in (pair.private, pair.public) if subnet]
        ),
        routes=routes,
        public_routes=public if Scheme.INTERNET_FACING in schemes(settings) else {},
        nat_gateways={} if by_endpoints else _nat_gateways(aws, gateways),
        endpoints=_endpoints(aws, settings, in_vpc) if by_endpoints else {},
    )


def is_private_subnet(aws: AwsReader, subnet: Item) -> bool:
    """Return whether a subnet is known to be private. A public one may route to a firewall's endpoint."""
    if subnet["MapPublicIpOnLaunch"]:
        return False
    route = _routes(aws.describe("route_tables", {"vpc-id": [subnet["VpcId"]]}) or [], subnet["SubnetId"])
    return route is not None and not route.target.startswith(("igw-", "vpce-"))


def _is_enabled(aws: AwsReader, vpc_id: str, name: str) -> bool:
    """An attribute that cannot be read is not reported as disabled."""
    response = aws.call("ec2", "describe_vpc_attribute", VpcId=vpc_id, Attribute=f"enable{name}")
    return not response or bool(response[f"Enable{name}"]["Value"])


def _prefix_lists(aws: AwsReader) -> dict[str, str]:
    names = [f"com.amazonaws.{aws.region}.{service}" for service in GATEWAY_SERVICES]
    found = aws.describe("prefix_lists", {"prefix-list-name": names}) or []
    return {entry["PrefixListName"].rpartition(".")[2]: entry["PrefixListId"] for entry in found}


def _routes(tables: list[Item], subnet_id: str) -> RouteFacts | None:
    """Return the default route of the subnet's table, or of the main table if it has none."""
    for key, value in (("SubnetId", subnet_id), ("Main", True)):
        for table in tables:
            if any(association.get(key) == value for association in table["Associations"]):
                default = [
                    route for route in table["Routes"] if route.get("DestinationCidrBlock") == "0.0.0.0/0"
                ]
                targets = (route[kind] for route in default for kind in ROUTE_TARGETS if route.get(kind))
                return RouteFacts(table["RouteTableId"], next(targets, ""))
    return None


def _subnets(aws: AwsReader, ids: list[str]) -> dict[str, SubnetFacts | None]:
    if not ids or (found := aws.describe("subnets", {"subnet-id": ids})) is None:
        return {}
    return dict.fromkeys(ids) | {
        entry["SubnetId"]: SubnetFacts(
            entry["VpcId"],
            entry["AvailabilityZoneId"],
            IPv4Network(entry.get("CidrBlock") or "0.0.0.0/32"),  # An IPv6-only subnet has no block.
            entry["AvailableIpAddressCount"],
        )
        for entry in found
    }


def _nat_gateways(aws: AwsReader, ids: list[str]) -> dict[str, NatFacts | None]:
    if not ids or (found := aws.describe("nat_gateways", {"nat-gateway-id": ids})) is None:
        return {}
    subnets = _subnets(aws, [entry["SubnetId"] for entry in found if entry.get("SubnetId")])
    zones = {subnet_id: subnet.zone for subnet_id, subnet in subnets.items() if subnet}
    return dict.fromkeys(ids) | {
        entry["NatGatewayId"]: NatFacts(entry["State"], zones.get(entry.get("SubnetId", "")))
        for entry in found
    }


def _endpoints(
    aws: AwsReader, settings: Settings, in_vpc: dict[str, list[str]]
) -> dict[str, EndpointFacts | None]:
    if (found := aws.describe("vpc_endpoints", in_vpc)) is None:
        return {}
    available = {
        (entry["ServiceName"], entry["VpcEndpointType"]): EndpointFacts(
            frozenset(entry.get("RouteTableIds", ())), bool(entry.get("PrivateDnsEnabled"))
        )
        for entry in found
        if entry["State"].lower() == "available"
    }
    return {
        service: available.get((f"com.amazonaws.{aws.region}.{service}", kind))
        for kind, services in (("Interface", interface_services(settings)), ("Gateway", GATEWAY_SERVICES))
        for service in services
    }
