"""The backup bucket as the program creates it: its settings, who can use it, and what outlives the stack."""

import hashlib
import json
from contextlib import contextmanager
from dataclasses import replace
from types import SimpleNamespace

import pytest
from botocore.config import Config
from botocore.exceptions import ClientError

from quorate.contract.backups import (
    ALWAYS_KEPT,
    BackupError,
    archive_key,
    backup_id,
)
from quorate.contract.plan import read_plan
from quorate.errors import Unknown
from quorate.swarm.backup.store import BackupStore
from quorate.swarm.cloud.errors import Denied
from quorate_lab.cloud.faults import Fault

from ....provisioning.node_calls import SESSION, NodeCalls
from ....provisioning.optional_types import managed_policy
from ....provisioning.stack import ProvisionedStack
from ...swarm.backup.samples import sample_backup
from .small_stack import ROOT, WEB_POOL

SMALL = {"quorate__managers": "1", "quorate__survive": "none", "quorate__zones": '["use1-az1"]'}


def s3_with(cloud, key, secret, token=None):
    keys = {"aws_access_key_id": key, "aws_secret_access_key": secret, "aws_session_token": token}
    once = Config(retries={"total_max_attempts": 1})
    return SESSION.client("s3", cloud.region, endpoint_url=cloud.endpoint, config=once, **keys)


def s3_of_node(cloud, group):
    credentials = cloud.credentials(NodeCalls(cloud).waiting(group)[0])
    return s3_with(cloud, credentials.access_key_id, credentials.secret_access_key, credentials.token)


def s3_of_user(cloud, boto, name, policy):
    iam = boto("iam")
    iam.create_user(UserName=name)
    iam.put_user_policy(UserName=name, PolicyName=name, PolicyDocument=policy)
    key = iam.create_access_key(UserName=name)["AccessKey"]
    return s3_with(cloud, key["AccessKeyId"], key["SecretAccessKey"])


@pytest.fixture(scope="module")
def shop(tmp_path_factory, cloud, boto):
    folder = tmp_path_factory.mktemp("backups")
    stack = ProvisionedStack(ROOT, folder / "state.json", cloud)
    config = SMALL | {"quorate__cluster": "Shop_1", "quorate__workers": json.dumps([WEB_POOL])}
    outputs = stack.run(**config, quorate__backup="true").up()
    bucket = outputs["backup"]["bucket"]
    manager = s3_of_node(cloud, "Shop_1-manager-use1-az1-1")
    manifest, archive = sample_backup(folder)
    store = BackupStore(manager, bucket)
    store.upload(manifest, archive)
    return SimpleNamespace(
        stack=stack,
        config=config,
        outputs=outputs,
        bucket=bucket,
        manager=manager,
        store=store,
        manifest=manifest,
        archive=archive,
    )


def settings_of(s3, bucket):
    return {
        "versioning": s3.get_bucket_versioning(Bucket=bucket)["Status"],
        "public": s3.get_public_access_block(Bucket=bucket)["PublicAccessBlockConfiguration"],
        "encryption": s3.get_bucket_encryption(Bucket=bucket)["ServerSideEncryptionConfiguration"],
        "lifecycle": s3.get_bucket_lifecycle_configuration(Bucket=bucket)["Rules"],
        "policy": s3.get_bucket_policy(Bucket=bucket)["Policy"],
    }


@contextmanager
def failing(cloud, kind, action, **details):
    cloud.faults.add(Fault(kind, action, **details))
    try:
        yield
    finally:
        cloud.faults.clear()


def test_the_backup_bucket_is_versioned_encrypted_and_private(shop, boto):
    found = settings_of(boto("s3"), shop.bucket)
    assert found["versioning"] == "Enabled"
    assert list(found["public"].values()) == [True] * 4
    stored = boto("s3").head_object(Bucket=shop.bucket, Key=archive_key(shop.manifest.id))
    assert stored["SSEKMSKeyId"] == shop.outputs["backup"]["key"]


@pytest.mark.parametrize(
    "attached", [("ec2:DescribeVpcs",), ("s3:*", "kms:*")], ids=["default", "full access"]
)
def test_managers_cannot_delete_or_overwrite_backups_and_workers_cannot_read_them(
    shop, cloud, boto, attached
):
    policy = managed_policy(boto, f"attached{len(attached)}", *attached)
    roles = ("Shop_1-manager", "Shop_1-worker-web")
    worker, manager = s3_of_node(cloud, "Shop_1-worker-web"), shop.manager
    target = {"Bucket": shop.bucket, "Key": archive_key(shop.manifest.id)}
    version = boto("s3").head_object(**target)["VersionId"]
    for role in roles:
        boto("iam").attach_role_policy(RoleName=role, PolicyArn=policy)
    for call in (
        lambda: manager.delete_object(**target),
        lambda: manager.delete_object(**target, VersionId=version),
        lambda: manager.put_object(**target, Body=b"other"),
        lambda: manager.delete_bucket_policy(Bucket=shop.bucket),
        lambda: worker.get_object(**target),
        lambda: worker.list_objects_v2(Bucket=shop.bucket),
    ):
        with pytest.raises(ClientError, match=r"explicit deny"):
            call()
    assert manager.get_object(**target)["Body"].read() == shop.archive.read_bytes()
    for role in roles:
        boto("iam").detach_role_policy(RoleName=role, PolicyArn=policy)


def test_operators_list_backups_but_only_the_recovery_policy_reads_them(shop, cloud, boto, tmp_path):
    operator, recovery = (
        BackupStore(s3_of_user(cloud, boto, name, shop.outputs[name]), shop.bucket)
        for name in ("operatorPolicy", "recoveryPolicy")
    )
    assert operator.manifest("latest") == shop.manifest
    with pytest.raises(Denied):
        operator.download(shop.manifest, tmp_path / "denied")
    recovery.download(shop.manifest, tmp_path / "allowed")
    assert (tmp_path / "allowed").read_bytes() == shop.archive.read_bytes()


@pytest.mark.parametrize("kind", ["error", "empty", "cut"])
def test_an_interrupted_backup_upload_is_not_listed_and_can_be_completed(shop, cloud, kind):
    manifest = replace(shop.manifest, id=backup_id(0, kind))
    with failing(cloud, kind, "s3:PutObject", containing="engine_version"), pytest.raises(Unknown):
        shop.store.upload(manifest, shop.archive)
    assert manifest.id not in shop.store.ids()
    with failing(cloud, "error", "s3:PutObject", code="ConditionalRequestConflict", status=409, times=1):
        shop.store.upload(manifest, shop.archive)
    assert manifest.id in shop.store.ids()


def test_an_empty_s3_response_is_not_mistaken_for_an_empty_backup_bucket(shop, cloud):
    with failing(cloud, "empty", "s3:List*"), pytest.raises(Unknown):
        shop.store.ids()


def test_a_backup_with_a_wrong_checksum_is_rejected_on_upload_and_on_download(shop, tmp_path):
    wrong = replace(shop.manifest, sha256=hashlib.sha256(b"other").hexdigest())
    with pytest.raises(Unknown, match="BadDigest"):
        shop.store.upload(replace(wrong, id=backup_id(0, "wrong")), shop.archive)
    with pytest.raises(BackupError) as refusal:
        shop.store.download(wrong, tmp_path / "archive")
    assert refusal.value.reason == "damaged"


def test_a_backup_upload_fails_if_a_different_backup_has_the_same_id(shop):
    with pytest.raises(Unknown, match="PreconditionFailed"):
        shop.store.upload(replace(shop.manifest, instance="i-other"), shop.archive)


def test_the_s3_lifecycle_rule_never_expires_the_last_good_backups(shop, boto):
    s3, ids = boto("s3"), [backup_id(hour * 3600, "aged") for hour in range(9)]
    good = [*ids[:5], ids[-1]]
    for backup in ids:
        if backup in good:
            shop.store.upload(replace(shop.manifest, id=backup), shop.archive)
            shop.store.mark_superseded(backup)
        else:
            s3.put_object(Bucket=shop.bucket, Key=archive_key(backup), Body=b"no manifest followed")
    others = set(shop.store.ids()) - set(ids)

    # Months pass without a backup, so S3 expires every object that a rule selects.
    (rule,) = (rule for rule in settings_of(s3, shop.bucket)["lifecycle"] if "Days" in rule["Expiration"])
    for key in (stored["Key"] for stored in s3.list_objects_v2(Bucket=shop.bucket)["Contents"]):
        if rule["Filter"]["Tag"] in s3.get_object_tagging(Bucket=shop.bucket, Key=key)["TagSet"]:
            s3.delete_object(Bucket=shop.bucket, Key=key)

    assert rule["Expiration"]["Days"] == 14
    assert set(shop.store.ids()) == others | set(good[-ALWAYS_KEPT:])


@pytest.mark.part("components")
def test_backups_survive_a_destroy_and_a_new_stack_can_read_them(shop, cloud, boto, tmp_path):
    before, scaling = settings_of(boto("s3"), shop.bucket), boto("autoscaling")
    assert shop.stack.preview(**shop.config, quorate__backup="true") == {}
    # No agent runs here to complete the hooks.
    for group in ("Shop_1-manager-use1-az1-1", "Shop_1-worker-web"):
        for hook in ("quorate-termination", "quorate-launch"):
            scaling.delete_lifecycle_hook(AutoScalingGroupName=group, LifecycleHookName=hook)

    shop.stack.destroy()

    assert settings_of(boto("s3"), shop.bucket) == before
    assert boto("kms").describe_key(KeyId=shop.outputs["backup"]["key"])["KeyMetadata"]["Enabled"]
    outputs = shop.stack.run(**shop.config, quorate__backup=json.dumps({"restoreFrom": shop.bucket})).up()
    assert outputs["backup"]["bucket"] != shop.bucket
    item = boto("dynamodb").get_item(TableName="Shop_1", Key={"id": {"S": "plan"}})["Item"]
    assert read_plan(item["document"]["S"]).restore_from == shop.bucket
    manager = s3_of_node(cloud, "Shop_1-manager-use1-az1-1")
    for s3 in (manager, s3_of_user(cloud, boto, "restorer", outputs["recoveryPolicy"])):
        source = BackupStore(s3, shop.bucket)
        source.download(source.manifest("latest"), tmp_path / "archive")
        with pytest.raises(Denied):
            source.upload(replace(shop.manifest, id=backup_id(0, "new")), shop.archive)
