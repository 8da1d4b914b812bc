"""Delete the data that a removed cluster has left. Every deletion can be repeated."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace

from quorate.errors import Failed
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.managed_data import DATABASE_SNAPSHOT, FILE_SYSTEM
from quorate.project.lifecycle.retained import DATA_RECORD, Retained, find_retained
from quorate.project.lifecycle.teardown import require_removed

_BATCH = 1000
_DELETIONS: dict[str, tuple[str, str, str, dict[str, object]]] = {
    "volume": ("ec2.delete_volume", "VolumeId", "InvalidVolume.NotFound", {}),
    "snapshot": ("ec2.delete_snapshot", "SnapshotId", "InvalidSnapshot.NotFound", {}),
    DATABASE_SNAPSHOT: ("rds.delete_db_snapshot", "DBSnapshotIdentifier", "DBSnapshotNotFound", {}),
    FILE_SYSTEM: ("efs.delete_file_system", "FileSystemId", "FileSystemNotFound", {}),
    "backup bucket": ("s3.delete_bucket", "Bucket", "NoSuchBucket", {}),
    "repository": ("ecr.delete_repository", "repositoryName", "RepositoryNotFoundException", {"force": True}),
    "variable": ("ssm.delete_parameter", "Name", "ParameterNotFound", {}),
    DATA_RECORD: ("ssm.delete_parameter", "Name", "ParameterNotFound", {}),
    "key": ("kms.schedule_key_deletion", "KeyId", "NotFoundException", {"PendingWindowInDays": 30}),
}
"""By kind: the action, its argument for the ID, its error for a deleted resource, and further arguments."""


def delete_data(account: Account, shown: Collection[Retained], say: Callable[[str], None]) -> list[Retained]:
    """Delete everything that is not shared, and return all that was found. The first error ends this."""
    require_removed(account)
    # Another cluster may have adopted volumes since the user saw the list.
    found = find_retained(account)
    for item in found:
        # Scheduled snapshots continue until the stack is gone.
        if not item.shared and item.kind != "snapshot" and not _was_shown(item, shown):
            raise Failed(
                f"cluster {account.cluster} is removed, but {item.kind} {item.id} was not listed for "
                "deletion, so no retained data was deleted. Run this command again to see the new list"
            )
    for item in found:
        if item.shared:
            continue
        if item.kind == "backup bucket":
            _empty_bucket(account, item.id)
        action, argument, gone, options = _DELETIONS[item.kind]
        account.call(action, "@", [gone], **{argument: item.id}, **options)
        say(
            f"key {item.id} will be deleted in 30 days"
            if item.kind == "key"
            else f"deleted {item.kind} {item.id}"
        )
    return found


def _was_shown(item: Retained, shown: Collection[Retained]) -> bool:
    """A final snapshot is shown as a pattern, because it does not exist yet."""
    return item in shown or (
        item.kind == DATABASE_SNAPSHOT and replace(item, id=f"{item.id.rpartition('-')[0]}-*") in shown
    )


def _empty_bucket(account: Account, bucket: str) -> None:
    query = "[Versions, DeleteMarkers][].{Key: Key, VersionId: VersionId}"
    versions = account.call("s3.list_object_versions", query, Bucket=bucket)
    for start in range(0, len(versions), _BATCH):
        batch = {"Objects": versions[start : start + _BATCH]}
        for error in account.call("s3.delete_objects", "Errors", Bucket=bucket, Delete=batch):
            raise Failed(
                f"cannot delete {error['Key']} from bucket {bucket}: {error['Message']}. Check the bucket's "
                "policy, and run this command again"
            )
