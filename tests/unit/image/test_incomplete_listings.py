"""A page without its list is an unknown response, so no command takes it for an empty one."""

from datetime import UTC, datetime

import boto3
import pytest
from botocore.awsrequest import AWSResponse

from quorate.client.aws.instances import list_groups, list_instances
from quorate.errors import Unknown
from quorate.image.amis import ImageRegion
from quorate.image.publish import prune
from quorate.image.retention import RetentionRule

IMAGES = [
    {
        "ImageId": f"ami-{month}",
        "State": "available",
        "CreationDate": datetime(2025, month, 1, tzinfo=UTC).strftime("%Y-%m-%dT%H:%M:%S.000Z"),
        "Tags": [{"Key": "quorate:image", "Value": "worker"}],
    }
    for month in (1, 2, 3)
]
RESPONSES = {
    "DescribeAutoScalingGroups": {"AutoScalingGroups": []},
    "DescribeImageAttribute": {"LaunchPermissions": []},
    "DescribeImages": {"Images": IMAGES},
    "DescribeInstances": {"Reservations": []},
    "DescribeLaunchTemplates": {"LaunchTemplates": []},
    "DeregisterImage": {},
    "GetParameter": {"Parameter": {"Value": "ami-3", "Version": 3}},
    "GetParameterHistory": {"Parameters": [{"Value": "ami-3", "Version": 3}]},
}


class PagedAccount:
    """The operation `faulty` has a second page, which lacks its list."""

    def __init__(self, faulty):
        self.faulty, self.calls = faulty, []
        self.session = boto3.Session("key", "secret", region_name="us-east-1")
        self.session.events.register("before-call", self._respond)

    def _respond(self, model, **_):
        response = dict(RESPONSES[model.name])
        if model.name == self.faulty:
            response = {} if model.name in self.calls else response | {"NextToken": "2"}
        self.calls.append(model.name)
        return AWSResponse("", 200, {}, None), response

    def prune(self):
        region = ImageRegion("us-east-1", self.session.client("ec2"), self.session.client("ssm"))
        prune(region, ["worker"], RetentionRule(1, 1), really=True)


def test_complete_listings_let_prune_delete_unused_images():
    account = PagedAccount(None)
    account.prune()
    assert account.calls.count("DeregisterImage") == 2


@pytest.mark.parametrize("operation", ["GetParameterHistory", "DescribeLaunchTemplates", "DescribeInstances"])
def test_prune_deletes_nothing_after_a_page_without_its_list(operation):
    account = PagedAccount(operation)
    with pytest.raises(Unknown):
        account.prune()
    assert "DeregisterImage" not in account.calls


def test_instances_and_groups_are_unknown_after_a_page_without_its_list():
    with pytest.raises(Unknown):
        list_instances(PagedAccount("DescribeInstances").session.client("ec2"), {})
    with pytest.raises(Unknown):
        list_groups(PagedAccount("DescribeAutoScalingGroups").session.client("autoscaling"), "blue")
