"""The kinds of data that a stack holds, and the codes with which `quorate up --allow` may delete them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from quorate.settings.transfer_bucket import TRANSFER_BUCKET

DELETE_LOCAL_VOLUMES = "delete-local-volumes"
DELETE_BACKUPS = "delete-backups"
DELETE_DATABASE = "delete-database"
DELETE_LOGS = "delete-logs"
DELETE_FILE_SYSTEM = "delete-file-system"
LEAVE_DATABASE = "leave-database"
LOG_GROUP = "aws:cloudwatch/logGroup:LogGroup"

_KINDS = {
    "aws:efs/fileSystem:FileSystem": (DELETE_FILE_SYSTEM, "all shared volumes on the EFS file system"),
    LOG_GROUP: (DELETE_LOGS, "log group"),
    "aws:dynamodb/table:Table": ("delete-table", "DynamoDB table"),
    "aws:rds/instance:Instance": (DELETE_DATABASE, "all databases on the RDS instance"),
    # A user's program may add these.
    "aws:rds/cluster:Cluster": (DELETE_DATABASE, "all databases on the RDS cluster"),
    "aws:ebs/volume:Volume": ("delete-disk", "EBS volume"),
    "aws:s3/bucket:Bucket": ("delete-bucket", "bucket"),
    "aws:s3/bucketV2:BucketV2": ("delete-bucket", "bucket"),
}
"""The code and the description of each Pulumi type that holds data."""
CODES = frozenset(
    {DELETE_LOCAL_VOLUMES, DELETE_BACKUPS, LEAVE_DATABASE, *(code for code, _ in _KINDS.values())}
)


@dataclass(frozen=True)
class Loss:
    """Data that would be deleted, and the code that consents to it."""

    code: str
    data: str


def loss_of(resource: Mapping[str, Any]) -> Loss | None:
    """Return the data that is lost when Pulumi deletes this entry of its state."""
    if resource.get("type") not in _KINDS or resource.get("retainOnDelete") or resource.get("external"):
        return None
    if TRANSFER_BUCKET.fullmatch(str(resource.get("id"))):
        return None  # It has only copies of local files.
    code, description = _KINDS[resource["type"]]
    inputs = resource.get("inputs") or {}
    return Loss(code, f"{description} {inputs.get('identifier') or inputs.get('name') or resource.get('id')}")
