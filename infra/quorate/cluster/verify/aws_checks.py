"""Check that logs, metrics and backups arrive in AWS."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.backups import open_store, take_backup
from quorate.cluster.verify.probe_nodes import NodeLogin
from quorate.cluster.verify.probes import Probe
from quorate.cluster.verify.results import CheckResult, NodeProblem, failed, passed, skipped
from quorate.contract.cluster_names import CONTAINER_LOGS
from quorate.contract.metrics import Metric, namespace
from quorate.errors import Failed
from quorate.plurals import counted

_RECENT = timedelta(minutes=5)
_CLOCK_SKEW = timedelta(minutes=15)  # AWS rejects requests beyond that


def ships_logs(table: RequestTable, login: NodeLogin, probe: Probe) -> bool:
    """Return whether the probe's engine sends its output to the cluster's log group."""
    container = login.engine.inspect("container", probe.container) or {}
    log_config = container.get("HostConfig", {}).get("LogConfig") or {}
    options = log_config.get("Config") or {}
    group = options.get("awslogs-group")
    return bool(group == table.names.log_group(CONTAINER_LOGS))


def check_logs(table: RequestTable, run_name: str, probes: Sequence[Probe], timeout: float) -> CheckResult:
    """Find the line that each of these probes has printed."""
    if not probes:
        return skipped("logs", "disabled", "no probed node ships container logs")
    group = table.names.log_group(CONTAINER_LOGS)
    since = datetime.now(UTC) - _CLOCK_SKEW
    query = {
        "logGroupName": group,
        "logStreamNamePrefix": run_name,
        "startTime": int(since.timestamp() * 1000),
    }
    for _ in polls(0.5, timeout):
        with translate_aws_errors("logs FilterLogEvents"):
            client: Any = table.session.client("logs", config=CALLS)
            lines = client.get_paginator("filter_log_events").paginate(**query).search("events[].message")
            words = {word for line in lines for word in (line or "").split()}
        missing = [probe for probe in probes if probe.name not in words]
        if not missing:
            return passed("logs", f"output from {counted(len(probes), 'node')} reached CloudWatch Logs")
    fix = (
        "Check that the node's role may call logs:CreateLogStream and logs:PutLogEvents, also under "
        "permissions boundaries and SCPs. `journalctl -u docker` on the node shows the error"
    )
    problems = [NodeProblem(probe.node.name, "timeout", f"nothing after {timeout:g} s") for probe in missing]
    return failed("logs", "no-data", f"a task's output did not reach {group}", fix, problems)


def check_metrics(table: RequestTable, timeout: float) -> CheckResult:
    metric = {"Namespace": namespace(table.cluster), "MetricName": str(Metric.LEADER_PRESENT)}
    query = {"Id": "leader", "MetricStat": {"Metric": metric, "Period": 60, "Stat": "Maximum"}}
    for _ in polls(5.0, timeout):
        now = datetime.now(UTC)
        period = {"StartTime": now - _RECENT, "EndTime": now + timedelta(minutes=1)}
        with translate_aws_errors("cloudwatch GetMetricData"):
            client: Any = table.session.client("cloudwatch", config=CALLS)
            pages = client.get_paginator("get_metric_data").paginate(MetricDataQueries=[query], **period)
            if any(pages.search("MetricDataResults[].Values[]")):
                return passed("metrics", "CloudWatch has recent data from the leader")
    fix = (
        "Check that the managers' role may call cloudwatch:PutMetricData. `journalctl -u quorate-steward` on "
        "the leader shows the error"
    )
    return failed("metrics", "no-data", "CloudWatch has no data from a leader in the last 5 minutes", fix)


def check_backup(table: RequestTable, bucket: str, seconds: float) -> CheckResult:
    fix = "Check `journalctl -u quorate-backup` on the leader"
    try:
        backup = take_backup(table, seconds).last_id
    except Failed as error:
        return failed("backup", "not-taken", str(error), fix)
    store = open_store(table, bucket)
    if backup not in store.ids():
        return failed("backup", "not-listed", f"backup {backup} is not in s3://{bucket}", fix)
    return passed("backup", f"took and listed backup {store.manifest(backup).id}")
