"""The permissions for durable volumes under the lab's IAM judge, and what outlives the stack."""

import json
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from botocore.config import Config
from botocore.exceptions import ClientError

from quorate.project.adopt.created_resources import CreatedResources

from ....provisioning.node_calls import DENIED, SESSION, NodeCalls
from ....provisioning.optional_types import managed_policy
from ....provisioning.stack import ProvisionedStack

ROOT = Path(__file__).resolve().parents[4]
POOL = {"name": "web", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
CONFIG = {
    "quorate__managers": "1",
    "quorate__survive": "none",
    "quorate__zones": '["use1-az1"]',
    "quorate__workers": json.dumps([POOL]),
    "quorate__egress": "endpoints",
    "quorate__durableVolumes": "true",
}


def tags(kind, cluster="shop"):
    pairs = {"quorate:data-of": cluster, "quorate:volume": "db", "quorate:snapshots": f"{cluster}/daily"}
    return [{"ResourceType": kind, "Tags": [{"Key": key, "Value": value} for key, value in pairs.items()]}]


def wait(ec2, waiter, **arguments):
    ec2.get_waiter(waiter).wait(**arguments, WaiterConfig={"Delay": 0.05, "MaxAttempts": 600})


def new_volume(ec2, zone, key, cluster="shop"):
    specification = tags("volume", cluster) if cluster else []
    volume = ec2.create_volume(
        AvailabilityZone=zone, Size=1, Encrypted=True, KmsKeyId=key, TagSpecifications=specification
    )["VolumeId"]
    wait(ec2, "volume_available", VolumeIds=[volume])
    return volume


def new_snapshot(ec2, volume, cluster):
    snapshot = ec2.create_snapshot(VolumeId=volume, TagSpecifications=tags("snapshot", cluster))["SnapshotId"]
    wait(ec2, "snapshot_completed", SnapshotIds=[snapshot])
    return snapshot


@pytest.fixture(scope="module")
def shop(tmp_path_factory, cloud, boto):
    """A stack, and the volume, snapshot and key that its destroyed predecessor `old` has left."""
    stack = ProvisionedStack(ROOT, tmp_path_factory.mktemp("volumes") / "state.json", cloud)
    ec2 = boto("ec2")
    zones = ec2.describe_availability_zones()["AvailabilityZones"]
    (zone,) = [found["ZoneName"] for found in zones if found["ZoneId"] == "use1-az1"]
    small = {"quorate__workers": "[]", "quorate__egress": "single", "quorate__cluster": "old"}
    old_key = stack.run(**CONFIG | small).up()["durableVolumes"]["key"]
    old_volume = new_volume(ec2, zone, old_key, "old")
    old_snapshot = new_snapshot(ec2, old_volume, "old")
    for hook in ("quorate-termination", "quorate-launch"):  # No agent runs here to complete them.
        boto("autoscaling").delete_lifecycle_hook(
            AutoScalingGroupName="old-manager-use1-az1-1", LifecycleHookName=hook
        )
    stack.destroy()
    boundary = managed_policy(boto, "boundary", "*")
    outputs = stack.run(**CONFIG, quorate__cluster="shop", quorate__permissionsBoundary=boundary).up()
    calls = NodeCalls(cloud)
    (manager,), (worker,) = calls.waiting("shop-manager-use1-az1-1"), calls.waiting("shop-worker-web")
    key = outputs["durableVolumes"]["key"]
    return SimpleNamespace(**locals())


def user(shop, name, *policies):
    iam = shop.boto("iam")
    iam.create_user(UserName=name)
    for policy in policies:
        arn = iam.create_policy(PolicyName=f"{name}-{policy}", PolicyDocument=shop.outputs[policy])
        iam.attach_user_policy(UserName=name, PolicyArn=arn["Policy"]["Arn"])
    key = iam.create_access_key(UserName=name)["AccessKey"]
    return SESSION.client(
        "ec2",
        shop.cloud.region,
        endpoint_url=shop.cloud.endpoint,
        aws_access_key_id=key["AccessKeyId"],
        aws_secret_access_key=key["SecretAccessKey"],
        config=Config(retries={"total_max_attempts": 1}),
    )


def is_denied(call, **arguments):
    with pytest.raises(ClientError) as raised:
        call(**arguments)
    return raised.value.response["Error"]["Code"] in DENIED


def test_iam_lets_managers_manage_only_their_clusters_ebs_volumes_and_delete_none(shop):
    def denial(operation, **arguments):
        return shop.calls.denial(shop.manager, f"ec2.{operation}", **arguments)

    volume, other = (new_volume(shop.ec2, shop.zone, shop.key, cluster) for cluster in ("shop", ""))
    snapshot, foreign = new_snapshot(shop.ec2, volume, "shop"), new_snapshot(shop.ec2, other, "other")
    new = {"AvailabilityZone": shop.zone, "Size": 1, "TagSpecifications": tags("volume")}
    encrypted = new | {"Encrypted": True, "KmsKeyId": shop.key}
    node = {"InstanceId": shop.worker, "Device": "/dev/xvdba"}
    state = [{"Key": "quorate:state", "Value": "ready"}]

    assert (
        denial("create_volume", **encrypted)
        == denial("create_volume", **encrypted, SnapshotId=snapshot)
        == ""
    )
    assert denial("create_tags", Resources=[volume], Tags=state) == ""
    assert (
        denial("modify_volume", VolumeId=volume, Size=2)
        == denial("attach_volume", VolumeId=volume, **node)
        == ""
    )
    second = new_volume(shop.ec2, shop.zone, shop.key)
    assert denial("create_snapshot", VolumeId=second, TagSpecifications=tags("snapshot")) == ""
    assert denial("describe_volumes") == denial("describe_snapshots", OwnerIds=["self"]) == ""
    assert denial("detach_volume", VolumeId=volume, InstanceId=shop.worker, Force=True) == ""

    assert denial("create_volume", **new) and denial("create_volume", **encrypted, SnapshotId=foreign)
    assert denial("create_volume", **encrypted | {"TagSpecifications": tags("volume", "other")})
    assert denial("attach_volume", VolumeId=other, **node) and denial("modify_volume", VolumeId=other, Size=2)
    assert denial("create_snapshot", VolumeId=other, TagSpecifications=tags("snapshot"))
    assert denial("create_tags", Resources=[other], Tags=tags("volume")[0]["Tags"])
    assert denial("create_tags", Resources=[volume], Tags=[{"Key": "quorate:data-of", "Value": "other"}])
    own = [{"Key": "Cost Center", "Value": "7"}]
    assert denial("create_tags", Resources=[volume], Tags=own) == ""
    assert denial("create_tags", Resources=[other], Tags=own)
    assert denial("create_tags", Resources=[volume], Tags=[*own, {"Key": "quorate:volume", "Value": "b"}])
    assert denial("delete_volume", VolumeId=volume) and denial("delete_snapshot", SnapshotId=snapshot)


def test_iam_lets_a_worker_read_only_its_own_volume_grants_and_report_its_own_mounts(shop):
    def denial(operation, prefix, instance):
        item = {"id": {"S": f"{prefix}#arn:aws:ec2:us-east-1:123456789012:instance/{instance}"}}
        argument = {"Key" if operation == "get_item" else "Item": item}
        return shop.calls.denial(
            shop.worker, f"dynamodb.{operation}", TableName=shop.outputs["table"], **argument
        )

    assert denial("get_item", "grants", shop.worker) == denial("put_item", "mounts", shop.worker) == ""
    assert denial("get_item", "grants", shop.manager) and denial("put_item", "mounts", shop.manager)
    assert denial("put_item", "grants", shop.worker)
    assert shop.calls.denial(shop.worker, "ec2.describe_volumes")


def test_iam_lets_a_manager_read_the_plan_and_durable_volume_items_in_one_batch(shop):
    keys = [{"id": {"S": name}} for name in ("plan", "volumes", "request#volume", "mounts#arn", "grants#arn")]
    request = {shop.outputs["table"]: {"Keys": keys}}
    assert shop.calls.denial(shop.manager, "dynamodb.batch_get_item", RequestItems=request) == ""


def test_a_new_stack_can_adopt_and_attach_a_durable_volume_of_a_destroyed_stack(shop):
    operator, recovery = user(shop, "operator", "operatorPolicy"), user(shop, "recovery", "recoveryPolicy")
    adopt = {
        "Resources": [shop.old_volume, shop.old_snapshot],
        "Tags": [{"Key": "quorate:data-of", "Value": "shop"}],
    }
    plain = new_volume(shop.ec2, shop.zone, shop.key, "")

    assert shop.boto("kms").describe_key(KeyId=shop.old_key)["KeyMetadata"]["KeyState"] == "Enabled"
    assert operator.describe_volumes(VolumeIds=[shop.old_volume])["Volumes"]
    assert is_denied(operator.create_tags, **adopt) and is_denied(
        recovery.create_tags, **adopt | {"Resources": [plain]}
    )
    assert is_denied(recovery.delete_volume, VolumeId=shop.old_volume)
    recovery.create_tags(**adopt)

    node = {"InstanceId": shop.manager, "Device": "/dev/xvdbb"}
    assert shop.calls.denial(shop.manager, "ec2.attach_volume", VolumeId=shop.old_volume, **node) == ""
    restore = {"SnapshotId": shop.old_snapshot, "KmsKeyId": shop.key, "TagSpecifications": tags("volume")}
    assert not shop.calls.denial(
        shop.manager, "ec2.create_volume", AvailabilityZone=shop.zone, Encrypted=True, **restore
    )
    own = new_volume(shop.ec2, shop.zone, shop.key)
    assert is_denied(operator.delete_volume, VolumeId=own)
    recovery.delete_volume(VolumeId=own)

    scratch = new_volume(shop.ec2, shop.zone, shop.key)
    snapshot = new_snapshot(shop.ec2, scratch, "shop")
    assert is_denied(operator.delete_snapshot, SnapshotId=snapshot)
    name = {"Key": "quorate:volume", "Value": "quorate-verify-scratch"}
    shop.ec2.create_tags(Resources=[scratch, snapshot], Tags=[name])
    operator.delete_snapshot(SnapshotId=snapshot)
    operator.delete_volume(VolumeId=scratch)


def test_the_ebs_snapshot_role_creates_and_expires_snapshots_within_its_iam_boundary(shop):
    volume = new_volume(shop.ec2, shop.zone, shop.key)
    time.sleep(1)  # the lab's minimum time between two snapshots of one volume
    first = shop.cloud.run_lifecycle_policies(hours_ago=15 * 24)
    (snapshot,) = shop.ec2.describe_snapshots(Filters=[{"Name": "volume-id", "Values": [volume]}])[
        "Snapshots"
    ]
    time.sleep(1)
    second = shop.cloud.run_lifecycle_policies()

    assert first["errors"] == second["errors"] == [] and snapshot["SnapshotId"] in second["deleted"]
    assert {"Key": "quorate:volume", "Value": "db"} in snapshot["Tags"]
    role = shop.boto("iam").get_role(RoleName="shop-snapshots")["Role"]
    assert role["PermissionsBoundary"]["PermissionsBoundaryArn"] == shop.boundary


def test_each_pulumi_resource_for_durable_volumes_is_found_on_aws_by_its_inputs(shop):
    resources = json.loads(shop.stack.state.read_text())["resources"]
    created = [item for item in resources if "DurableVolumes$aws:" in item["urn"]]
    finder = CreatedResources(shop.boto)

    assert len(created) == 7
    for item in created:
        assert finder.find(item["type"], item["inputs"]) == [item["id"]], item["urn"]
