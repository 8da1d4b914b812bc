"""The declared network, checked by following resource references and with ipaddress."""

from __future__ import annotations

import itertools
from ipaddress import ip_network
from typing import Any

import pytest

from ....sampling import sampled

SUBNET = "aws:ec2/subnet:Subnet"
ROUTE = "aws:ec2/route:Route"
ASSOCIATION = "aws:ec2/routeTableAssociation:RouteTableAssociation"
NAT = "aws:ec2/natGateway:NatGateway"
ENDPOINT = "aws:ec2/vpcEndpoint:VpcEndpoint"
GATEWAY_ROUTE = "aws:ec2/vpcEndpointRouteTableAssociation:VpcEndpointRouteTableAssociation"
INTERFACES = {"ssm", "ssmmessages", "ec2", "autoscaling"}


def ids(stack: Any, kind: str) -> dict[str, Any]:
    """Return the inputs of every resource of `kind`, by mock ID."""
    return {f"{kind.rsplit(':', 1)[1]}/{item.name}": item.inputs for item in stack.of(kind)}


def zone_of(stack: Any, subnet: str) -> str:
    return str(ids(stack, SUBNET)[subnet]["availabilityZoneId"])


def nodes_subnets(stack: Any) -> set[str]:
    """The subnets that groups launch nodes into."""
    groups = stack.of("aws:autoscaling/group:Group")
    return {subnet for group in groups for subnet in group.inputs["vpcZoneIdentifiers"]}


def default_route(stack: Any, subnet: str) -> dict[str, Any] | None:
    """Return the default route of `subnet`."""
    tables = [a["routeTableId"] for a in ids(stack, ASSOCIATION).values() if a["subnetId"] == subnet]
    assert len(tables) == 1
    routes = [r for r in ids(stack, ROUTE).values() if r["routeTableId"] == tables[0]]
    assert len(routes) <= 1
    return routes[0] if routes else None


@pytest.mark.parametrize("cidr", sampled(["10.20.0.0/16", "192.168.64.0/20", "172.31.8.0/22"], every=3))
def test_subnets_are_inside_the_vpc_and_do_not_overlap(deploy: Any, cidr: str) -> None:
    stack = deploy(vpcCidr=cidr)

    networks = [ip_network(inputs["cidrBlock"]) for inputs in ids(stack, SUBNET).values()]

    assert len(networks) == 6
    assert all(network.subnet_of(ip_network(cidr)) for network in networks)
    assert not any(a.overlaps(b) for a, b in itertools.combinations(networks, 2))


def test_each_zone_has_a_private_subnet_for_nodes_and_a_public_subnet(deploy: Any) -> None:
    stack = deploy()

    private = nodes_subnets(stack)
    public = set(ids(stack, SUBNET)) - private

    assert {zone_of(stack, s) for s in private} == {zone_of(stack, s) for s in public}
    assert len(private) == len(public) == 3
    assert not any(inputs["mapPublicIpOnLaunch"] for inputs in ids(stack, SUBNET).values())


def test_a_zones_subnet_cidrs_do_not_depend_on_the_other_zones(deploy: Any) -> None:
    def by_name(stack: Any) -> dict[str, str]:
        return {item.name: item.inputs["cidrBlock"] for item in stack.of(SUBNET)}

    listed = by_name(deploy(zones=["use1-az1", "use1-az2", "use1-az4"]))
    other = by_name(deploy(zones=["use1-az6", "use1-az4", "use1-az5", "use1-az2"]))

    common = listed.keys() & other.keys()
    assert len(common) == 4
    assert {name: listed[name] for name in common} == {name: other[name] for name in common}


def test_changing_the_cidr_of_a_deployed_vpc_is_refused_before_any_change(refusal: Any, answers: Any) -> None:
    class ExistingVpc(answers):  # type: ignore[misc]
        def new_resource(self, args: Any) -> Any:
            id_, outputs = super().new_resource(args)
            return id_, {**outputs, **({"cidrBlock": "10.20.0.0/16"} if args.typ.endswith(":Vpc") else {})}

    message, recorded = refusal(answers=ExistingVpc(), vpcCidr="10.30.0.0/16")

    assert message.startswith("quorate:vpcCidr = 10.30.0.0/16: must stay 10.20.0.0/16; ")
    assert len(message.splitlines()) == 1
    assert recorded.one("aws:ec2/vpc:Vpc", "network-vpc").ignored == ("cidrBlock",)
    assert not recorded.of(SUBNET) and not recorded.of("aws:autoscaling/group:Group")


def test_with_per_zone_egress_each_zone_uses_its_own_nat_gateway(deploy: Any) -> None:
    stack = deploy(egress="per-zone")

    for subnet in nodes_subnets(stack):
        route = default_route(stack, subnet)
        assert route is not None and route["destinationCidrBlock"] == "0.0.0.0/0"
        nat = ids(stack, NAT)[route["natGatewayId"]]
        assert zone_of(stack, nat["subnetId"]) == zone_of(stack, subnet)
        beyond = default_route(stack, nat["subnetId"])
        assert beyond is not None and beyond["gatewayId"].startswith("InternetGateway/")


def test_with_single_egress_every_zone_uses_the_same_nat_gateway(deploy: Any) -> None:
    stack = deploy(egress="single", survive="node")

    assert len(stack.of(NAT)) == 1
    assert len({(default_route(stack, subnet) or {})["natGatewayId"] for subnet in nodes_subnets(stack)}) == 1


def test_with_endpoint_egress_nodes_have_no_default_route_and_reach_aws_in_each_zone(deploy: Any) -> None:
    stack = deploy(egress="endpoints")

    assert not stack.of(NAT)
    assert all(default_route(stack, subnet) is None for subnet in nodes_subnets(stack))
    interfaces = [e for e in ids(stack, ENDPOINT).values() if e["vpcEndpointType"] == "Interface"]
    assert {e["serviceName"] for e in interfaces} == {
        f"com.amazonaws.us-east-1.{name}" for name in INTERFACES
    }
    assert all(set(e["subnetIds"]) == nodes_subnets(stack) for e in interfaces)
    assert all(e["privateDnsEnabled"] for e in interfaces)


@pytest.mark.parametrize("egress", ["per-zone", "endpoints"])
def test_every_private_subnet_reaches_s3_and_dynamodb_by_gateway_endpoints(deploy: Any, egress: str) -> None:
    stack = deploy(egress=egress)

    gateways = [e for e in ids(stack, ENDPOINT).values() if e["vpcEndpointType"] == "Gateway"]
    tables = {
        a["routeTableId"] for a in ids(stack, ASSOCIATION).values() if a["subnetId"] in nodes_subnets(stack)
    }
    assert {e["serviceName"].rsplit(".", 1)[1] for e in gateways} == {"s3", "dynamodb"}
    assert len(tables) == 3
    routes = {
        (association["vpcEndpointId"], association["routeTableId"])
        for association in ids(stack, GATEWAY_ROUTE).values()
    }
    assert routes == {(f"VpcEndpoint/network-{to}", table) for to in ("s3", "dynamodb") for table in tables}


def test_nat_and_endpoint_egress_each_omit_the_billable_resources_of_the_other(deploy: Any) -> None:
    assert not deploy(egress="endpoints").of("aws:ec2/eip:Eip")
    assert not [e for e in deploy().of(ENDPOINT) if e.inputs["vpcEndpointType"] == "Interface"]


def test_a_private_subnet_depends_on_its_routes_so_that_pulumi_deletes_them_after_it(deploy: Any) -> None:
    """Pulumi deletes dependents first, and a private subnet cannot be deleted while a node is in it."""
    stack = deploy()
    zone = "use1-az1"
    subnet = stack.one("aws:ec2/subnet:Subnet", f"network-private-{zone}")
    association = stack.one("aws:ec2/routeTableAssociation:RouteTableAssociation", f"network-private-{zone}")
    route = stack.one("aws:ec2/route:Route", f"network-private-out-{zone}")

    assert {route.urn, stack.one("aws:ec2/routeTable:RouteTable", subnet.name).urn} <= subnet.dependencies
    assert stack.one("aws:ec2/natGateway:NatGateway", f"network-nat-{zone}").urn in route.dependencies
    assert association.retained
    assert {
        stack.one(GATEWAY_ROUTE, f"network-{to}-{zone}").urn for to in ("s3", "dynamodb")
    } <= subnet.dependencies
