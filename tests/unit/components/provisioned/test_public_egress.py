"""With `egress: public`, nodes have public addresses but accept no connection from the internet."""

import pytest

from ....lab.waiting import eventually
from ....provisioning.account import new_account
from ....provisioning.running_cluster import delete_hooks

SMALL = {
    "managers": 3,
    "managersSchedulable": True,
    "workers": [],
    "egress": "public",
    "deregistrationDelay": 0,
    "serviceRoles": {"uploads": {}},
    "ingress": [
        {"name": "web", "port": 80, "clientAddress": "preserve"},
        {"name": "proxied", "port": 81, "clientAddress": "proxy-protocol"},
        {"name": "dns", "port": 53, "protocol": "udp"},
    ],
}
POOL = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as made:
        yield made


def test_public_nodes_need_no_nat_gateway_and_admit_only_security_groups(account):
    ec2 = account.aws("ec2")
    account.warned("up", **SMALL)
    before = account.writes()

    account.warned("up", **SMALL | {"workers": [POOL]})

    calls = {name for name, count in account.writes().items() if count != before.get(name)}
    assert [name for name in calls if any(word in name for word in ("Delete", "Terminate", "Version"))] == []
    assert ec2.describe_nat_gateways()["NatGateways"] == ec2.describe_addresses()["Addresses"] == []
    eventually(lambda: len(account.cloud.instances()) == 4)
    for node in ec2.get_paginator("describe_instances").paginate().search("Reservations[].Instances[]"):
        assert node["PublicIpAddress"]
        of_subnet = [{"Name": "association.subnet-id", "Values": [node["SubnetId"]]}]
        (table,) = ec2.describe_route_tables(Filters=of_subnet)["RouteTables"]
        routes = {route.get("DestinationCidrBlock"): route for route in table["Routes"]}
        assert routes["0.0.0.0/0"]["GatewayId"].startswith("igw-")
        of_node = [{"Name": "group-id", "Values": [group["GroupId"] for group in node["SecurityGroups"]]}]
        rules = ec2.describe_security_group_rules(Filters=of_node)["SecurityGroupRules"]
        inbound = [rule for rule in rules if not rule["IsEgress"]]
        assert {rule.get("FromPort") for rule in inbound} >= {53, 80, 81}
        assert [rule for rule in inbound if "ReferencedGroupInfo" not in rule] == []
    delete_hooks(account.aws)
    account.warned("destroy", **SMALL)
