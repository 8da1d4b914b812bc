"""Validate AWS request parameters against limits that appear only in documentation or service quotas."""

from __future__ import annotations

import base64
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Rule:
    """A documented constraint on an AWS request parameter.

    `holds` receives the parameter's value and the enclosing structure.
    """

    text: str
    holds: Callable[[Any, Mapping[str, Any]], object]


def _matches(pattern: str) -> Rule:
    return Rule(f"match {pattern}", lambda value, _: re.fullmatch(pattern, value, re.ASCII | re.DOTALL))


def _length(limit: int) -> Rule:
    return Rule(f"have a length of at most {limit}", lambda value, _: len(value) <= limit)


def _between(low: int, high: int) -> Rule:
    return Rule(f"be from {low} to {high}", lambda value, _: low <= value <= high)


def _policy(limit: int) -> Rule:
    return Rule(
        f"have at most {limit} characters without whitespace",
        lambda value, _: len("".join(value.split())) <= limit,
    )


_GROUP_TEXT = r"[A-Za-z0-9 ._:/()#,@\[\]+=&;{}!$*-]{1,255}"
_BALANCER_NAME = r"(?!-)[A-Za-z0-9-]{1,32}(?<!-)"

RULES: dict[str, dict[str, Rule]] = {
    "autoscaling": {
        "CreateAutoScalingGroupType.AutoScalingGroupName": _matches(r"[!-9;-~]+"),
        "AutoScalingGroupNamesType.AutoScalingGroupNames": Rule(
            "have at most 50 names, or MaxRecords",
            lambda names, request: len(names) <= max(50, request.get("MaxRecords", 0)),
        ),
        "DescribeWarmPoolType.MaxRecords": _between(1, 50),
        "*.MaxRecords": _between(1, 100),
        "*.InstanceIds": _length(50),
        "*.Tags": _length(50),
        "AttachLoadBalancerTargetGroupsType.TargetGroupARNs": _length(10),
    },
    "cloudwatch": {
        "PutMetricAlarmInput.Period": Rule(
            "be 10, 20, 30 or a multiple of 60",
            lambda seconds, _: seconds in {10, 20, 30} or not seconds % 60,
        ),
        "PutMetricDataInput.MetricData": _length(1000),
    },
    "ec2": {
        "CreateSecurityGroupRequest.Description": _matches(_GROUP_TEXT),
        "CreateSecurityGroupRequest.GroupName": _matches(f"(?!sg-){_GROUP_TEXT}"),
        "CreateImageRequest.Name": _matches(r"[\w()\[\] ./'@-]{3,128}"),
        "RequestLaunchTemplateData.UserData": Rule(
            "decode to at most 16384 bytes", lambda text, _: len(base64.b64decode(text)) <= 16384
        ),
        "DescribeInstancesRequest.MaxResults": Rule(
            "be omitted with InstanceIds", lambda _, request: not request.get("InstanceIds")
        ),
        "Tag.Key": _matches(r"(?!aws:).{1,128}"),
        "Tag.Value": _length(256),
        "*.Tags": _length(50),
        "*.Filters": Rule(
            "have at most 200 values in total",
            lambda filters, _: sum(len(entry.get("Values", ())) for entry in filters) <= 200,
        ),
    },
    "elbv2": {
        "CreateLoadBalancerInput.Name": _matches(f"(?!internal-){_BALANCER_NAME}"),
        "CreateTargetGroupInput.Name": _matches(_BALANCER_NAME),
        "DescribeTagsInput.ResourceArns": _length(20),
    },
    "iam": {
        "CreatePolicyRequest.PolicyDocument": _policy(6144),
        "CreateRoleRequest.AssumeRolePolicyDocument": _policy(2048),
        "PutRolePolicyRequest.PolicyDocument": _policy(10240),
    },
    "rds": {"Tag.Key": _matches("(?!aws:|rds:).+"), "Tag.Value": _matches("(?!aws:|rds:).*")},
    "s3": {"CreateBucketRequest.Bucket": _matches(r"(?!.*\.\.)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")},
    "sns": {"CreateTopicInput.Name": _matches(r"[\w-]{1,256}|[\w-]{1,251}\.fifo")},
    "ssm": {
        "PutParameterRequest.Name": _matches(r"/?[\w.-]+(/[\w.-]+){0,14}"),
        "PutParameterRequest.Value": Rule(
            "have at most 4096 bytes, or 8192 outside the standard tier",
            lambda text, request: (
                len(text.encode()) <= (4096 if request.get("Tier", "Standard") == "Standard" else 8192)
            ),
        ),
    },
}
"""Rules by service and `Shape.Member`. The shape `*` is any structure without a rule of its own."""
