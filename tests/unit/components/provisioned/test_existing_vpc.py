"""A stack in an existing VPC: preflight checks the VPC, and the stack never modifies it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ....existing_vpc import ZONES, ForeignVpc
from ....provisioning.account import ENGINES, ProjectAccount, new_account
from ....provisioning.running_cluster import delete_hooks

ONE_ZONE = {"managers": 1, "survive": "none", "zones": ["use1-az1"]}
OWN_WRITES = re.compile(r"ec2:\w*(SecurityGroup|LaunchTemplate)\w*")
"""The EC2 calls that modify the stack's own resources, in any VPC."""


@pytest.fixture(params=ENGINES)
def account(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[ProjectAccount]:
    with new_account(tmp_path, request.param) as made:
        yield made


@pytest.fixture
def vpc(account: ProjectAccount) -> ForeignVpc:
    return ForeignVpc(account.aws("ec2"))


def missing_endpoints(account: ProjectAccount, **keys: Any) -> list[str]:
    (line,) = account.refused(**keys)
    found = re.search(r"must have endpoints for (.+) with egress: endpoints; ", line)
    assert found, line
    return found[1].split(", ")


@pytest.mark.parametrize(
    "egress", ["per-zone", pytest.param("endpoints", marks=pytest.mark.part("components"))]
)
def test_an_existing_vpc_is_unchanged_after_provisioning_and_destroy(
    account: ProjectAccount, vpc: ForeignVpc, egress: str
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
    assert {subnet for group in groups for subnet in group["VPCZoneIdentifier"].split(",")} == {
        *vpc.private.values()
    }
    deployed = vpc.description()
    # Nodes use addresses and interfaces, and have their own security groups.
    grown = {"subnets", "network_interfaces", "security_groups", "security_group_rules"}
    assert {name for name in before if deployed[name] != before[name]} <= grown
    for name in ("security_groups", "security_group_rules"):
        assert set(before[name]) < set(deployed[name])
    ours = [
        json.loads(rule)
        for rule in set(deployed["security_group_rules"]) - set(before["security_group_rules"])
    ]
    https = {rule.get("CidrIpv4") or rule["PrefixListId"] for rule in ours if rule.get("ToPort") == 443}
    lists = {
        route.get("DestinationPrefixListId")
        for table in before["route_tables"]
        for route in json.loads(table)["Routes"]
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


def test_a_missing_vpc_or_a_subnet_in_the_wrong_zone_or_vpc_is_refused(
    account: ProjectAccount, vpc: ForeignVpc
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


def test_every_cidr_block_of_an_existing_vpc_is_validated_like_the_vpc_cidr_setting(
    account: ProjectAccount, vpc: ForeignVpc
) -> None:
    vpc.with_nat_gateways()
    for block in ("10.130.0.0/16", "172.17.0.0/20", "198.51.100.0/24"):
        vpc.ec2.associate_vpc_cidr_block(VpcId=vpc.id, CidrBlock=block)

    overlay, bridge, public = account.refused(network=vpc.network)

    assert overlay.startswith("quorate:overlayCidr = 10.128.0.0/12: must not overlap the VPC's block 10.130.")
    assert bridge.startswith(f"quorate:network.vpcId = {vpc.id}: its block 172.17.0.0/20 must not overlap")
    assert "its block 198.51.100.0/24 must be within 10.0.0.0/8" in public


def test_a_vpc_without_dns_support_and_a_full_subnet_are_refused(
    account: ProjectAccount, vpc: ForeignVpc
) -> None:
    """The subnet has eleven addresses, the stack's maximum number of nodes, and one is in use."""
    small = vpc.private["use1-az1"] = vpc.subnet("use1-az1", "10.40.99.0/28")
    vpc.tables["use1-az1"] = vpc.table(small)
    vpc.with_nat_gateways()
    vpc.ec2.create_network_interface(SubnetId=small)
    vpc.ec2.modify_vpc_attribute(VpcId=vpc.id, EnableDnsSupport={"Value": False})

    resolver, addresses = account.refused(network=vpc.network)

    assert "must have enableDnsSupport" in resolver
    assert f"{small}: must have 11 addresses for nodes, but has 10; " in addresses


def test_a_subnet_without_egress_is_refused_and_its_route_is_named(
    account: ProjectAccount, vpc: ForeignVpc
) -> None:
    deleted = vpc.nat_gateway("use1-az4")
    vpc.route(vpc.tables["use1-az2"], GatewayId=vpc.internet)
    vpc.route(vpc.tables["use1-az4"], NatGatewayId=deleted)
    vpc.ec2.delete_nat_gateway(NatGatewayId=deleted)

    none, internet, deleted_gateway = account.refused(network=vpc.network)

    assert f"{vpc.tables['use1-az1']} has no default route" in none
    assert f"routes to {vpc.internet}, but nodes have no public address" in internet
    assert f"routes to {deleted}, which is deleted" in deleted_gateway
    first, last = account.refused(network=vpc.network, egress="public")
    assert f"{vpc.tables['use1-az1']} does not route 0.0.0.0/0 to an internet gateway" in first
    assert vpc.tables["use1-az4"] in last


def test_a_nat_gateway_shared_by_zones_is_refused_unless_egress_is_set_to_single(
    account: ProjectAccount, vpc: ForeignVpc
) -> None:
    """The subnets use the main route table, and `network` does not list the gateway's subnet."""
    main = [{"Name": "vpc-id", "Values": [vpc.id]}, {"Name": "association.main", "Values": ["true"]}]
    (table,) = vpc.ec2.describe_route_tables(Filters=main)["RouteTables"]
    vpc.route(table["RouteTableId"], NatGatewayId=vpc.nat_gateway("use1-az1"))
    subnets = {zone: {"private": vpc.subnet(zone, f"10.40.{20 + n}.0/24")} for n, zone in enumerate(ZONES)}
    network = {"vpcId": vpc.id, "subnets": subnets}

    second, third = account.refused(network=network)

    assert second.startswith("quorate:network.subnets.use1-az2.") and "use1-az4.private" in third
    assert "a NAT gateway in the same zone" in second and " in use1-az1, so an outage" in second
    assert account.warned(network=network, egress="single", survive="node") == []


def test_a_transit_gateway_is_accepted_for_egress(account: ProjectAccount, vpc: ForeignVpc) -> None:
    gateway = vpc.ec2.create_transit_gateway()["TransitGateway"]["TransitGatewayId"]
    vpc.route(vpc.tables["use1-az1"], TransitGatewayId=gateway)

    assert account.warned(**ONE_ZONE, network=vpc.network) == []


def test_vpc_endpoints_need_private_dns_and_routes_from_every_node_subnet(
    account: ProjectAccount, vpc: ForeignVpc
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


def test_unreadable_gateways_are_a_warning_but_a_new_subnet_or_the_vpc_is_an_error(
    account: ProjectAccount, vpc: ForeignVpc
) -> None:
    vpc.with_nat_gateways()
    account.deny("ec2:DescribeNatGateways")
    (warning,) = account.warned(**ONE_ZONE, network=vpc.network)
    assert "could not check NAT gateways (" in warning

    account.deny("ec2:DescribeSubnets")
    (line,) = account.refused(**ONE_ZONE, network=vpc.network)
    assert line.startswith(f"could not read the zone of {vpc.private['use1-az1']}: ")

    account.deny("ec2:DescribeVpcs")
    (line,) = account.refused(**ONE_ZONE, network=vpc.network)
    assert line.startswith(f"could not read the VPC {vpc.id}: ") and "nothing was changed" in line


def test_a_deployed_stack_cannot_change_its_existing_vpc_or_subnets(
    account: ProjectAccount, vpc: ForeignVpc
) -> None:
    keys = {**ONE_ZONE, "workers": []}
    account.warned("up", **keys, network=vpc.with_nat_gateways().network)
    assert account.warned(**keys, network=vpc.network) == []

    (line,) = account.refused(**keys)
    assert line.startswith(f"quorate:network = (not set): must keep vpcId {vpc.id}; ")
    (line,) = account.refused(**keys, network={**vpc.network, "vpcId": "vpc-00000000"})
    assert f"must stay {vpc.id}; " in line
    original, vpc.private["use1-az1"] = vpc.private["use1-az1"], vpc.subnet("use1-az1", "10.40.99.0/24")
    (line,) = account.refused(**keys, network=vpc.network)
    assert (
        line.startswith("quorate:network.subnets.use1-az1.private = ") and f"must stay {original}; " in line
    )


def test_a_stack_cannot_switch_to_using_its_own_vpc_as_an_existing_vpc(account: ProjectAccount) -> None:
    keys = {**ONE_ZONE, "workers": []}
    account.warned("up", **keys)
    named = [{"Name": "tag:Name", "Values": ["quorate-lab-private-use1-az1"]}]
    (own,) = account.aws("ec2").describe_subnets(Filters=named)["Subnets"]

    network = {"vpcId": own["VpcId"], "subnets": {"use1-az1": {"private": own["SubnetId"]}}}
    (line,) = account.refused(**keys, network=network)

    assert "must be omitted" in line and f"own VPC {own['VpcId']}, which would be deleted" in line
