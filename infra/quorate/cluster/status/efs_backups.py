"""Read the time of the cluster's latest EFS backup from AWS Backup."""

from __future__ import annotations

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.data_records.store import RecordStore
from quorate.client.request_table import RequestTable
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.file_system import FILE_SYSTEM_ITEM, NO_BACKUPS
from quorate.errors import Unknown
from quorate.swarm.data.record import Storage

_RESTORABLE = frozenset({"COMPLETED", "AVAILABLE"})


def latest_efs_backup(table: RequestTable) -> float | None:
    """Return the time of the newest complete recovery point, or None. Raises Unknown if AWS does not tell."""
    resource = _file_system_arn(table)
    with translate_aws_errors("backup ListRecoveryPointsByResource"):
        backup = table.session.client("backup", config=SHORT_CALLS)
        pages = backup.get_paginator("list_recovery_points_by_resource").paginate(ResourceArn=resource)
        try:
            points = [point for page in pages for point in page.get("RecoveryPoints", ())]
        except backup.exceptions.ResourceNotFoundException:
            return None
    times = (point["CreationDate"].timestamp() for point in points if point.get("Status") in _RESTORABLE)
    return max(times, default=None)


def _file_system_arn(table: RequestTable) -> str:
    host = table.read_item(FILE_SYSTEM_ITEM, str)
    if not host:
        raise Unknown("the cluster has no file system")
    with translate_aws_errors("sts GetCallerIdentity"):
        caller = table.session.client("sts", config=SHORT_CALLS).get_caller_identity()["Arn"]
    _, partition, _, _, account, *_ = caller.split(":")
    region = table.session.region_name
    return f"arn:{partition}:elasticfilesystem:{region}:{account}:file-system/{host.partition('.')[0]}"


def volumes_without_backup(table: RequestTable) -> list[str]:
    """Name the applications' volumes on a file system without `efsBackups`. Raises Unknown."""
    if NO_BACKUPS not in (table.get(FILE_SYSTEM_ITEM) or {}):
        return []
    records = RecordStore(table.session, table.cluster).readable()
    shared = (entry for record in records for entry in record.in_use if entry.storage is Storage.SHARED)
    return sorted({entry.name for entry in shared if entry.is_written and not entry.external})
