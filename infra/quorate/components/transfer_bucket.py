"""The bucket that imports pass through. It has only copies of local files, so it ends with the stack."""

from __future__ import annotations

import pulumi
from pulumi_aws import s3

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import allow, policy_document
from quorate.settings.transfer_bucket import transfer_bucket

_EXPIRY_DAYS = 2
_ACTIONS = ("s3:DeleteObject", "s3:GetObject", "s3:ListBucket", "s3:PutObject")


def declare_transfer_bucket(parent: pulumi.Resource, arns: Arns) -> dict[str, pulumi.Input[str]]:
    """Return the stack's outputs. The settings follow in sequence, because S3 rejects concurrent changes."""

    def after(*previous: pulumi.Resource) -> pulumi.ResourceOptions:
        return pulumi.ResourceOptions(parent=parent, depends_on=list(previous))

    naming = arns.naming
    name = naming.logical("transfers")
    bucket_name = transfer_bucket(arns.region.account, arns.region.name, naming.cluster)
    arn = f"arn:{arns.region.partition}:s3:::{bucket_name}"
    bucket = s3.Bucket(
        name,
        bucket=bucket_name,
        force_destroy=True,
        tags=naming.tags(f"{naming.cluster}-transfers"),
        opts=after(),
    ).bucket
    private = s3.BucketPublicAccessBlock(
        name,
        bucket=bucket,
        block_public_acls=True,
        block_public_policy=True,
        ignore_public_acls=True,
        restrict_public_buckets=True,
        opts=after(),
    )
    encrypted = s3.BucketServerSideEncryptionConfiguration(
        name,
        bucket=bucket,
        rules=[{"apply_server_side_encryption_by_default": {"sse_algorithm": "AES256"}}],
        opts=after(private),
    )
    require_tls = {
        "Sid": "RequireTls",
        "Effect": "Deny",
        "Principal": "*",
        "Action": "s3:*",
        "Resource": [arn, f"{arn}/*"],
        "Condition": {"Bool": {"aws:SecureTransport": "false"}},
    }
    policy = s3.BucketPolicy(
        name, bucket=bucket, policy=policy_document([require_tls]), opts=after(encrypted)
    )
    expiry: s3.BucketLifecycleConfigurationRuleArgsDict = {
        "id": "expire",
        "status": "Enabled",
        "filter": {"prefix": ""},
        "expiration": {"days": _EXPIRY_DAYS},
    }
    s3.BucketLifecycleConfiguration(name, bucket=bucket, rules=[expiry], opts=after(policy))
    # The operator policy has no room for this. Nodes need nothing: they use the operator's signature.
    access = allow("Transfers", _ACTIONS, [arn, f"{arn}/*"])
    return {"transferBucket": bucket, "transferPolicy": policy_document([access])}
