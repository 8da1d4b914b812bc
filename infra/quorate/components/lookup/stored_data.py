"""Read which data a deployed stack holds. After a failed lookup, its recorded values count."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

import pulumi

from quorate.components.lookup.invokes import Questions, wait_for_responses
from quorate.components.lookup.records import RETENTION_DAYS, stack_records
from quorate.contract.cluster_names import CONTAINER_LOGS, TAG_CLUSTER, ClusterNames
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.contract.file_system import creation_token
from quorate.contract.user_data import UNSET, UserData
from quorate.settings import Settings
from quorate.settings.changes.deletions import StoredData
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.schema.egress import FLOW_LOG_DAYS, FlowLogTarget


def read_stored_data(settings: Settings, deployed: DeployedStack, template: UserData | None) -> StoredData:
    """Return the stack's data. `template` is the user data of the previous update."""
    cluster = deployed.cluster
    if not cluster:
        return StoredData()
    record = stack_records().previous.get(cluster, {})
    file_system = record.get("efs", {}).get("id", "")
    removes_files = bool(file_system) and not settings.efs
    recorded_days = record.get(RETENTION_DAYS, {})
    has_logs = template.agent_log_group != UNSET if template else "logs" in recorded_days
    return StoredData(
        file_system=file_system,
        retains_files=removes_files and _is_retained(cluster),
        databases=tuple(record.get("databases", ())),
        database_logs=tuple(
            name for name, entry in record.get("databases", {}).items() if entry.get("shipsLog")
        ),
        has_logs=has_logs,
        has_flow_logs=settings.network is None
        and _has_flow_logs(cluster, recorded="flowLogs" in recorded_days),
        log_days=(_log_days(cluster) if has_logs else 0) or recorded_days.get("logs", 0),
        backup_days=deployed.backup_days or int(recorded_days.get("backup", 0)),
        snapshot_days=deployed.snapshot_days or int(recorded_days.get("durableVolumes", 0)),
    )


def retention_days(settings: Settings) -> dict[str, int]:
    """Return the retentions that the stack records for its next update."""
    stores = {"logs": settings.logs, "backup": settings.backup, "durableVolumes": settings.durable_volumes}
    days = {key: keys.retention_days for key, keys in stores.items() if keys}
    if settings.flow_logs is FlowLogTarget.CLOUDWATCH:
        days["flowLogs"] = FLOW_LOG_DAYS
    return days


def _is_retained(cluster: str) -> bool | None:
    """Return whether the file system has the tag that `efsRetain` adds, or None if the lookup fails."""
    function = "aws:efs/getFileSystem:getFileSystem"
    request = Questions().ask("the file system", function, creationToken=creation_token(cluster))
    file_system = wait_for_responses(request)
    if file_system is None:
        return None
    return TAG_DATA_OF in (file_system.get("tags") or {})


def _has_flow_logs(cluster: str, *, recorded: bool) -> bool:
    # Most stacks have no flow logs and need no permission for logs, so a failure is not reported.
    group = _log_group(f"{cluster}-flow-logs", Questions())
    if group is None:
        return recorded
    return TAG_CLUSTER in (group.get("tags") or {})


def _log_days(cluster: str) -> float:
    questions = Questions()
    group = _log_group(ClusterNames(cluster).log_group(CONTAINER_LOGS), questions)
    if questions.unanswered:
        pulumi.log.warn(questions.warning())
    if not group:
        return 0
    # CloudWatch Logs reports no retention for events that never expire.
    return float(group.get("retentionInDays") or math.inf)


def _log_group(name: str, questions: Questions) -> Mapping[str, Any] | None:
    request = questions.ask("the retention of logs", "aws:cloudwatch/getLogGroup:getLogGroup", name=name)
    return wait_for_responses(request)
