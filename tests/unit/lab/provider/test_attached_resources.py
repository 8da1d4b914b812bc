"""Resource types that attach to a VPC or a role: each is found after a crash, read back and deleted."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from quorate.errors import Failed, Refused

from .iam_roles import ROLE, allowing, role_of

ATTACHMENT = "aws:iam/rolePolicyAttachment:RolePolicyAttachment"
GATEWAY_ROUTE = "aws:ec2/vpcEndpointRouteTableAssociation:VpcEndpointRouteTableAssociation"
DEFAULT_GROUP = "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup"
LOG_GROUP = "aws:cloudwatch/logGroup:LogGroup"
FLOW_LOG = "aws:ec2/flowLog:FlowLog"
TAGS = {"Name": "thing"}

Boto = Callable[[str], Any]


@pytest.fixture(scope="module")
def inputs(make: Any, boto: Boto) -> dict[str, dict[str, Any]]:
    """Create the prerequisites, and return the inputs for a resource of each type."""
    ec2, role = boto("ec2"), role_of(make, "holder")
    vpc = ec2.create_vpc(CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]
    table = ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"]
    gateway = ec2.create_vpc_endpoint(VpcId=vpc, ServiceName="com.amazonaws.us-east-1.s3")["VpcEndpoint"]
    policy = boto("iam").create_policy(PolicyName="a", Path="/team/", PolicyDocument=allowing("s3:*"))
    return {
        ATTACHMENT: {"role": role.id, "policyArn": policy["Policy"]["Arn"]},
        GATEWAY_ROUTE: {"vpcEndpointId": gateway["VpcEndpointId"], "routeTableId": table},
        DEFAULT_GROUP: {"vpcId": vpc, "ingress": [], "egress": [], "tags": TAGS},
        LOG_GROUP: {"name": "flows", "retentionInDays": 7, "tags": TAGS},
        FLOW_LOG: {
            "vpcId": vpc,
            "trafficType": "ALL",
            "logDestinationType": "cloud-watch-logs",
            "logDestination": "arn:aws:logs:us-east-1:123456789012:log-group:flows",
            "iamRoleArn": role.outputs["arn"],
            "tags": TAGS,
        },
    }


@pytest.mark.parametrize("token", [ATTACHMENT, GATEWAY_ROUTE, DEFAULT_GROUP, LOG_GROUP, FLOW_LOG])
def test_the_lab_provider_finds_reads_and_deletes_resources_added_to_a_vpc_or_role(
    make: Any, inputs: dict[str, dict[str, Any]], token: str
) -> None:
    given, provider = inputs[token], make.provider
    assert provider.find(token, given, "first") == []

    created = make(token, "first", **given)

    assert provider.find(token, given, "first") == [created.id]
    assert make.unchanged(token, created)
    if "tags" in given:
        created = make.update(token, created, **{**given, "tags": {"owner": "us"}})
        assert make.unchanged(token, created)
    make.delete(token, created)
    assert (provider.read(token, created.id, created.inputs) is None) == (token != DEFAULT_GROUP)


def test_the_lab_provider_does_not_delete_a_role_with_an_attached_policy(
    make: Any, inputs: dict[str, dict[str, Any]]
) -> None:
    role = role_of(make, "attached")
    make(ATTACHMENT, **{**inputs[ATTACHMENT], "role": role.id})

    with pytest.raises(Refused, match="policy/team/a"):
        make.delete(ROLE, role)


def test_the_lab_provider_fails_if_ec2_lists_a_new_flow_log_as_unsuccessful(
    make: Any, inputs: dict[str, dict[str, Any]]
) -> None:
    nowhere = {"logDestinationType": "s3", "logDestination": "arn:aws:s3:::absent", "trafficType": "ALL"}

    with pytest.raises(Failed, match="absent does not exist"):
        make(FLOW_LOG, vpcId=inputs[FLOW_LOG]["vpcId"], **nowhere)
