"""List the IAM permission for listing a resource's recovery points in AWS Backup."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that the call needs, or None if it is not supported."""
    return [call.needs(call.name, "*")] if call.action == "ListRecoveryPointsByResource" else None
