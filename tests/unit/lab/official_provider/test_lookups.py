"""Lookups that an ordinary stack does not trigger work with the official provider."""

import pytest

from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.contract.file_system import TAG_FIRST_GROUP, creation_token
from quorate.errors import QuorateError

from ....lab.waiting import eventually
from .configurations import SMALL

pytestmark = pytest.mark.part("components")


def tagged_image(ec2, engine):
    image = ec2.register_image(Name=f"engine {engine}", Architecture="x86_64", RootDeviceName="/dev/xvda")
    ec2.create_tags(Resources=[image["ImageId"]], Tags=[{"Key": "quorate:engine", "Value": engine}])
    return image["ImageId"]


def test_an_engine_downgrade_is_refused_under_the_official_aws_provider(account):
    ec2 = account.aws("ec2")
    old, current = tagged_image(ec2, "20.10.24"), tagged_image(ec2, "26.1.5")
    tags = [{"Key": "quorate:cluster", "Value": "shop"}, {"Key": "quorate:slot", "Value": "manager-a-1"}]
    ec2.run_instances(
        ImageId=current,
        InstanceType="t3.medium",
        MinCount=1,
        MaxCount=1,
        TagSpecifications=[{"ResourceType": "instance", "Tags": tags}],
    )

    with pytest.raises(QuorateError, match="older major engine version"):
        account.run("preview", {"cluster": "shop", "image": old})


def test_the_size_of_an_image_is_read_with_the_official_aws_provider(account):
    image = tagged_image(account.aws("ec2"), "28.5.2")

    with pytest.raises(QuorateError, match=r"disk\.gib = 8: must be at least 15"):
        account.run("preview", SMALL | {"cluster": "large", "image": image, "disk": {"gib": 8}})


def test_the_log_guards_read_log_groups_and_user_data_with_the_official_aws_provider(account):
    keys = SMALL | {"cluster": "logged", "logs": True}
    awslogs = {"logDriver": "awslogs", "logOptions": {"awslogs-group": "missing"}}
    with pytest.raises(QuorateError, match="must be an existing log group"):
        account.run("preview", SMALL | {"cluster": "unlogged", "engine": awslogs})

    account.run("up", keys)
    eventually(
        lambda: sum(instance.running and bool(instance.group) for instance in account.cloud.instances()) == 2
    )

    with pytest.raises(QuorateError, match=r"tasks on i-\w+, i-\w+ could not stop"):
        account.run("preview", keys | {"logs": False})


def test_a_file_system_is_reattached_only_once_its_first_security_group_is_gone(account):
    ec2, keys = account.aws("ec2"), SMALL | {"cluster": "kept", "efs": True, "efsRetain": True}
    group = ec2.create_security_group(GroupName="first", Description="first")["GroupId"]
    tags = [{"Key": TAG_DATA_OF, "Value": "kept"}, {"Key": TAG_FIRST_GROUP, "Value": group}]
    account.aws("efs").create_file_system(CreationToken=creation_token("kept"), Tags=tags)

    def is_declared():
        return any("efs/fileSystem" in change.type for change in account.run("preview", keys))

    assert is_declared()
    ec2.delete_security_group(GroupId=group)
    assert not is_declared()
