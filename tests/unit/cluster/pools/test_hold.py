"""`cluster scale` on an autoscaled pool, with the table and the group in moto."""

from __future__ import annotations

import json
import time
from typing import Any

import boto3
import pytest

from quorate.cluster.playbooks import pool_task
from quorate.cluster.pools.scale import Scaling
from quorate.errors import Failed, UsageError

from ..moto_commands import CLUSTER, REGION, _aws, cluster

__all__ = ["_aws"]


def make_pool(name: str, *, autoscale: bool) -> None:
    client = boto3.client("autoscaling", region_name=REGION)
    boto3.client("ec2", region_name=REGION).create_launch_template(
        LaunchTemplateName=name, LaunchTemplateData={"ImageId": "ami-12c6146b", "InstanceType": "t3.small"}
    )
    client.create_auto_scaling_group(
        AutoScalingGroupName=f"{CLUSTER}-worker-{name}",
        LaunchTemplate={"LaunchTemplateName": name, "Version": "1"},
        MinSize=0,
        MaxSize=6,
        DesiredCapacity=0,
        AvailabilityZones=["us-east-1a"],
        Tags=[{"Key": "quorate:autoscale", "Value": "true"}] if autoscale else [],
    )


def held_for() -> float | None:
    """Return the seconds until the item `hold#web` expires, or None if it does not exist."""
    response = boto3.client("dynamodb", region_name=REGION).get_item(
        TableName=CLUSTER, Key={"id": {"S": "hold#web"}}
    )
    if "Item" not in response:
        return None
    hold = json.loads(response["Item"]["document"]["S"])
    assert hold["by"].startswith("arn:aws:")
    return float(hold["until"]) - time.time()


@pytest.fixture
def observed_holds(monkeypatch: pytest.MonkeyPatch) -> list[float | None]:
    """Replace scale and roll with a function that records the hold. Scaling to five nodes fails."""
    seen: list[float | None] = []

    def change(table: Any, pool: Any, size: Any, request: Any, report: Any) -> Scaling:
        seen.append(held_for())
        if size == 5:
            raise Failed("a launch failed")
        return Scaling("web", 0, 4)

    monkeypatch.setattr(pool_task, "scale_pool", change)
    monkeypatch.setattr(pool_task, "roll_pool", change)
    make_pool("web", autoscale=True)
    return seen


def test_manually_scaling_an_autoscaled_pool_requires_pausing_its_autoscaling(
    observed_holds: list[Any],
) -> None:
    for more in ((), ("--check",)):
        with pytest.raises(Failed, match=r"between 0 and 6 nodes\. Pass --hold 1h .* pool's `min` to 4"):
            cluster("scale", "web=4", *more)
    with pytest.raises(Failed, match=r"its max is 6\. Change the pool's `max`"):
        cluster("scale", "web=7", "--hold", "1h")
    assert cluster("scale", "web=4", "--hold", "1h", "--check") == 0
    assert not observed_holds and held_for() is None


def test_autoscaling_pauses_during_manual_scaling_and_for_the_requested_time_after(
    observed_holds: list[Any],
) -> None:
    assert cluster("scale", "web=4", "--hold", "2h") == 0
    assert observed_holds == [pytest.approx(7200 + 900, abs=300)]
    assert held_for() == pytest.approx(7200, abs=300)
    assert cluster("scale", "web=4", "--hold", "0") == 0
    assert held_for() == pytest.approx(-150, abs=150)


def test_rolls_and_failed_scaling_pause_autoscaling_and_then_restore_its_prior_state(
    observed_holds: list[Any],
) -> None:
    assert cluster("roll", "web") == 0
    assert observed_holds == [pytest.approx(900, abs=300)] and (held_for() or 0) < 0
    cluster("scale", "web=4", "--hold", "1d")
    with pytest.raises(Failed, match="a launch failed"):
        cluster("scale", "web=5", "--hold", "7d")
    assert held_for() == pytest.approx(86_400, abs=300)


def test_pausing_autoscaling_is_refused_for_a_fixed_pool_or_an_invalid_duration() -> None:
    make_pool("web", autoscale=False)
    with pytest.raises(Failed, match="does not use autoscaling"):
        cluster("scale", "web=4", "--hold", "1h")
    with pytest.raises(UsageError, match="'31d': expected a duration from 0s to 30d"):
        cluster("scale", "web=4", "--hold", "31d")
