"""The backup bucket and its key, which outlive the stack.

Pulumi adds a random suffix to the bucket's name and the key has no alias, so neither collides with the
resources of a later `pulumi up`.
"""

from __future__ import annotations

import hashlib
from typing import Any

import pulumi
from pulumi_aws import iam, kms, s3

from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import BackupBucket, bucket_policy, manager_backup_policy
from quorate.components.iam.policies import key_policy
from quorate.contract.backups import SUPERSEDED_TAG, BackupConfig
from quorate.contract.cluster_names import DIGEST_LENGTH, ClusterNames
from quorate.settings import Settings
from quorate.settings.schema.backup import BackupKeys

UNDELETE_DAYS = 7
"""How long an expired or deleted object remains available as a noncurrent version."""


class Backups(pulumi.ComponentResource):
    """The bucket, its key and the managers' access to them. `exports` is the `backup` stack output."""

    bucket: pulumi.Output[BackupBucket]
    config: pulumi.Output[BackupConfig]
    exports: dict[str, Any]

    def __init__(
        self,
        name: str,
        *,
        keys: BackupKeys,
        settings: Settings,
        arns: Arns,
        manager_role: pulumi.Input[Any],
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:Backups", name, None, opts)
        naming = arns.naming
        full = f"{naming.cluster}-backups"
        retained = pulumi.ResourceOptions(parent=self, retain_on_delete=True)
        bucket = s3.Bucket(bucket_stem(naming.cluster), tags=naming.tags(full), opts=retained).bucket
        key = kms.Key(
            name,
            description=f"The backups of {naming.cluster}",
            enable_key_rotation=True,
            policy=key_policy(arns),
            # The bucket's name distinguishes this key from those that destroyed stacks left behind.
            tags={**naming.tags(full), "Name": bucket},
            opts=retained,
        )
        policy = bucket.apply(lambda known: bucket_policy(arns, settings, known))
        configured = self._configure(name, bucket, key, policy, keys.retention_days)
        self.bucket = pulumi.Output.all(bucket, key.arn).apply(lambda known: BackupBucket(*known))
        access = iam.RolePolicy(
            name,
            name=full,
            role=manager_role,
            policy=self.bucket.apply(lambda known: manager_backup_policy(arns, settings, known)),
            opts=pulumi.ResourceOptions(parent=self, delete_before_replace=True, depends_on=[configured]),
        )
        # Managers learn about the bucket only after it is encrypted and they can write to it.
        self.config = pulumi.Output.all(bucket, access.id).apply(
            lambda known: BackupConfig(known[0], keys.interval_seconds, keys.retention_days)
        )
        self.exports = {"bucket": bucket, "key": key.arn}
        self.register_outputs({})

    def _configure(
        self, name: str, bucket: pulumi.Output[str], key: kms.Key, policy: pulumi.Output[str], days: int
    ) -> pulumi.Resource:
        """Declare the settings in sequence, because S3 rejects concurrent changes. Return the policy."""

        def after(*previous: pulumi.Resource) -> pulumi.ResourceOptions:
            return pulumi.ResourceOptions(parent=self, retain_on_delete=True, depends_on=list(previous))

        private = s3.BucketPublicAccessBlock(
            name,
            bucket=bucket,
            block_public_acls=True,
            block_public_policy=True,
            ignore_public_acls=True,
            restrict_public_buckets=True,
            opts=after(),
        )
        versioned = s3.BucketVersioning(
            name, bucket=bucket, versioning_configuration={"status": "Enabled"}, opts=after(private)
        )
        encrypted = s3.BucketServerSideEncryptionConfiguration(
            name,
            bucket=bucket,
            rules=[
                {
                    "apply_server_side_encryption_by_default": {
                        "sse_algorithm": "aws:kms",
                        "kms_master_key_id": key.arn,
                    }
                }
            ],
            opts=after(versioned),
        )
        restricted = s3.BucketPolicy(name, bucket=bucket, policy=policy, opts=after(encrypted))
        ((tag, value),) = SUPERSEDED_TAG.items()
        s3.BucketLifecycleConfiguration(
            name,
            bucket=bucket,
            rules=[
                # Age alone expires nothing: a backup is tagged only after newer ones have been stored.
                {
                    "id": "expire-superseded",
                    "status": "Enabled",
                    "filter": {"tag": {"key": tag, "value": value}},
                    "expiration": {"days": days},
                },
                {
                    "id": "remove-expired",
                    "status": "Enabled",
                    "filter": {"prefix": ""},
                    "expiration": {"expired_object_delete_marker": True},
                    "noncurrent_version_expiration": {"noncurrent_days": UNDELETE_DAYS},
                },
            ],
            opts=after(restricted),
        )
        # Nothing waits for the lifecycle rules, which take about a minute to propagate.
        return restricted


def bucket_stem(cluster: str) -> str:
    """Return the start of a valid bucket name that differs for each cluster name."""
    stem = ClusterNames(cluster).bucket_prefix
    if stem != cluster:
        stem += f"-{hashlib.sha256(cluster.encode()).hexdigest()[:DIGEST_LENGTH]}"
    return f"{stem}-backups"
