"""Auto Scaling's LaunchInstances action."""

import pytest
from botocore.exceptions import ClientError

from .conftest import LAUNCHING

ZONES = ("use1-az1", "use1-az2")


def launch(aws, zone="use1-az1", **request):
    defaults = {"AutoScalingGroupName": "group", "RequestedCapacity": 1}
    return aws.asg.launch_instances(**defaults | ({"AvailabilityZoneIds": [zone]} if zone else {}) | request)


def test_instances_launch_once_in_the_requested_zone_or_the_response_says_why_not(aws):
    aws.group(zones=ZONES, hooks={"join": LAUNCHING}, largest=3)
    (first,) = aws.wait_for_states(["Pending:Wait"])
    zone = aws.cloud.instance(first).zone_id

    (launched,) = launch(aws, zone, ClientToken="token")["Instances"]

    assert launch(aws, zone, ClientToken="token")["Instances"] == [launched]
    assert set(aws.wait_for_states(["Pending:Wait"] * 2)) == {first, *launched["InstanceIds"]}
    assert {instance.zone_id for instance in aws.cloud.instances()} == {zone}
    aws.cloud.close_zone(zone)
    assert [error["ErrorCode"] for error in launch(aws, zone)["Errors"]] == ["InsufficientInstanceCapacity"]
    assert aws.asg.describe_auto_scaling_groups()["AutoScalingGroups"][0]["DesiredCapacity"] == 2
    for request, message in (
        ({"zone": None}, "Specify one Availability Zone"),
        ({"zone": "use1-az4"}, "Specify one Availability Zone"),
        ({"RequestedCapacity": 2}, "exceeds the max size"),
        ({"RequestedCapacity": 2, "ClientToken": "token"}, "IdempotentParameterMismatch"),
    ):
        with pytest.raises(ClientError, match=message):
            launch(aws, **request)


def test_groups_with_a_warm_pool_or_mixed_purchase_options_are_not_supported(aws):
    aws.group("warm", desired=0)
    aws.asg.put_warm_pool(AutoScalingGroupName="warm", MinSize=0, MaxGroupPreparedCapacity=0)
    policy = {
        "LaunchTemplate": {"LaunchTemplateSpecification": {"LaunchTemplateId": aws.template()}},
        "InstancesDistribution": {"OnDemandBaseCapacity": 1, "OnDemandPercentageAboveBaseCapacity": 0},
    }
    aws.group("mixed", desired=0, MixedInstancesPolicy=policy)

    for group in ("warm", "mixed"):
        with pytest.raises(ClientError, match="UnsupportedOperation"):
            launch(aws, AutoScalingGroupName=group)
