"""A roll replaces warm instances first, so that an outdated one never becomes the canary."""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import Any

import boto3
import pytest

from quorate.client.request_table import RequestTable
from quorate.cluster.pools import roll as roll_pool
from quorate.cluster.pools.group import PoolGroup
from quorate.contract.requests import Request
from quorate_lab.cloud import Cloud

GROUP = "quorate-test-worker-general"


@pytest.fixture
def _cloud(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Provide the lab's AWS, which supports warm pools."""
    for name, value in {
        "ACCESS_KEY_ID": "k",
        "SECRET_ACCESS_KEY": "s",
        "DEFAULT_REGION": "us-east-1",
    }.items():
        monkeypatch.setenv(f"AWS_{name}", value)
    with Cloud() as cloud:
        monkeypatch.setenv("AWS_ENDPOINT_URL", cloud.endpoint)
        yield


@pytest.mark.usefixtures("_cloud")
def test_a_roll_replaces_outdated_warm_pool_instances_before_any_running_node(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(roll_pool, "POLL_SECONDS", 0.02)
    dynamodb, ec2, scaling = (boto3.client(name) for name in ("dynamodb", "ec2", "autoscaling"))
    key: dict[str, Any] = {"AttributeName": "id"}
    dynamodb.create_table(
        TableName="quorate-test",
        KeySchema=[{**key, "KeyType": "HASH"}],
        AttributeDefinitions=[{**key, "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )
    image = {"ImageId": "ami-0123456789abcdef0", "InstanceType": "t3.small"}
    template = ec2.create_launch_template(LaunchTemplateName="general", LaunchTemplateData=image)
    named = {"LaunchTemplateId": template["LaunchTemplate"]["LaunchTemplateId"], "Version": "$Latest"}
    scaling.create_auto_scaling_group(
        AutoScalingGroupName=GROUP,
        LaunchTemplate=named,
        MinSize=0,
        MaxSize=2,
        AvailabilityZones=["us-east-1a"],
    )
    scaling.put_warm_pool(AutoScalingGroupName=GROUP, MinSize=1, MaxGroupPreparedCapacity=1)
    table = RequestTable("quorate-test", None)
    pool = PoolGroup("quorate-test", table.session, "general")
    end = time.monotonic() + 30
    while not (before := pool.warm_instances()):
        assert time.monotonic() < end, "the warm pool stays empty"
    ec2.create_launch_template_version(
        LaunchTemplateId=named["LaunchTemplateId"], LaunchTemplateData={**image, "ImageId": "ami-0fedcba9"}
    )
    lines: list[tuple[str, str]] = []

    request = Request(id="1", kind="roll", by="operator", at="now", seconds=30)
    done = roll_pool.roll_pool(table, pool, roll_pool.Pace(), request, lambda *line: lines.append(line))

    assert (done.came, done.went) == ((), ())
    assert [about for about, _ in lines] == [before[0].id]
    assert {instance.launch.image for instance in pool.warm_instances()} <= {"ami-0fedcba9"}
