"""List the IAM permissions that SNS calls need."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an SNS call needs, or None if it is not supported."""
    if call.action == "ListSubscriptionsByTopic" and (topic := call.text("TopicArn")):
        return [call.needs(call.name, topic)]
    return None
