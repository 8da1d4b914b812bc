"""Permissions for backup, restore and recovery.

An archive contains every secret and the swarm's CA key, so only managers and the recovery policy can read it.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import (
    OWN_INSTANCE,
    READS,
    PolicyStatement,
    allow,
    allow_items,
    policy_document,
)
from quorate.components.iam.volume_policies import volume_recovery
from quorate.contract.backups import BACKUP_REQUEST_ITEM, BACKUP_STATUS_ITEM, MANIFESTS
from quorate.contract.cluster_names import SLOT_PREFIX, TAG_CLUSTER, TAG_PREFIX
from quorate.contract.data_records import records_path
from quorate.contract.items import (
    ANSWER_ITEM,
    CLAIM_ITEM,
    INVENTORY_ITEM,
    PLAN_ITEM,
    REPORT_ITEM,
    REQUEST_ITEM,
)
from quorate.contract.node_reports import NODE_REPORT
from quorate.contract.recovery import RECOVER_ITEM, SURVIVOR_PREFIX
from quorate.contract.restore import REJOIN_PREFIX, RESTORE_PROGRESS_ITEM, RESTORE_REQUEST_ITEM
from quorate.settings import Settings

TAGGING = ("s3:GetObjectTagging", "s3:PutObjectTagging")


@dataclass(frozen=True)
class BackupBucket:
    """A bucket's name and the ARN of its KMS key."""

    name: str
    key: str


def manager_recovery(arns: Arns) -> list[PolicyStatement]:
    """Return the managers' table permissions for restore and recovery."""
    read = [RESTORE_REQUEST_ITEM, RESTORE_PROGRESS_ITEM, f"{REJOIN_PREFIX}*", RECOVER_ITEM]
    written = [RESTORE_PROGRESS_ITEM, SURVIVOR_PREFIX + OWN_INSTANCE]
    return [
        allow_items("ReadRecovery", READS, arns.table, read),
        allow_items("ReportRecovery", ["dynamodb:PutItem"], arns.table, written),
    ]


def worker_recovery(arns: Arns) -> list[PolicyStatement]:
    """Return the permissions that a worker needs to rejoin a restored swarm."""
    return [
        allow_items("ReadRestore", ["dynamodb:GetItem"], arns.table, [RESTORE_PROGRESS_ITEM]),
        allow_items("ReportRejoin", ["dynamodb:PutItem"], arns.table, [REJOIN_PREFIX + OWN_INSTANCE]),
    ]


def manager_backup_policy(arns: Arns, settings: Settings, bucket: BackupBucket) -> str:
    """Return the policy that lets managers add, read and tag backups. A tag lets a backup expire."""
    objects = f"{_arn(arns, bucket.name)}/*"
    items = [BACKUP_REQUEST_ITEM, BACKUP_STATUS_ITEM]
    return policy_document(
        [
            allow_items("BackupItems", ["dynamodb:BatchGetItem", "dynamodb:PutItem"], arns.table, items),
            allow("AddBackups", ["s3:PutObject"], objects, Null={"s3:if-none-match": "false"}),
            allow("MarkSuperseded", TAGGING, objects),
            _through_s3("EncryptBackups", "kms:GenerateDataKey", bucket.key, [objects]),
            *_read(arns, settings, bucket),
        ]
    )


def operator_backups(arns: Arns, bucket: BackupBucket | None) -> list[PolicyStatement]:
    """Return the permissions to take and list backups, and to follow a restore."""
    follow = allow_items("ReadRestore", ["dynamodb:GetItem"], arns.table, [RESTORE_PROGRESS_ITEM])
    if bucket is None:
        return [follow]
    actions = ["dynamodb:GetItem", "dynamodb:PutItem"]
    request = allow_items("RequestBackup", actions, arns.table, [BACKUP_REQUEST_ITEM])
    return [follow, request, *_read_own(arns, bucket, MANIFESTS)]


def recovery_policy(arns: Arns, settings: Settings, bucket: BackupBucket | None = None) -> str:
    """Return the policy for `restore`, `recover`, `volume delete` and `volume adopt`."""
    requests = [RESTORE_REQUEST_ITEM, RECOVER_ITEM, REQUEST_ITEM]
    state = [PLAN_ITEM, CLAIM_ITEM, INVENTORY_ITEM, REPORT_ITEM, f"{NODE_REPORT}*", f"{SURVIVOR_PREFIX}*"]
    managers = {
        f"aws:ResourceTag/{TAG_CLUSTER}": arns.naming.cluster,
        f"aws:ResourceTag/{TAG_PREFIX}role": "manager",
    }
    return policy_document(
        [
            allow_items("Read", READS, arns.table, [*state, *requests, RESTORE_PROGRESS_ITEM, ANSWER_ITEM]),
            allow_items("Request", ["dynamodb:DeleteItem", "dynamodb:PutItem"], arns.table, requests),
            allow(
                "TerminateManagers",
                ["ec2:TerminateInstances"],
                f"{arns.regional('ec2')}:instance/*",
                StringEquals=managers,
            ),
            # `upgrade` needs this once, for a leader whose agent cannot roll the managers.
            allow(
                "ReplaceManagers",
                ["autoscaling:TerminateInstanceInAutoScalingGroup"],
                arns.group(arns.naming.slot_group(f"{SLOT_PREFIX}*")),
                StringEquals={f"autoscaling:ResourceTag/{TAG_CLUSTER}": arns.naming.cluster},
            ),
            *(_read(arns, settings, bucket) if bucket else []),
            *([_read_data_records(arns, settings)] if bucket else []),
            *volume_recovery(arns, settings),
            # These actions do not support resource-level permissions.
            allow(
                "Look",
                ["autoscaling:DescribeAutoScalingGroups", "ec2:DescribeImages", "ec2:DescribeInstances"],
                "*",
            ),
        ]
    )


def bucket_policy(arns: Arns, settings: Settings, bucket: str) -> str:
    """Return denials that also apply if `managerPolicies` or `workerPolicies` grant broad access to S3."""
    naming = arns.naming
    arn = _arn(arns, bucket)

    def roles(*names: str) -> PolicyStatement:
        prefix = f"arn:{arns.region.partition}:iam::{arns.region.account}:role/"
        return {"ArnEquals": {"aws:PrincipalArn": [prefix + name for name in names]}}

    managers = roles(naming.role("manager"))
    workers = roles(*(naming.pool_role(pool.name) for pool in settings.workers))
    denials: list[PolicyStatement] = [
        {"Sid": "RequireTls", "Action": "s3:*", "Condition": {"Bool": {"aws:SecureTransport": "false"}}},
        *([{"Sid": "NoWorkers", "Action": "s3:*", "Condition": workers}] if settings.workers else []),
        {
            "Sid": "ManagersOnlyAdd",
            "NotAction": ["s3:GetObject", "s3:ListBucket", "s3:PutObject", *TAGGING],
            "Condition": managers,
        },
        {
            "Sid": "NoOverwrite",
            "Action": "s3:PutObject",
            "Resource": f"{arn}/*",
            "Condition": {**managers, "Null": {"s3:if-none-match": "true"}},
        },
    ]
    common = {"Effect": "Deny", "Principal": "*", "Resource": [arn, f"{arn}/*"]}
    return policy_document([common | denial for denial in denials])


def _read(arns: Arns, settings: Settings, bucket: BackupBucket) -> list[PolicyStatement]:
    """Allow reading the stack's own backups and those in `restoreFrom`."""
    statements = _read_own(arns, bucket, "")
    if settings.backup and settings.backup.restore_from:
        source = _arn(arns, settings.backup.restore_from)
        both = [source, f"{source}/*"]
        statements += [
            allow("ReadSource", ["s3:GetObject", "s3:ListBucket"], both),
            # The source's key is not known here. The encryption context limits this to the source bucket.
            _through_s3("DecryptSource", "kms:Decrypt", f"arn:{arns.region.partition}:kms:*:*:key/*", both),
        ]
    return statements


def _read_data_records(arns: Arns, settings: Settings) -> PolicyStatement:
    path = arns.parameter(records_path(arns.naming.cluster))
    if settings.backup and settings.backup.restore_from:
        # Only a backup names the source's cluster and region.
        path = f"arn:{arns.region.partition}:ssm:*:{arns.region.account}:parameter{records_path('*')}"
    return allow("ReadDataRecords", ["ssm:GetParametersByPath"], [path, f"{path}/*"])


def _read_own(arns: Arns, bucket: BackupBucket, prefix: str) -> list[PolicyStatement]:
    arn = _arn(arns, bucket.name)
    objects = f"{arn}/{prefix}*"
    return [
        allow("ReadBackups", ["s3:GetObject", "s3:ListBucket"], [arn, objects]),
        _through_s3("DecryptBackups", "kms:Decrypt", bucket.key, [objects]),
    ]


def _through_s3(sid: str, action: str, key: str, objects: Sequence[str]) -> PolicyStatement:
    condition = {"kms:ViaService": "s3.*.amazonaws.com", "kms:EncryptionContext:aws:s3:arn": list(objects)}
    return allow(sid, [action], key, StringLike=condition)


def _arn(arns: Arns, bucket: str) -> str:
    return f"arn:{arns.region.partition}:s3:::{bucket}"
