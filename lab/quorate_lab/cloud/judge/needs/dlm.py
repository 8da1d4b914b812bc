"""List the IAM permission for reading a Data Lifecycle Manager policy, the only such call that nodes make."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that the REST call needs, or None if it is not supported."""
    route, _, policy = call.action.rstrip("/").rpartition("/")
    if route != "GET /policies":
        return None
    return [call.needs("dlm:GetLifecyclePolicy", call.arn("dlm", f"policy/{policy}"))]
