"""The bucket of `dataTransfers`, as the program creates and destroys it."""

import boto3

from quorate.components.iam.statements import policy_document
from quorate.data.bucket import Bucket
from quorate.data.supervisor import _download
from quorate.project.lifecycle.data_kinds import loss_of
from quorate.settings.transfer_bucket import transfer_bucket
from quorate_lab.cloud.moto_backends import ACCOUNT

from ....provisioning.stack import ProvisionedStack
from .small_stack import ROOT

SMALL = {"quorate__managers": "1", "quorate__survive": "none", "quorate__zones": '["use1-az1"]'}


def test_operators_can_use_the_private_bucket_whose_objects_block_no_destroy(
    tmp_path, cloud, boto, monkeypatch
):
    stack = ProvisionedStack(ROOT, tmp_path / "state.json", cloud)
    config = SMALL | {
        "quorate__cluster": "imports",
        "quorate__dataTransfers": "true",
        "quorate__workers": "[]",
    }
    outputs = stack.run(**config).up()
    name = transfer_bucket(ACCOUNT, cloud.region, "imports")
    s3, iam = boto("s3"), boto("iam")
    trust = {
        "Effect": "Allow",
        "Action": "sts:AssumeRole",
        "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"},
    }
    role = iam.create_role(RoleName="importer", AssumeRolePolicyDocument=policy_document([trust]))["Role"]
    iam.put_role_policy(RoleName="importer", PolicyName="own", PolicyDocument=outputs["transferPolicy"])
    key = boto("sts").assume_role(RoleArn=role["Arn"], RoleSessionName="import")["Credentials"]
    monkeypatch.setenv("AWS_ENDPOINT_URL", cloud.endpoint)
    aws = boto3.Session(
        key["AccessKeyId"], key["SecretAccessKey"], key["SessionToken"], region_name=cloud.region
    )
    bucket = Bucket(aws, name, ACCOUNT, "shop", lambda: None)

    bucket.upload([b"deleted"])
    bucket.clear()
    (digest,), _ = bucket.upload([b"left"])

    assert _download(bucket.signer(cloud.endpoint)(digest), digest) == b"left"
    assert s3.list_objects_v2(Bucket=outputs["transferBucket"])["KeyCount"] == 1
    assert all(s3.get_public_access_block(Bucket=name)["PublicAccessBlockConfiguration"].values())
    assert "AES256" in str(s3.get_bucket_encryption(Bucket=name))
    assert s3.get_bucket_lifecycle_configuration(Bucket=name)["Rules"][0]["Expiration"] == {"Days": 2}
    assert loss_of({"type": "aws:s3/bucket:Bucket", "id": name}) is None
    for hook in ("quorate-termination", "quorate-launch"):  # No agent runs here to complete them.
        boto("autoscaling").delete_lifecycle_hook(
            AutoScalingGroupName="imports-manager-use1-az1-1", LifecycleHookName=hook
        )
    stack.destroy()
    assert name not in str(s3.list_buckets())
