"""List the IAM permissions that Auto Scaling calls need: on the group's ARN, except for Describe calls."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.account_state import StoredGroup
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_GROUP = frozenset(
    {
        "AttachInstances",
        "CompleteLifecycleAction",
        "DeleteAutoScalingGroup",
        "DeleteLifecycleHook",
        "DeleteWarmPool",
        "DetachInstances",
        "EnterStandby",
        "ExitStandby",
        "PutLifecycleHook",
        "PutWarmPool",
        "RecordLifecycleActionHeartbeat",
        "ResumeProcesses",
        "SetDesiredCapacity",
        "SetInstanceProtection",
        "SuspendProcesses",
    }
)
_TAG_KEYS = ("aws:ResourceTag/", "autoscaling:ResourceTag/")
_INSTANCE = frozenset({"SetInstanceHealth", "TerminateInstanceInAutoScalingGroup"})
_UNLIMITED = frozenset(
    {
        "DescribeAutoScalingGroups",
        "DescribeAutoScalingInstances",
        "DescribeLifecycleHooks",
        "DescribeScalingActivities",
        "DescribeTags",
        "DescribeWarmPool",
    }
)


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an Auto Scaling call needs, or None if it is not supported."""
    action = call.action
    if action in _UNLIMITED:
        return [call.needs(call.name, "*")]
    if action in _GROUP:
        name = call.text("AutoScalingGroupName")
        if name is None:
            return [call.needs(call.name, None)]
        return [_on_group(call, call.account.group(call.region, name) or _absent(call, name))]
    if action in _INSTANCE:
        instance = call.text("InstanceId") or ""
        return [_on_group(call, call.account.group_of(call.region, instance) or _absent(call, "*"))]
    return None


def _on_group(call: JudgedCall, group: StoredGroup) -> AccessRequest:
    """Return the IAM permission that a call needs on an Auto Scaling group.

    The group's tags are condition keys under both `aws:ResourceTag/` and `autoscaling:ResourceTag/`.
    """
    tags = [(f"{prefix}{key}", value) for prefix in _TAG_KEYS for key, value in group.tags.items()]
    return call.needs(call.name, group.arn, tags, [f"{prefix}*" for prefix in _TAG_KEYS])


def _absent(call: JudgedCall, name: str) -> StoredGroup:
    """Return a placeholder for an Auto Scaling group that does not exist, and so has no ID or tags."""
    return StoredGroup(call.arn("autoscaling", f"autoScalingGroup:*:autoScalingGroupName/{name}"), {})
