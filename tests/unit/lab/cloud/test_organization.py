"""The guardrails that the lab's account can have."""

import pytest
from botocore.exceptions import ClientError
from tests.company_account import TAGS, add_guardrails

from quorate_lab.cloud.ec2.machine_images import PUBLIC_IMAGES


def tagged(*kinds):
    tags = [{"Key": key, "Value": value} for key, value in TAGS.items()]
    return {"TagSpecifications": [{"ResourceType": kind, "Tags": tags} for kind in kinds]}


def encrypted(device):
    return {"BlockDeviceMappings": [{"DeviceName": device, "Ebs": {"Encrypted": True}}]}


def test_guardrails_deny_untagged_and_unencrypted_instances_and_volumes(aws):
    add_guardrails(aws.ec2)
    instance = {"ImageId": PUBLIC_IMAGES[0], "MinCount": 1, "MaxCount": 1}
    instance |= tagged("instance", "volume") | encrypted("/dev/xvda")
    volume = {"AvailabilityZone": "us-east-1a", "Size": 1, "Encrypted": True} | tagged("volume")
    assert aws.ec2.run_instances(**instance)["Instances"]
    assert aws.ec2.create_volume(**volume)["VolumeId"]

    for create, request, reason in (
        (aws.ec2.run_instances, instance | tagged("volume"), "on each instance"),
        (aws.ec2.run_instances, instance | tagged("instance"), "on each volume"),
        (aws.ec2.run_instances, instance | encrypted("/dev/sda1"), "encrypted"),
        (aws.ec2.create_volume, volume | tagged(), "on each volume"),
        (aws.ec2.create_volume, volume | {"Encrypted": False}, "encrypted"),
    ):
        with pytest.raises(ClientError, match=f"UnauthorizedOperation.*{reason}"):
            create(**request)
