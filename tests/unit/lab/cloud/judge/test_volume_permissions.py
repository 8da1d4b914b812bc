"""The permissions and condition keys of EBS calls."""

import pytest
from botocore.exceptions import ClientError

from .conftest import ACCOUNT, allow, is_denied

VOLUMES = f"arn:aws:ec2:us-east-1:{ACCOUNT}:volume/*"
SNAPSHOTS = "arn:aws:ec2:us-east-1::snapshot/*"
INSTANCES = f"arn:aws:ec2:us-east-1:{ACCOUNT}:instance/*"
TAGS = [{"Key": "owner", "Value": "us"}]
OURS = {"StringEquals": {"aws:ResourceTag/owner": "us"}}
REQUESTED = {"StringEquals": {"aws:RequestTag/owner": "us"}}
VIA_EC2 = {"StringEquals": {"kms:ViaService": "ec2.us-east-1.amazonaws.com"}}
GRANT = allow("kms:CreateGrant", Bool={"kms:GrantIsForAWSResource": "true"})


def tagged(kind):
    return {"TagSpecifications": [{"ResourceType": kind, "Tags": TAGS}]}


def new_volume(key):
    return {
        "AvailabilityZoneId": "use1-az1",
        "Size": 1,
        "Encrypted": True,
        "KmsKeyId": key,
        **tagged("volume"),
    }


def tagging(resource, action):
    return allow("ec2:CreateTags", resource, StringEquals={"ec2:CreateAction": action})


def assert_needs_exactly(node, call, *statements):
    for missing in statements:
        node.may(allow("none:None"), *(statement for statement in statements if statement is not missing))
        assert is_denied(call), missing
    node.may(*statements)
    assert is_denied(call) is None


@pytest.fixture(scope="module")
def volume(node):
    created = node.aws.ec2.create_volume(**new_volume(node.key))["VolumeId"]
    node.aws.pass_time(10)
    return created


@pytest.fixture(scope="module")
def ec2(node):
    return node.client("ec2")


def test_an_ebs_restore_needs_permissions_on_the_snapshot_tags_and_both_kms_keys(node, ec2, volume):
    snapshot = node.aws.ec2.create_snapshot(VolumeId=volume, **tagged("snapshot"))["SnapshotId"]
    assert_needs_exactly(
        node,
        lambda: ec2.create_volume(SnapshotId=snapshot, **new_volume(node.other_key)),
        allow("ec2:CreateVolume", VOLUMES, **REQUESTED, Bool={"ec2:Encrypted": "true"}),
        allow("ec2:CreateVolume", SNAPSHOTS, **OURS),
        tagging(VOLUMES, "CreateVolume"),
        allow("kms:GenerateDataKeyWithoutPlaintext", node.other_key, **VIA_EC2),
        allow("kms:ReEncryptFrom", node.key, **VIA_EC2),
        allow("kms:ReEncryptTo", node.other_key, **VIA_EC2),
        GRANT,
    )


def test_attaching_an_ebs_volume_needs_permissions_on_it_its_instance_and_kms_key(node, ec2, volume):
    assert_needs_exactly(
        node,
        lambda: ec2.attach_volume(VolumeId=volume, InstanceId=node.instance, Device="/dev/sdf"),
        allow("ec2:AttachVolume", VOLUMES, **OURS),
        allow("ec2:AttachVolume", INSTANCES),
        allow("kms:Decrypt", node.key, **VIA_EC2),
        GRANT,
    )


def test_an_ebs_snapshot_needs_permissions_on_the_volume_the_snapshot_and_its_tags(node, ec2, volume):
    assert_needs_exactly(
        node,
        lambda: ec2.create_snapshot(VolumeId=volume, **tagged("snapshot")),
        allow("ec2:CreateSnapshot", VOLUMES, **OURS),
        allow("ec2:CreateSnapshot", SNAPSHOTS, **REQUESTED),
        tagging(SNAPSHOTS, "CreateSnapshot"),
    )


def test_permission_to_tag_new_ebs_volumes_does_not_allow_tagging_existing_ones(node, ec2, volume):
    only_state = {"ForAllValues:StringEquals": {"aws:TagKeys": ["state"]}}
    node.may(tagging(VOLUMES, "CreateVolume"), allow("ec2:CreateTags", VOLUMES, **OURS, **only_state))

    assert not is_denied(lambda: ec2.create_tags(Resources=[volume], Tags=[{"Key": "state", "Value": "x"}]))
    assert is_denied(lambda: ec2.create_tags(Resources=[volume], Tags=TAGS))


@pytest.mark.parametrize(("allowed", "code"), [(True, "DryRunOperation"), (False, "UnauthorizedOperation")])
def test_a_dry_run_reports_the_permission_and_changes_nothing(node, ec2, volume, allowed, code):
    node.may(
        allow(["ec2:CreateTags", "ec2:DeleteVolume"], VOLUMES, **OURS) if allowed else allow("none:None")
    )
    tags = [{"Key": "owner", "Value": "them"}]

    with pytest.raises(ClientError, match=code):
        ec2.create_tags(Resources=[volume], Tags=tags, DryRun=True)
    with pytest.raises(ClientError, match=code):
        ec2.delete_volume(VolumeId=volume, DryRun=True)

    (described,) = node.aws.ec2.describe_volumes(VolumeIds=[volume])["Volumes"]
    assert described["State"] != "deleting" and TAGS[0] in described["Tags"]
