"""Read the lines that a service's tasks have shipped to CloudWatch Logs."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from typing import Any

from quorate.client.access.find_tasks import task_name
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.logs.lines import LogLine
from quorate.client.request_table import RequestTable
from quorate.contract.cluster_names import CONTAINER_LOGS
from quorate.errors import Unknown

MILLISECOND_NS = 10**6
_EARLIEST_MS = 1_704_067_200_000
"""2024-01-01. AWS rejects a backward search that starts earlier."""
_STREAM = re.compile(
    r"(?P<service>[^.]+)\."
    r"(?:(?P<slot>\d{1,9})|\w+)\."  # a slot number or a node ID
    r"(?P<task>\w+)"
)
"""SERVICE.SLOT.TASK, where a global service has a node ID instead of a slot."""


def shipped_lines(
    table: RequestTable, service: str, since_ns: int, until_ns: int, patience: float, *, with_runs: bool
) -> Iterator[tuple[LogLine, str]]:
    """Yield each line with its task's name, newest first. `with_runs` includes the runs of a job.

    Raises Unknown if AWS fails or the search takes over `patience` seconds; it can return many empty pages.
    """
    group = table.names.log_group(CONTAINER_LOGS)
    deadline = time.monotonic() + patience
    service_or_run = re.compile(rf"{re.escape(service)}(-run-\d+)?")
    with translate_aws_errors(f"logs FilterLogEvents in {group}"):
        logs: Any = table.session.client("logs", config=CALLS)
        pages = logs.get_paginator("filter_log_events").paginate(
            logGroupName=group,
            logStreamNamePrefix=service if with_runs else f"{service}.",
            startTime=max(since_ns // MILLISECOND_NS, _EARLIEST_MS),
            endTime=until_ns // MILLISECOND_NS,
            startFromHead=False,
        )
        for page in pages:
            for event in page["events"]:
                stream = _STREAM.fullmatch(event["logStreamName"])
                if stream and service_or_run.fullmatch(stream["service"]):
                    line = LogLine(event["timestamp"] * MILLISECOND_NS, stream["task"], event["message"])
                    slot = int(stream["slot"] or 0)
                    yield line, task_name(stream["service"], slot, line.task)
            if page.get("nextToken") and time.monotonic() > deadline:
                raise Unknown(
                    f"the search of {group} was stopped after {patience:g} s. "
                    "Pass --since to search a period completely"
                )
