"""List the IAM permissions that AssumeRole needs. The role's trust policy must allow each of them too."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_TAG_PREFIXES = ("aws:ResourceTag/", "iam:ResourceTag/")
_KEYS = {"sts:RoleSessionName": "RoleSessionName", "sts:ExternalId": "ExternalId"}


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an STS call needs, or None if it is not supported."""
    arn = call.text("RoleArn")
    parameters = {name.partition(".")[0] for name in call.parameters}
    # The lab cannot restrict a session to a session policy.
    if call.action != "AssumeRole" or arn is None or parameters & {"Policy", "PolicyArns"}:
        return None
    role = call.account.role_by_arn(arn)
    tags = role.tags if role else {}
    pairs = [
        *((prefix + key, value) for prefix in _TAG_PREFIXES for key, value in tags.items()),
        *((key, call.text(parameter) or ()) for key, parameter in _KEYS.items()),
    ]
    known = [*_KEYS, *(f"{prefix}*" for prefix in _TAG_PREFIXES)]
    needed = {"AssumeRole": True, "TagSession": "Tags" in parameters}
    needed["SetSourceIdentity"] = "SourceIdentity" in parameters
    return [call.needs(f"sts:{action}", arn, pairs, known) for action in needed if needed[action]]
