"""Tests that nothing in use can be deleted, with the error codes of the EC2 and IAM API references."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from botocore.exceptions import ClientError

from .conftest import Aws


def _refused(code: str, call: Callable[..., Any], **arguments: Any) -> None:
    with pytest.raises(ClientError) as refusal:
        call(**arguments)
    assert refusal.value.response["Error"]["Code"] == code


def test_a_subnet_with_an_instance_cannot_be_deleted(aws: Aws) -> None:
    _vpc, (subnet,) = aws.network("use1-az1")
    aws.group(subnets=[subnet])
    aws.wait_for_states(["InService"])
    _refused("DependencyViolation", aws.ec2.delete_subnet, SubnetId=subnet)
    aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=0)
    aws.wait_for_states([])
    aws.ec2.delete_subnet(SubnetId=subnet)


def test_deleting_a_subnet_removes_its_route_table_association(aws: Aws) -> None:
    vpc, (subnet,) = aws.network("use1-az1")
    table = aws.ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"]
    aws.ec2.associate_route_table(SubnetId=subnet, RouteTableId=table)
    _refused("DependencyViolation", aws.ec2.delete_route_table, RouteTableId=table)
    aws.ec2.delete_subnet(SubnetId=subnet)
    aws.ec2.delete_route_table(RouteTableId=table)


def test_a_gateway_endpoints_routes_are_updated_when_its_route_tables_change(aws: Aws) -> None:
    vpc, _ = aws.network("use1-az1")
    first, second = (aws.ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"] for _ in range(2))
    endpoint = aws.ec2.create_vpc_endpoint(
        VpcId=vpc, ServiceName="com.amazonaws.us-east-1.s3", RouteTableIds=[first]
    )["VpcEndpoint"]["VpcEndpointId"]

    def routed() -> list[str]:
        tables = aws.ec2.describe_route_tables(RouteTableIds=[first, second])["RouteTables"]
        return [t["RouteTableId"] for t in tables for r in t["Routes"] if r.get("GatewayId") == endpoint]

    assert routed() == [first]
    aws.ec2.modify_vpc_endpoint(
        VpcEndpointId=endpoint, AddRouteTableIds=[second], RemoveRouteTableIds=[first]
    )
    assert routed() == [second]
    aws.ec2.delete_vpc_endpoints(VpcEndpointIds=[endpoint])
    assert routed() == []


def test_an_interface_endpoint_blocks_deleting_its_subnet_and_security_group(aws: Aws) -> None:
    vpc, (subnet,) = aws.network("use1-az1")
    group = aws.ec2.create_security_group(GroupName="e", Description="e", VpcId=vpc)["GroupId"]
    endpoint = aws.ec2.create_vpc_endpoint(
        VpcId=vpc,
        ServiceName="com.amazonaws.us-east-1.ssm",
        VpcEndpointType="Interface",
        SubnetIds=[subnet],
        SecurityGroupIds=[group],
    )["VpcEndpoint"]["VpcEndpointId"]
    _refused("DependencyViolation", aws.ec2.delete_subnet, SubnetId=subnet)
    _refused("DependencyViolation", aws.ec2.delete_security_group, GroupId=group)
    aws.ec2.delete_vpc_endpoints(VpcEndpointIds=[endpoint])
    aws.ec2.delete_security_group(GroupId=group)
    aws.ec2.delete_subnet(SubnetId=subnet)
    aws.ec2.delete_vpc(VpcId=vpc)


def test_a_subnet_removed_from_an_interface_endpoint_can_be_deleted(aws: Aws) -> None:
    vpc, (first, second) = aws.network("use1-az1", "use1-az2")
    endpoint = aws.ec2.create_vpc_endpoint(
        VpcId=vpc, ServiceName="com.amazonaws.us-east-1.ssm", VpcEndpointType="Interface", SubnetIds=[first]
    )["VpcEndpoint"]["VpcEndpointId"]
    aws.ec2.modify_vpc_endpoint(VpcEndpointId=endpoint, AddSubnetIds=[second], RemoveSubnetIds=[first])
    aws.ec2.delete_subnet(SubnetId=first)
    _refused("DependencyViolation", aws.ec2.delete_subnet, SubnetId=second)


def test_a_nat_gateway_blocks_deleting_its_subnet_internet_gateway_and_elastic_ip(aws: Aws) -> None:
    vpc, (subnet,) = aws.network("use1-az1")
    gateway = aws.ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
    aws.ec2.attach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc)
    address = aws.ec2.allocate_address(Domain="vpc")["AllocationId"]
    nat = aws.ec2.create_nat_gateway(SubnetId=subnet, AllocationId=address)["NatGateway"]["NatGatewayId"]
    shown = aws.ec2.describe_nat_gateways(NatGatewayIds=[nat])["NatGateways"][0]["NatGatewayAddresses"][0]
    assert shown["PrivateIp"].startswith("10.20.1.")

    _refused("DependencyViolation", aws.ec2.delete_subnet, SubnetId=subnet)
    _refused("InvalidIPAddress.InUse", aws.ec2.release_address, AllocationId=address)
    _refused("DependencyViolation", aws.ec2.detach_internet_gateway, InternetGatewayId=gateway, VpcId=vpc)
    _refused("DependencyViolation", aws.ec2.delete_internet_gateway, InternetGatewayId=gateway)
    aws.ec2.delete_nat_gateway(NatGatewayId=nat)
    aws.ec2.release_address(AllocationId=address)
    aws.ec2.detach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc)
    aws.ec2.delete_internet_gateway(InternetGatewayId=gateway)
    aws.ec2.delete_subnet(SubnetId=subnet)
    aws.ec2.delete_vpc(VpcId=vpc)


def test_a_vpc_with_any_dependent_resource_cannot_be_deleted(aws: Aws) -> None:
    vpc, (subnet,) = aws.network("use1-az1")
    group = aws.ec2.create_security_group(GroupName="g", Description="g", VpcId=vpc)["GroupId"]
    gateway = aws.ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
    aws.ec2.attach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc)
    table = aws.ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"]
    endpoint = aws.ec2.create_vpc_endpoint(
        VpcId=vpc, ServiceName="com.amazonaws.us-east-1.s3", RouteTableIds=[table]
    )["VpcEndpoint"]["VpcEndpointId"]
    undo: list[Callable[[], Any]] = [
        lambda: aws.ec2.delete_subnet(SubnetId=subnet),
        lambda: aws.ec2.delete_security_group(GroupId=group),
        lambda: aws.ec2.detach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc),
        lambda: aws.ec2.delete_vpc_endpoints(VpcEndpointIds=[endpoint]),
        lambda: aws.ec2.delete_route_table(RouteTableId=table),
    ]
    for step in undo:
        _refused("DependencyViolation", aws.ec2.delete_vpc, VpcId=vpc)
        step()
    aws.ec2.delete_vpc(VpcId=vpc)


def test_a_security_group_in_use_by_an_instance_or_a_rule_cannot_be_deleted(aws: Aws) -> None:
    vpc, subnets = aws.network("use1-az1")
    carried = aws.ec2.create_security_group(GroupName="a", Description="a", VpcId=vpc)["GroupId"]
    named = aws.ec2.create_security_group(GroupName="b", Description="b", VpcId=vpc)["GroupId"]
    rule = aws.ec2.authorize_security_group_ingress(
        GroupId=carried,
        IpPermissions=[
            {
                "IpProtocol": "tcp",
                "FromPort": 2377,
                "ToPort": 2377,
                "UserIdGroupPairs": [{"GroupId": named}],
            }
        ],
    )["SecurityGroupRules"][0]["SecurityGroupRuleId"]
    aws.group(subnets=subnets, template=aws.template(SecurityGroupIds=[carried]))
    aws.wait_for_states(["InService"])
    _refused("DependencyViolation", aws.ec2.delete_security_group, GroupId=carried)
    _refused("DependencyViolation", aws.ec2.delete_security_group, GroupId=named)
    aws.ec2.revoke_security_group_ingress(GroupId=carried, SecurityGroupRuleIds=[rule])
    aws.ec2.delete_security_group(GroupId=named)
    aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=0)
    aws.wait_for_states([])
    aws.ec2.delete_security_group(GroupId=carried)


def test_a_self_referencing_security_group_can_be_deleted(aws: Aws) -> None:
    vpc, _subnets = aws.network("use1-az1")
    group = aws.ec2.create_security_group(GroupName="a", Description="a", VpcId=vpc)["GroupId"]
    aws.ec2.authorize_security_group_ingress(
        GroupId=group,
        IpPermissions=[
            {"IpProtocol": "50", "FromPort": -1, "ToPort": -1, "UserIdGroupPairs": [{"GroupId": group}]}
        ],
    )
    aws.ec2.delete_security_group(GroupId=group)


def test_a_route_table_with_an_associated_subnet_cannot_be_deleted(aws: Aws) -> None:
    vpc, (subnet,) = aws.network("use1-az1")
    table = aws.ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"]
    association = aws.ec2.associate_route_table(RouteTableId=table, SubnetId=subnet)["AssociationId"]
    _refused("DependencyViolation", aws.ec2.delete_route_table, RouteTableId=table)
    aws.ec2.disassociate_route_table(AssociationId=association)
    aws.ec2.delete_route_table(RouteTableId=table)


def test_roles_and_instance_profiles_in_use_cannot_be_deleted(aws: Aws) -> None:
    iam = aws.client("iam")
    aws.role("manager")
    iam.put_role_policy(
        RoleName="manager",
        PolicyName="p",
        PolicyDocument='{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}',
    )
    _refused("DeleteConflict", iam.delete_role, RoleName="manager")
    _refused("DeleteConflict", iam.delete_instance_profile, InstanceProfileName="manager")
    iam.remove_role_from_instance_profile(InstanceProfileName="manager", RoleName="manager")
    _refused("DeleteConflict", iam.delete_role, RoleName="manager")
    iam.delete_role_policy(RoleName="manager", PolicyName="p")
    iam.delete_role(RoleName="manager")
    iam.delete_instance_profile(InstanceProfileName="manager")


def test_a_dynamodb_table_with_deletion_protection_cannot_be_deleted(aws: Aws) -> None:
    dynamodb = aws.client("dynamodb")
    dynamodb.create_table(
        TableName="t",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
        DeletionProtectionEnabled=True,
    )
    _refused("ValidationException", dynamodb.delete_table, TableName="t")
    dynamodb.update_table(TableName="t", DeletionProtectionEnabled=False)
    dynamodb.delete_table(TableName="t")
