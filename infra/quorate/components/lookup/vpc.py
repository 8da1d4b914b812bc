"""Read the facts about an existing VPC."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from ipaddress import IPv4Network
from typing import Any

import pulumi

from quorate.components.lookup.invokes import Questions, require_answer
from quorate.components.vpc.network import ANYWHERE
from quorate.contract.zone_types import ZoneId
from quorate.settings import Settings
from quorate.settings.network.endpoints import GATEWAY_SERVICES, interface_services
from quorate.settings.network.load_balancers import Scheme, schemes
from quorate.settings.preflight.vpc_facts import EndpointFacts, NatFacts, RouteFacts, SubnetFacts, VpcFacts
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.schema.cluster import Egress
from quorate.settings.schema.network import ExistingNetwork

ROUTE_TARGETS = (
    *("natGatewayId", "gatewayId", "transitGatewayId", "vpcEndpointId", "networkInterfaceId", "instanceId"),
    *("coreNetworkArn", "localGatewayId", "carrierGatewayId"),
)
"""Targets that can provide outbound access. Peering is excluded because it is not transitive."""


async def read_vpc(
    settings: Settings, network: ExistingNetwork, region: str, questions: Questions, namespace: str = ""
) -> VpcFacts:
    """Return the available facts. Failed optional lookups are recorded in `questions`.

    Raises `Unknown` if the CIDR blocks or prefix lists cannot be read, because resources depend on them.
    Raises `SettingsRefused` if the VPC does not exist.
    """
    vpc = await require_answer(f"the VPC {network.vpc_id}", "aws:ec2/getVpc:getVpc", id=network.vpc_id)
    if not vpc:
        reason = "it was not found in this account; `aws ec2 describe-vpcs` lists the VPCs"
        problem = Problem("network.vpcId", network.vpc_id, f"must be a VPC in {region}", reason)
        raise SettingsRefused(namespace or pulumi.get_project(), [problem])
    reader = _VpcReader(network, region, vpc["mainRouteTableId"], questions)
    wanted = [reader.zone(zone, settings.egress) for zone in settings.zones]
    if Scheme.INTERNET_FACING in schemes(settings):
        wanted += [reader.public_side(zone) for zone in settings.zones]
    if settings.egress is Egress.ENDPOINTS:
        wanted += [reader.endpoint(service, "Interface") for service in interface_services(settings)]
        wanted += [reader.endpoint(service, "Gateway") for service in GATEWAY_SERVICES]
        wanted += [reader.prefix_list(service) for service in GATEWAY_SERVICES]
    await asyncio.gather(*wanted)
    further = (
        entry["cidrBlock"]
        for entry in vpc["cidrBlockAssociations"]
        if entry["state"] in {"associating", "associated"}
    )
    return VpcFacts(
        blocks=tuple(map(IPv4Network, dict.fromkeys([vpc["cidrBlock"], *sorted(further)]))),
        resolves_names=vpc["enableDnsSupport"],
        has_host_names=vpc["enableDnsHostnames"],
        prefix_lists=dict(sorted(reader.prefix_lists.items())),
        subnets=reader.subnets,
        routes=reader.routes,
        public_routes=reader.public_routes,
        nat_gateways=reader.nat_gateways,
        endpoints=reader.endpoints,
    )


class _VpcReader:
    """Collects the maps of VpcFacts."""

    def __init__(self, network: ExistingNetwork, region: str, main_table: str, questions: Questions) -> None:
        self._network = network
        self._region = region
        self._main_table = main_table
        self._ask = questions.ask
        self.prefix_lists: dict[str, str] = {}
        self.subnets: dict[str, SubnetFacts | None] = {}
        self.routes: dict[ZoneId, RouteFacts] = {}
        self.public_routes: dict[ZoneId, RouteFacts] = {}
        self.nat_gateways: dict[str, NatFacts | None] = {}
        self.endpoints: dict[str, EndpointFacts | None] = {}

    async def zone(self, zone: ZoneId, egress: Egress) -> None:
        named = self._network.subnets[zone]
        subnets = (self._subnet(subnet_id) for subnet_id in (named.private, named.public) if subnet_id)
        await asyncio.gather(self._routes(zone, named.private, self.routes), *subnets)
        target = self.routes[zone].target if zone in self.routes else ""
        if egress is not Egress.ENDPOINTS and target.startswith("nat-"):
            await self._nat_gateway(target)

    async def public_side(self, zone: ZoneId) -> None:
        await self._routes(zone, self._network.subnets[zone].public, self.public_routes)

    async def _subnet(self, subnet_id: str) -> SubnetFacts | None:
        if subnet_id not in self.subnets:
            found = await self._ask("subnets", "aws:ec2/getSubnet:getSubnet", id=subnet_id)
            if found is not None:
                self.subnets[subnet_id] = _subnet_facts(found) if found else None
        return self.subnets.get(subnet_id)

    async def _routes(self, zone: ZoneId, subnet_id: str, known: dict[ZoneId, RouteFacts]) -> None:
        function = "aws:ec2/getRouteTable:getRouteTable"
        found = await self._ask("routes", function, subnetId=subnet_id)
        if found == {}:
            # A subnet without an explicit association uses the main route table.
            found = await self._ask("routes", function, routeTableId=self._main_table)
        if found:
            default = [route for route in found.get("routes") or () if route.get("cidrBlock") == ANYWHERE]
            targets = (route[kind] for route in default for kind in ROUTE_TARGETS if route.get(kind))
            known[zone] = RouteFacts(found["routeTableId"], next(targets, ""))

    async def _nat_gateway(self, gateway_id: str) -> None:
        found = await self._ask("NAT gateways", "aws:ec2/getNatGateway:getNatGateway", id=gateway_id)
        if found:
            subnet = await self._subnet(found["subnetId"]) if found.get("subnetId") else None
            self.nat_gateways[gateway_id] = NatFacts(found["state"], subnet.zone if subnet else None)
        elif found is not None:
            self.nat_gateways[gateway_id] = None

    async def endpoint(self, service: str, kind: str) -> None:
        found = await self._ask(
            "endpoints",
            "aws:ec2/getVpcEndpoint:getVpcEndpoint",
            vpcId=self._network.vpc_id,
            serviceName=self._service_name(service),
            vpcEndpointType=kind,
            state="available",
        )
        if found:
            tables = frozenset(found.get("routeTableIds") or ())
            self.endpoints[service] = EndpointFacts(tables, bool(found.get("privateDnsEnabled")))
        elif found is not None:
            self.endpoints[service] = None

    async def prefix_list(self, service: str) -> None:
        name = self._service_name(service)
        found = await require_answer(
            f"the addresses of {name}", "aws:ec2/getPrefixList:getPrefixList", name=name
        )
        if found:
            self.prefix_lists[service] = found["id"]

    def _service_name(self, service: str) -> str:
        return f"com.amazonaws.{self._region}.{service}"


def _subnet_facts(found: Mapping[str, Any]) -> SubnetFacts:
    # An IPv6-only subnet has no IPv4 addresses for nodes.
    block = IPv4Network(found.get("cidrBlock") or "0.0.0.0/32")
    free = int(found.get("availableIpAddressCount") or 0)
    return SubnetFacts(found["vpcId"], ZoneId(found["availabilityZoneId"]), block, free)
