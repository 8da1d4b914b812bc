"""List the IAM permissions that ACM calls need."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an ACM call needs, or None if it is not supported."""
    if call.action == "DescribeCertificate" and (arn := call.text("CertificateArn")):
        return [call.needs(call.name, arn)]
    return None
