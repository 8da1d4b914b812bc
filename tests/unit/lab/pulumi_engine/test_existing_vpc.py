"""A stack in a VPC that exists: what preflight asks of it, and that nothing of it is ever changed."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ....existing_vpc import ZONES, ForeignVpc
from .account import ENGINES, Account, new_account
from .living_cluster import delete_hooks

ONE_ZONE = {"managers": 1, "survive": "none", "zones": ["use1-az1"]}
OWN_WRITES = re.compile(r"ec2:\w*(SecurityGroup|LaunchTemplate)\w*")
"""The calls of EC2 about things that belong to the stack, wherever it lives."""


@pytest.fixture(params=ENGINES)
def account(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Account]:
    with new_account(tmp_path, request.param) as made:
        yield made


@pytest.fixture
def vpc(account: Account) -> ForeignVpc:
    return ForeignVpc(account.aws("ec2"))


def missing_endpoints(account: Account, **keys: Any) -> list[str]:
    (line,) = account.refused(**keys)
    found = re.search(r"must have endpoints for (.+) with egress: endpoints; ", line)
    assert found, line
    return found[1].split(", ")


@pytest.mark.parametrize(
    "egress", ["per-zone", pytest.param("endpoints", marks=pytest.mark.part("preflight"))]
)
def test_a_vpc_is_laid_out_into_and_after_the_destroy_is_found_exactly_as_before(
    account: Account, vpc: ForeignVpc, egress: str
) -> None:
    keys = {"network": vpc.network, "egress": egress, "managers": 3}
    vpc.ec2.associate_vpc_cidr_block(VpcId=vpc.id, CidrBlock="100.64.0.0/16")
    if egress == "endpoints":
        for service in missing_endpoints(account, **keys):
            vpc.endpoint(service)
    else:
        vpc.with_nat_gateways()
    before, writes = vpc.description(), account.writes()

    assert account.warned("up", **keys) == []

    groups = account.aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]
    assert {one for group in groups for one in group["VPCZoneIdentifier"].split(",")} == {
        *vpc.private.values()
    }
    living = vpc.description()
    # Nodes take addresses and interfaces, and have groups of their own.
    grown = {"subnets", "network_interfaces", "security_groups", "security_group_rules"}
    assert {name for name in before if living[name] != before[name]} <= grown
    for name in ("security_groups", "security_group_rules"):
        assert set(before[name]) < set(living[name])
    ours = [
        json.loads(one) for one in set(living["security_group_rules"]) - set(before["security_group_rules"])
    ]
    https = {one.get("CidrIpv4") or one["PrefixListId"] for one in ours if one.get("ToPort") == 443}
    lists = {
        route.get("DestinationPrefixListId")
        for one in before["route_tables"]
        for route in json.loads(one)["Routes"]
    }
    assert https == (
        {"10.40.0.0/16", "100.64.0.0/16", *lists - {None}} if egress == "endpoints" else {"0.0.0.0/0"}
    )

    iam, role = account.aws("iam"), {"RoleName": "quorate-lab-manager"}
    names = iam.list_role_policies(**role)["PolicyNames"]
    policies = json.dumps([iam.get_role_policy(**role, PolicyName=name)["PolicyDocument"] for name in names])
    assert (f'"aws:SourceVpc": "{vpc.id}"' in policies) == (egress == "endpoints")

    delete_hooks(account.aws)
    account.warned("destroy", **keys)

    assert vpc.description() == before
    made = [name for name, count in account.writes().items() if count != writes.get(name)]
    assert [name for name in made if name.startswith("ec2:") and not OWN_WRITES.fullmatch(name)] == []


def test_a_vpc_or_subnet_that_is_not_where_it_is_said_to_be_is_refused(
    account: Account, vpc: ForeignVpc
) -> None:
    (line,) = account.refused(network={**vpc.network, "vpcId": "vpc-00000000"})
    assert line.startswith("quorate:network.vpcId = vpc-00000000: must be a VPC in us-east-1; ")

    vpc.with_nat_gateways()
    other = ForeignVpc(vpc.ec2, "10.41", ("use1-az4",))
    vpc.private["use1-az1"], vpc.public["use1-az2"] = vpc.private["use1-az2"], "subnet-00000000"
    vpc.private["use1-az4"] = other.private["use1-az4"]
    zone, absent, foreign = account.refused(network=vpc.network)

    assert zone.startswith("quorate:network.subnets.use1-az1.private = ") and "is in use1-az2 of" in zone
    assert absent.startswith("quorate:network.subnets.use1-az2.public = ") and "not found" in absent
    assert f"is in use1-az4 of {other.id}" in foreign


def test_every_block_of_the_vpc_is_judged_as_vpc_cidr_is(account: Account, vpc: ForeignVpc) -> None:
    vpc.with_nat_gateways()
    for block in ("10.130.0.0/16", "172.17.0.0/20", "198.51.100.0/24"):
        vpc.ec2.associate_vpc_cidr_block(VpcId=vpc.id, CidrBlock=block)

    overlay, bridge, public = account.refused(network=vpc.network)

    assert overlay.startswith("quorate:overlayCidr = 10.128.0.0/12: must not overlap the VPC's block 10.130.")
    assert bridge.startswith(f"quorate:network.vpcId = {vpc.id}: its block 172.17.0.0/20 must not overlap")
    assert "its block 198.51.100.0/24 must be within 10.0.0.0/8" in public


def test_a_vpc_without_its_resolver_and_a_subnet_without_room_are_refused(
    account: Account, vpc: ForeignVpc
) -> None:
    """The subnet has eleven addresses, as many as the lab's stack may have nodes, and one is taken."""
    small = vpc.private["use1-az1"] = vpc.subnet("use1-az1", "10.40.99.0/28")
    vpc.tables["use1-az1"] = vpc.table(small)
    vpc.with_nat_gateways()
    vpc.ec2.create_network_interface(SubnetId=small)
    vpc.ec2.modify_vpc_attribute(VpcId=vpc.id, EnableDnsSupport={"Value": False})

    resolver, room = account.refused(network=vpc.network)

    assert "must have enableDnsSupport" in resolver
    assert f"{small}: must have 11 addresses for nodes, but has 10; " in room


def test_a_subnet_without_a_way_out_is_refused_with_what_its_route_leads_to(
    account: Account, vpc: ForeignVpc
) -> None:
    deleted = vpc.nat_gateway("use1-az4")
    vpc.route(vpc.tables["use1-az2"], GatewayId=vpc.internet)
    vpc.route(vpc.tables["use1-az4"], NatGatewayId=deleted)
    vpc.ec2.delete_nat_gateway(NatGatewayId=deleted)

    none, internet, gone = account.refused(network=vpc.network)

    assert f"{vpc.tables['use1-az1']} has no default route" in none
    assert f"routes to {vpc.internet}, but nodes have no public address" in internet
    assert f"routes to {deleted}, which is deleted" in gone


def test_one_nat_gateway_for_all_zones_is_refused_unless_egress_says_so(
    account: Account, vpc: ForeignVpc
) -> None:
    """No subnet has a table of its own, and `network` does not name that of the gateway."""
    main = [{"Name": "vpc-id", "Values": [vpc.id]}, {"Name": "association.main", "Values": ["true"]}]
    (table,) = vpc.ec2.describe_route_tables(Filters=main)["RouteTables"]
    vpc.route(table["RouteTableId"], NatGatewayId=vpc.nat_gateway("use1-az1"))
    subnets = {zone: {"private": vpc.subnet(zone, f"10.40.{20 + n}.0/24")} for n, zone in enumerate(ZONES)}
    network = {"vpcId": vpc.id, "subnets": subnets}

    second, third = account.refused(network=network)

    assert second.startswith("quorate:network.subnets.use1-az2.") and "use1-az4.private" in third
    assert "a NAT gateway in the same zone" in second and " in use1-az1, so an outage" in second
    assert account.warned(network=network, egress="single", survive="node") == []


def test_a_transit_gateway_is_taken_for_a_way_out(account: Account, vpc: ForeignVpc) -> None:
    gateway = vpc.ec2.create_transit_gateway()["TransitGateway"]["TransitGatewayId"]
    vpc.route(vpc.tables["use1-az1"], TransitGatewayId=gateway)

    assert account.warned(**ONE_ZONE, network=vpc.network) == []


def test_endpoints_have_to_be_there_under_aws_names_and_in_the_nodes_routes(
    account: Account, vpc: ForeignVpc
) -> None:
    keys = {"network": vpc.network, "egress": "endpoints"}
    needed = missing_endpoints(account, **keys)
    assert {"autoscaling", "dynamodb", "ec2", "ssm"} <= set(needed)
    flaws: dict[str, Any] = {
        "ssm": {"PrivateDnsEnabled": False},
        "dynamodb": {"RouteTableIds": [vpc.tables["use1-az1"], vpc.tables["use1-az2"]]},
    }
    for service in needed:
        vpc.endpoint(service, **flaws.get(service, {}))

    route, names, rule = account.refused(**keys, egressRules=[{"port": 443, "to": "10.40.0.0/16"}])

    assert "use1-az4.private" in route and "must have a route to the gateway endpoint of dynamodb" in route
    assert "must have endpoints for ssm with" in names
    assert rule.startswith("quorate:egressRules[0] = tcp 443 to 10.40.0.0/16: must differ from every other")


def test_parts_of_the_vpc_that_may_not_be_read_are_one_warning_and_its_blocks_are_needed(
    account: Account, vpc: ForeignVpc
) -> None:
    vpc.with_nat_gateways()
    account.deny("ec2:DescribeSubnets")
    account.deny("ec2:DescribeNatGateways")
    (warning,) = account.warned(**ONE_ZONE, network=vpc.network)
    assert "could not check NAT gateways, subnets (" in warning

    account.deny("ec2:DescribeVpcs")
    (line,) = account.refused(**ONE_ZONE, network=vpc.network)
    assert line.startswith(f"could not read the VPC {vpc.id}: ") and "nothing was changed" in line


def test_a_living_stack_changes_neither_from_a_vpc_that_exists_nor_within_it(
    account: Account, vpc: ForeignVpc
) -> None:
    keys = {**ONE_ZONE, "workers": []}
    account.warned("up", **keys, network=vpc.with_nat_gateways().network)
    assert account.warned(**keys, network=vpc.network) == []

    (line,) = account.refused(**keys)
    assert line.startswith(f"quorate:network = (not set): must keep vpcId {vpc.id}; ")
    (line,) = account.refused(**keys, network={**vpc.network, "vpcId": "vpc-00000000"})
    assert f"must stay {vpc.id}; " in line
    present, vpc.private["use1-az1"] = vpc.private["use1-az1"], vpc.subnet("use1-az1", "10.40.99.0/24")
    (line,) = account.refused(**keys, network=vpc.network)
    assert line.startswith("quorate:network.subnets.use1-az1.private = ") and f"must stay {present}; " in line


def test_a_living_stack_does_not_change_to_a_vpc_that_exists_be_it_its_own(account: Account) -> None:
    keys = {**ONE_ZONE, "workers": []}
    account.warned("up", **keys)
    named = [{"Name": "tag:Name", "Values": ["quorate-lab-private-use1-az1"]}]
    (own,) = account.aws("ec2").describe_subnets(Filters=named)["Subnets"]

    network = {"vpcId": own["VpcId"], "subnets": {"use1-az1": {"private": own["SubnetId"]}}}
    (line,) = account.refused(**keys, network=network)

    assert "must be omitted" in line and f"own VPC {own['VpcId']}, which would be deleted" in line
