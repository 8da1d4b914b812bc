"""The managers' permission to publish metrics, and the operators' to read alarms."""

from __future__ import annotations

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import PolicyStatement, allow
from quorate.contract.metrics import namespace
from quorate.settings import Settings


def manager_monitoring(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """Allow only the cluster's namespace. These actions do not support resource-level permissions."""
    if not settings.monitoring:
        return []
    own = {"cloudwatch:namespace": namespace(arns.naming.cluster)}
    return [
        allow("Metrics", ["cloudwatch:PutMetricData"], "*", StringEquals=own),
        allow("ImageAge", ["ec2:DescribeImages"], "*"),
    ]


def operator_monitoring(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """Allow reading metrics, the alarms' states, and whether their topic has a confirmed subscriber."""
    if not settings.monitoring:
        return []
    topic = settings.monitoring.topic or f"{arns.regional('sns')}:{arns.naming.cluster}-alarms"
    return [
        # Neither metrics nor a listing by prefix support resource-level permissions.
        allow("ReadAlarms", ["cloudwatch:DescribeAlarms", "cloudwatch:GetMetricData"], "*"),
        allow("Subscribers", ["sns:ListSubscriptionsByTopic"], topic),
    ]
