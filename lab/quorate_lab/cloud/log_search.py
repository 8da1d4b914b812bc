"""Filter and order the results of FilterLogEvents as CloudWatch Logs does."""

from __future__ import annotations

import json
from typing import Any

from moto.logs.exceptions import InvalidParameterException
from moto.logs.responses import LogsResponse

_EARLIEST_REVERSE_MS = 1_704_067_200_000  # 2024-01-01


def _filter_log_events(self: Any) -> str:
    """moto ignores `logStreamNamePrefix` and `startFromHead`, and does not interleave streams."""
    get = self._get_param
    names = get("logStreamNames", [])
    prefix = get("logStreamNamePrefix", "")
    start = get("startTime")
    if names and prefix:
        raise InvalidParameterException("LogStreamNames and LogStreamNamePrefix are mutually exclusive")
    direction, _, offset = (get("nextToken") or ("f" if get("startFromHead", True) else "b")).partition("/")
    if direction == "b" and start is not None and start < _EARLIEST_REVERSE_MS:
        raise InvalidParameterException("startFromHead=false requires a startTime on or after Jan 1, 2024")
    # moto checks the group and the limit.
    self.logs_backend.filter_log_events(get("logGroupName"), [""], 0, 0, get("limit"), None, "", False)
    events = [
        event
        for name, stream in self.logs_backend.groups[get("logGroupName")].streams.items()
        if name.startswith(prefix) and (not names or name in names)
        for event in stream.filter_log_events(start, get("endTime"), get("filterPattern"))
    ]
    events.sort(key=lambda event: (event["timestamp"], int(event["eventId"])), reverse=direction == "b")
    first = int(offset or 0)
    end = first + (get("limit") or 10_000)
    more = {"nextToken": f"{direction}/{end}"} if end < len(events) else {}
    return json.dumps({"events": events[first:end], "searchedLogStreams": [], **more})


def install() -> None:
    LogsResponse.filter_log_events = _filter_log_events  # type: ignore[method-assign]
