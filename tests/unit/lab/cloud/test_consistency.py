"""The cloud's eventually consistent mode."""

import pytest
from botocore.exceptions import ClientError

from quorate_lab.cloud.consistency import Mode


def test_with_simulated_eventual_consistency_reads_alternate_between_old_and_new(aws):
    ssm = aws.client("ssm")
    aws.cloud.consistency.set(Mode(seconds=10, throttle=0))
    seen = []
    for value in "ab":
        ssm.put_parameter(Name="p", Value=value, Type="String", Overwrite=True)
        seen += [ssm.get_parameter(Name="p")["Parameter"]["Value"] for _ in range(3)]
    assert seen == list("aaaaba")


def test_with_simulated_eventual_consistency_a_new_instance_is_not_found_at_first(aws):
    aws.cloud.consistency.set(Mode(seconds=10, short_pages=False, throttle=0))
    (instance,) = aws.ec2.run_instances(ImageId="ami-1", MinCount=1, MaxCount=1)["Instances"]
    assert aws.ec2.describe_instances()["Reservations"] == []
    with pytest.raises(ClientError, match=r"InvalidInstanceID\.NotFound"):
        aws.instance(instance["InstanceId"])
    aws.cloud.consistency.set(None)
    assert aws.ec2_state(instance["InstanceId"]) == "running"


def test_simulated_pagination_starts_with_an_empty_page_and_has_one_item_per_page(aws):
    for name in ("one", "two"):
        aws.role(name)
        aws.template(name)
        aws.client("kms").create_key()
    aws.cloud.consistency.set(Mode(throttle=0))
    for service, operation, key in (
        ("iam", "list_instance_profiles", "InstanceProfiles"),
        ("ec2", "describe_launch_templates", "LaunchTemplates"),
        ("kms", "list_keys", "Keys"),
    ):
        pages = [page[key] for page in aws.client(service).get_paginator(operation).paginate()]
        assert list(map(len, pages)) == [0, 1, 1] and pages[1] != pages[2]


def test_a_throttled_aws_write_changes_nothing(aws):
    aws.cloud.consistency.set(Mode(throttle=1))
    with pytest.raises(ClientError, match="RequestLimitExceeded"):
        aws.template()
    aws.cloud.consistency.set(None)
    assert aws.ec2.describe_launch_templates()["LaunchTemplates"] == []
