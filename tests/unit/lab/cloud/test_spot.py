"""Tests that EC2 takes spot instances back as its User Guide says ("State changes for a Spot request")."""

from __future__ import annotations

from typing import Any

import pytest
from botocore.exceptions import ClientError

from quorate.errors import Refused

from .conftest import TERMINATING, Aws


def spot_group(aws: Aws, **more: Any) -> str:
    """Makes a group of one spot instance, and returns the instance."""
    policy = {
        "LaunchTemplate": {
            "LaunchTemplateSpecification": {"LaunchTemplateId": aws.template(), "Version": "$Latest"}
        },
        "InstancesDistribution": {"OnDemandBaseCapacity": 0, "OnDemandPercentageAboveBaseCapacity": 0},
    }
    aws.group(MixedInstancesPolicy=policy, **more)
    (instance,) = aws.wait_for_states(["InService"])
    return instance


def request(aws: Aws, instance: str) -> tuple[str, str]:
    """Returns state and status code of an instance's request."""
    by_id = [{"Name": "instance-id", "Values": [instance]}]
    (found,) = aws.ec2.describe_spot_instance_requests(Filters=by_id)["SpotInstanceRequests"]
    return found["State"], found["Status"]["Code"]


@pytest.mark.parametrize(
    ("marked", "meanwhile"),
    [(False, ("closed", "instance-terminated-no-capacity")), (True, ("active", "marked-for-termination"))],
)
def test_an_interrupted_instance_runs_on_for_its_notice_and_its_request_alone_says_that_it_ends(
    aws: Aws, marked: bool, meanwhile: tuple[str, str]
) -> None:
    first = spot_group(aws)
    assert request(aws, first) == ("active", "fulfilled")
    before = aws.instance(first)

    assert aws.cloud.interrupt(first, marked=marked, seconds=120)
    assert not aws.cloud.interrupt(first, marked=marked, seconds=5)
    assert request(aws, first) == meanwhile
    aws.pass_time(119)
    assert aws.instance(first) == before and aws.states() == {first: "InService"}

    aws.pass_time(1)
    aws.eventually(lambda: aws.ec2_state(first) == "terminated")
    assert request(aws, first) == ("closed", "instance-terminated-no-capacity")
    aws.eventually(lambda: first not in aws.states())
    (second,) = aws.wait_for_states(["InService"])
    assert request(aws, second) == ("active", "fulfilled")


def test_with_capacity_rebalancing_the_notice_begins_the_hook_and_no_heartbeat_delays_the_end(
    aws: Aws,
) -> None:
    first = spot_group(aws, hooks={"down": TERMINATING}, timeout=900, CapacityRebalance=True)
    aws.cloud.interrupt(first, marked=False, seconds=120)
    states = aws.wait_for_states(["Terminating:Wait", "InService"])
    assert states[first] == "Terminating:Wait" and aws.ec2_state(first) == "running"
    aws.pass_time(119)
    aws.asg.record_lifecycle_action_heartbeat(
        AutoScalingGroupName="group", LifecycleHookName="down", InstanceId=first
    )
    aws.pass_time(1)
    aws.eventually(lambda: aws.ec2_state(first) == "terminated")
    assert aws.states()[first] == "Terminating:Wait"


def test_an_instance_that_its_group_ends_was_terminated_by_its_user(aws: Aws) -> None:
    first = spot_group(aws)
    aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=0)
    aws.wait_for_states([])
    assert request(aws, first) == ("closed", "instance-terminated-by-user")


def test_ec2_takes_no_instance_back_that_is_on_demand(aws: Aws) -> None:
    aws.group()
    (instance,) = aws.wait_for_states(["InService"])
    with pytest.raises(Refused, match="not a running Spot Instance"):
        aws.cloud.interrupt(instance, marked=False, seconds=120)
    assert aws.ec2.describe_spot_instance_requests()["SpotInstanceRequests"] == []


def test_requests_are_not_shown_by_a_filter_that_the_lab_does_not_know(aws: Aws) -> None:
    spot_group(aws)
    with pytest.raises(ClientError, match="launch-group"):
        aws.ec2.describe_spot_instance_requests(Filters=[{"Name": "launch-group", "Values": ["x"]}])
