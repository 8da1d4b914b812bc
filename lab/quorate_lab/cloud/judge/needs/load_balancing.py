"""List the IAM permissions that load balancing calls need: on the target group, except for Describe calls."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

SERVICE = "elasticloadbalancing"

_TARGET_GROUP = frozenset(
    {
        "DeleteTargetGroup",
        "DeregisterTargets",
        "ModifyTargetGroup",
        "ModifyTargetGroupAttributes",
        "RegisterTargets",
    }
)
_TAG_KEYS = ("aws:ResourceTag/", f"{SERVICE}:ResourceTag/")
_UNLIMITED = frozenset(
    {
        "DescribeListeners",
        "DescribeLoadBalancerAttributes",
        "DescribeLoadBalancers",
        "DescribeTags",
        "DescribeTargetGroupAttributes",
        "DescribeTargetGroups",
        "DescribeTargetHealth",
    }
)


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that a load balancing call needs, or None if it is not supported."""
    if call.action in _UNLIMITED:
        return [call.needs(call.name, "*")]
    arn = call.text("TargetGroupArn")
    if call.action not in _TARGET_GROUP or arn is None:
        return None
    stored = call.account.target_group_tags(call.region, arn)
    tags = [(f"{prefix}{key}", value) for prefix in _TAG_KEYS for key, value in stored.items()]
    return [call.needs(call.name, arn, tags, [f"{prefix}*" for prefix in _TAG_KEYS])]
