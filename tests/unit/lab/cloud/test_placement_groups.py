"""Spread placement groups hold seven instances per zone, and security groups are limited to their VPC."""

from __future__ import annotations

from typing import Any

import pytest
from botocore.exceptions import ClientError


def failure(aws: Any, group: str = "group") -> str:
    def message() -> Any:
        found = aws.asg.describe_scaling_activities(AutoScalingGroupName=group)["Activities"]
        return next(
            (activity["StatusMessage"] for activity in found if activity["StatusCode"] == "Failed"), None
        )

    return str(aws.eventually(message))


def test_a_placement_group_limits_instances_per_zone_and_cannot_be_deleted_in_use(aws: Any) -> None:
    aws.ec2.create_placement_group(GroupName="racks", Strategy="spread")
    template, (_, subnets) = (
        aws.template(Placement={"GroupName": "racks"}),
        aws.network("use1-az1", "use1-az2"),
    )

    aws.group("full", template=template, subnets=subnets[:1], desired=8, largest=8)
    assert "7 running instances" in failure(aws, "full") and len(aws.states("full")) == 7
    aws.group("beside", template=template, subnets=subnets[1:])
    aws.wait_for_states(["InService"], "beside")

    with pytest.raises(ClientError, match=r"InvalidPlacementGroup\.InUse"):
        aws.ec2.delete_placement_group(GroupName="racks")
    for group in ("full", "beside"):
        aws.asg.delete_auto_scaling_group(AutoScalingGroupName=group, ForceDelete=True)
    aws.ec2.delete_placement_group(GroupName="racks")
    aws.group(template=template, subnets=subnets)
    assert "'racks' is unknown" in failure(aws)


def test_placement_group_names_are_unique_and_tags_use_the_group_id(aws: Any) -> None:
    made = aws.ec2.create_placement_group(GroupName="racks", Strategy="spread")["PlacementGroup"]
    with pytest.raises(ClientError, match=r"InvalidPlacementGroup\.Duplicate"):
        aws.ec2.create_placement_group(GroupName="racks", Strategy="spread")

    aws.ec2.create_tags(Resources=[made["GroupId"]], Tags=[{"Key": "a", "Value": "b"}])

    assert aws.ec2.describe_placement_groups()["PlacementGroups"][0]["Tags"] == [{"Key": "a", "Value": "b"}]


def test_a_launch_with_a_security_group_of_another_vpc_fails(aws: Any) -> None:
    elsewhere = aws.ec2.create_security_group(GroupName="a", Description="a", VpcId=aws.network()[0])[
        "GroupId"
    ]

    aws.group(template=aws.template(NetworkInterfaces=[{"DeviceIndex": 0, "Groups": [elsewhere]}]))

    assert "belong to different networks" in failure(aws) and aws.states() == {}
