"""List the IAM permissions that EC2 calls need: on the affected resources, except for Describe calls."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs import ebs, image_builds
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall
from quorate_lab.cloud.judge.needs.logins import on_instance

_UNLIMITED = frozenset(
    {
        "DescribeAvailabilityZones",
        "DescribeImages",
        "DescribeInstanceStatus",
        "DescribeInstances",
        "DescribeKeyPairs",
        "DescribeLaunchTemplates",
        "DescribeLaunchTemplateVersions",
        "DescribeNetworkInterfaces",
        "DescribeRegions",
        "DescribeSecurityGroupRules",
        "DescribeSecurityGroups",
        "DescribeSnapshots",
        "DescribeSpotInstanceRequests",
        "DescribeSubnets",
        "DescribeTags",
        "DescribeVolumes",
        "DescribeVolumesModifications",
        "DescribeVpcs",
    }
)
_INSTANCES = frozenset({"RebootInstances", "StartInstances", "StopInstances", "TerminateInstances"})


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an EC2 call needs, or None if it is not supported."""
    action = call.action
    region = [("ec2:Region", call.region)]
    if action in _UNLIMITED:
        return [call.needs(call.name, "*", region)]
    if action in _INSTANCES:
        return [on_instance(call, instance, "ec2", region) for instance in call.texts("InstanceId")] or None
    return ebs.access_requests(call) or image_builds.access_requests(call)
