"""Load balancer resource types: each is found after a crash, shows drift, and is deleted."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from quorate.errors import Failed

BALANCER, TARGETS = "aws:lb/loadBalancer:LoadBalancer", "aws:lb/targetGroup:TargetGroup"
LISTENER = "aws:lb/listener:Listener"
TAGS = {"Name": "thing"}

Boto = Callable[[str], Any]


@pytest.fixture(scope="module")
def inputs(boto: Boto) -> dict[str, dict[str, Any]]:
    """Create the prerequisites, and return the inputs of a load balancer and a target group."""
    ec2 = boto("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]
    subnets = [
        ec2.create_subnet(VpcId=vpc, CidrBlock=f"10.9.{n}.0/24", AvailabilityZoneId=f"use1-az{n}")["Subnet"]
        for n in (1, 2)
    ]
    group = ec2.create_security_group(GroupName="front", Description="front", VpcId=vpc)["GroupId"]
    return {
        BALANCER: {
            "name": "front",
            "loadBalancerType": "network",
            "internal": True,
            "subnets": [subnet["SubnetId"] for subnet in subnets],
            "securityGroups": [group],
            "enableCrossZoneLoadBalancing": True,
            "tags": TAGS,
        },
        TARGETS: {
            "name": "front",
            "vpcId": vpc,
            "protocol": "TCP",
            "port": 8080,
            "deregistrationDelay": 0,
            "preserveClientIp": "false",
            "proxyProtocolV2": True,
            "targetHealthStates": [{"enableUnhealthyConnectionTermination": False}],
            "healthCheck": {"protocol": "HTTP", "port": "8405", "path": "/up", "interval": 5, "timeout": 2},
            "tags": TAGS,
        },
    }


def test_the_lab_provider_finds_load_balancer_resources_after_a_crash_and_sees_drift(
    make: Any, inputs: Any, boto: Boto
) -> None:
    created = {token: make(token, **given) for token, given in inputs.items()}
    forward = [{"type": "forward", "targetGroupArn": created[TARGETS].id}]
    created[LISTENER] = make(
        LISTENER,
        loadBalancerArn=created[BALANCER].id,
        port=80,
        protocol="TCP",
        defaultActions=forward,
        tags=TAGS,
    )
    elb = boto("elbv2")

    attributes = elb.describe_target_group_attributes(TargetGroupArn=created[TARGETS].id)["Attributes"]
    assert {attribute["Key"]: attribute["Value"] for attribute in attributes}.items() >= {
        "deregistration_delay.timeout_seconds": "0",
        "preserve_client_ip.enabled": "false",
        "proxy_protocol_v2.enabled": "true",
        "target_health_state.unhealthy.connection_termination.enabled": "false",
    }.items()
    for token, resource in created.items():
        assert make.unchanged(token, resource)
        assert make.provider.find(token, resource.inputs, "token") == [resource.id]
        assert make.provider.find(token, resource.inputs | {"tags": {"Name": "another's"}}, "token") == []

    off = [{"Key": "load_balancing.cross_zone.enabled", "Value": "false"}]
    elb.modify_load_balancer_attributes(LoadBalancerArn=created[BALANCER].id, Attributes=off)
    elb.modify_target_group(TargetGroupArn=created[TARGETS].id, HealthCheckPath="/other")
    elb.modify_listener(ListenerArn=created[LISTENER].id, Port=81)
    assert [make.unchanged(token, resource) for token, resource in created.items()] == [False] * 3

    for token in (LISTENER, TARGETS, BALANCER):
        make.delete(token, created[token])
        assert make.provider.read(token, created[token].id, created[token].inputs) is None


def test_the_lab_provider_does_not_delete_a_protected_load_balancer(make: Any, inputs: Any) -> None:
    given = inputs[BALANCER] | {"name": "protected"}
    created = make(BALANCER, **given, enableDeletionProtection=True)
    with pytest.raises(Failed, match="OperationNotPermitted"):
        make.delete(BALANCER, created)
    make.delete(BALANCER, make.update(BALANCER, created, **given))


@pytest.mark.parametrize(
    ("name", "old", "new", "replaced"),
    [
        ("subnets", ["a"], ["a", "b"], False),
        ("subnets", ["a", "b"], ["a"], True),
        ("subnets", ["a", "b"], ["a", "c"], True),
        ("securityGroups", ["a"], ["b"], False),
        ("securityGroups", [], ["a"], True),
    ],
)
def test_removing_a_subnet_or_adding_a_first_security_group_replaces_a_load_balancer(
    provider: Any, name: str, old: list[str], new: list[str], replaced: bool
) -> None:
    assert provider.diff(BALANCER, {name: old}, {name: new}).replaces == ((name,) if replaced else ())
