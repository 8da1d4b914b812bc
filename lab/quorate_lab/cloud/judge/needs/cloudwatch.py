"""List the IAM permissions that CloudWatch calls need. Only the namespace can restrict publishing."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that a CloudWatch call needs, or None if it is not supported."""
    if call.action == "PutMetricData" and (namespace := call.text("Namespace")):
        return [call.needs(call.name, "*", [("cloudwatch:namespace", namespace)])]
    # A request that names its alarms could also be authorized for each of them. The lab requires `*`.
    return [call.needs(call.name, "*")] if call.action in {"DescribeAlarms", "GetMetricData"} else None
