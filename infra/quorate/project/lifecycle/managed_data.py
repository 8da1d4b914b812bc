"""Find the database snapshots and the EFS file system that outlive a cluster."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from quorate.client.stack_clusters import StackCluster
from quorate.contract.databases import database_name
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.contract.file_system import creation_token
from quorate.errors import Failed
from quorate.plurals import counted
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_kinds import LEAVE_DATABASE
from quorate.settings.schema.databases import DatabaseKeys, RestoreKeys

DATABASE_SNAPSHOT = "database snapshot"
FILE_SYSTEM = "file system"
_DENIED = ("AccessDenied", "AccessDeniedException")
"""The operator of a cluster that has never used RDS or EFS needs no permission for them."""


def database_snapshots(account: Account) -> dict[str, str] | None:
    """Map the manual snapshots, oldest first, to their databases. Return None if access is denied.

    This includes the final snapshot that each running instance will leave.
    """
    snapshots = account.call("rds.describe_db_snapshots", ignore=_DENIED, SnapshotType="manual")
    instances = account.call("rds.describe_db_instances", ignore=_DENIED)
    if not (snapshots and instances):
        return None
    # A copy is newer than its data.
    ordered = sorted(snapshots["DBSnapshots"], key=lambda entry: str(entry.get("SnapshotCreateTime", "now")))
    ordered.sort(
        key=lambda entry: str(
            entry.get("OriginalSnapshotCreateTime") or entry.get("SnapshotCreateTime", "now")
        )
    )
    return {
        entry.get("DBSnapshotIdentifier", f"{entry['DBInstanceIdentifier']}-final-*"): name
        for entry in (*ordered, *instances["DBInstances"])
        if entry.get("Status") != "deleting"
        if (name := database_name(account.cluster, entry["DBInstanceIdentifier"]))
    }


def retained_file_systems(account: Account) -> list[str] | None:
    """Return None if access is denied."""
    token = creation_token(account.cluster)
    if not (response := account.call("efs.describe_file_systems", ignore=_DENIED, CreationToken=token)):
        return None
    return [
        found["FileSystemId"]
        for found in response["FileSystems"]
        if found["LifeCycleState"] not in ("deleting", "deleted")
        if {"Key": TAG_DATA_OF, "Value": account.cluster} in found["Tags"]
    ]


def planned_databases(cluster: StackCluster) -> dict[str, DatabaseKeys]:
    """Return the databases that a program declares, each with only its `restore`."""
    databases = {}
    for resource in cluster.resources:
        if resource["type"] == "aws:rds/instance:Instance":
            inputs = resource.get("inputs") or {}
            snapshot = inputs.get("snapshotIdentifier", "")
            is_restored = snapshot or inputs.get("restoreToPointInTime")
            restore = RestoreKeys.model_construct(snapshot=snapshot) if is_restored else None
            if name := database_name(cluster.name, str(inputs.get("identifier"))):
                databases[name] = DatabaseKeys.model_construct(restore=restore)
    return databases


def require_restores(
    account: Account, databases: Mapping[str, DatabaseKeys], only: Collection[str] | None = None
) -> None:
    """Raise Failed if a new cluster would leave an earlier one's database behind.

    The Pulumi program protects a name that is still in the stack file. This also covers a changed name.
    `only` limits the check to the databases with these names.
    """
    left = unrestored_snapshots(account, databases, only)
    if not left:
        return
    keys = ", and ".join(f"`restore: {{snapshot: {snapshot}}}` for {name}" for name, snapshot in left.items())
    names = " and ".join(f"database {name}" for name in left)
    raise Failed(
        f"an earlier cluster has left {names} in {counted(len(left), 'snapshot')}, and this one would start "
        f"without that data. Nothing was changed. In quorate:databases, set {keys}. If you no longer use a "
        f"database, remove it there and pass --allow {LEAVE_DATABASE}"
    )


def unrestored_snapshots(
    account: Account, databases: Mapping[str, DatabaseKeys], only: Collection[str] | None = None
) -> dict[str, str]:
    """Map each deleted database to its latest snapshot, unless one of `databases` restores that."""
    latest = {name: snapshot for snapshot, name in (database_snapshots(account) or {}).items()}
    restored = {keys.restore.snapshot for keys in databases.values() if keys.restore}
    return {
        name: snapshot
        for name, snapshot in sorted(latest.items())
        if snapshot not in restored and not snapshot.endswith("*") and (only is None or name in only)
    }
