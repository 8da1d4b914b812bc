"""A listing of a whole account has a page size that AWS's model allows, and a lookup by ID has none."""

import boto3
import pytest
from botocore.stub import Stubber

from quorate.aws_pages import all_pages
from quorate.client.aws.instances import list_instances

BY_TAG = [{"Name": "tag:quorate:cluster", "Values": ["shop"]}]
SESSION = boto3.Session("test", "test", region_name="us-east-1")


@pytest.mark.parametrize(
    ("action", "arguments", "size"),
    [
        ("ec2.describe_volumes", {}, {"MaxResults": 500}),
        ("ec2.describe_snapshots", {"OwnerIds": ["self"]}, {"MaxResults": 500}),
        ("ec2.describe_instances", {"Filters": BY_TAG}, {"MaxResults": 500}),
        ("ec2.describe_route_tables", {}, {"MaxResults": 100}),
        ("ec2.describe_images", {"Owners": ["self"], "Filters": BY_TAG}, {"MaxResults": 500}),
        ("ec2.describe_launch_templates", {}, {"MaxResults": 200}),
        ("s3.list_buckets", {}, {"MaxBuckets": 500}),
        ("ec2.describe_volumes", {"VolumeIds": ["vol-1"]}, {}),
        ("ec2.describe_images", {"Filters": [{"Name": "image-id", "Values": ["ami-1"]}]}, {}),
        ("kms.list_keys", {}, {}),
    ],
)
def test_only_a_listing_that_could_be_unlimited_gets_a_page_size(action, arguments, size):
    service, operation = action.split(".")
    client = SESSION.client(service)
    with Stubber(client) as stub:
        stub.add_response(operation, {}, arguments | size)
        getattr(all_pages(client), operation)(**arguments)
        stub.assert_no_pending_responses()


def test_the_instances_of_an_account_are_read_in_pages():
    client = SESSION.client("ec2")
    last = {"Reservations": [{"Instances": [{"InstanceId": "i-1"}]}]}
    with Stubber(client) as stub:
        stub.add_response("describe_instances", {"Reservations": [], "NextToken": "2"}, {"MaxResults": 500})
        stub.add_response("describe_instances", last, {"MaxResults": 500, "NextToken": "2"})
        assert list_instances(client, {}) == [{"InstanceId": "i-1"}]
