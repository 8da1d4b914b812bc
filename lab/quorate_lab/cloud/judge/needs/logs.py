"""List the IAM permissions that CloudWatch Logs calls need: on a stream to write, on a group to search."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_ACTIONS = frozenset({"CreateLogStream", "FilterLogEvents", "GetLogEvents", "PutLogEvents"})


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that a CloudWatch Logs call needs, or None if it is not supported."""
    group = call.text("logGroupName")
    stream = call.text("logStreamName") or ""
    if call.action in _ACTIONS and group:
        return [call.needs(call.name, call.arn("logs", f"log-group:{group}:log-stream:{stream}"))]
    return None
