"""EC2 interrupts Spot Instances as its User Guide describes ("State changes for a Spot request")."""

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
    ("marked", "during_notice"),
    [(False, ("closed", "instance-terminated-no-capacity")), (True, ("active", "marked-for-termination"))],
)
def test_during_a_spot_notice_only_the_spot_requests_status_shows_the_interruption(
    aws: Aws, marked: bool, during_notice: tuple[str, str]
) -> None:
    first = spot_group(aws)
    assert request(aws, first) == ("active", "fulfilled")
    before = aws.instance(first)

    assert aws.cloud.interrupt(first, marked=marked, seconds=120)
    assert not aws.cloud.interrupt(first, marked=marked, seconds=5)
    assert request(aws, first) == during_notice
    aws.pass_time(119)
    assert aws.instance(first) == before and aws.states() == {first: "InService"}

    aws.pass_time(1)
    aws.eventually(lambda: aws.ec2_state(first) == "terminated")
    assert request(aws, first) == ("closed", "instance-terminated-no-capacity")
    aws.eventually(lambda: first not in aws.states())
    (second,) = aws.wait_for_states(["InService"])
    assert request(aws, second) == ("active", "fulfilled")


def test_a_spot_notice_runs_the_termination_hook_but_ec2_terminates_on_schedule(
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


def test_a_spot_instance_scaled_in_by_its_group_counts_as_terminated_by_user(aws: Aws) -> None:
    first = spot_group(aws)
    aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=0)
    aws.wait_for_states([])
    assert request(aws, first) == ("closed", "instance-terminated-by-user")


def test_an_on_demand_instance_cannot_be_interrupted(aws: Aws) -> None:
    aws.group()
    (instance,) = aws.wait_for_states(["InService"])
    with pytest.raises(Refused, match="not a running Spot Instance"):
        aws.cloud.interrupt(instance, marked=False, seconds=120)
    assert aws.ec2.describe_spot_instance_requests()["SpotInstanceRequests"] == []


def test_an_unsupported_spot_request_filter_is_refused(aws: Aws) -> None:
    spot_group(aws)
    with pytest.raises(ClientError, match="launch-group"):
        aws.ec2.describe_spot_instance_requests(Filters=[{"Name": "launch-group", "Values": ["x"]}])
