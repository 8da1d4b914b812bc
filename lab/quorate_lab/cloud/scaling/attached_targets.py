"""Keep attached target groups in sync with an Auto Scaling group's instances.

An instance is registered once, when it enters service or the target group is attached. If another caller
deregisters it, it stays deregistered. Source: "Use Elastic Load Balancing to distribute incoming application
traffic in your Auto Scaling group".
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from moto.autoscaling.models import FakeAutoScalingGroup
from moto.elbv2.models import elbv2_backends

from quorate_lab.cloud.elb.instance_targets import InstanceTargetGroup


def find(group: FakeAutoScalingGroup, arns: Iterable[str] | None = None) -> list[InstanceTargetGroup]:
    """Return the target groups among `arns` that exist. The default is the Auto Scaling group's own."""
    requested = list(group.target_group_arns if arns is None else arns)
    if not requested:
        return []
    backend = group.autoscaling_backend
    existing = elbv2_backends[backend.account_id][backend.region_name].target_groups
    return [
        candidate for candidate in map(existing.get, requested) if isinstance(candidate, InstanceTargetGroup)
    ]


def register(target_groups: Iterable[InstanceTargetGroup], instance: Any) -> None:
    """Register an instance with its Auto Scaling group's target groups, if it is still running."""
    for target_group in target_groups:
        if instance.state == "running":
            target_group.register([{"Id": instance.id}])


def deregister(target_groups: Iterable[InstanceTargetGroup], instance_id: str) -> None:
    """Deregister an instance from the target groups, which starts connection draining."""
    for target_group in target_groups:
        target_group.deregister([{"Id": instance_id}])


def draining_until(group: FakeAutoScalingGroup, instance_id: str) -> float:
    """Return when all attached target groups finish draining the instance, or -inf if none drains it."""
    ends = (target_group.draining_until(instance_id) for target_group in find(group))
    return max((end for end in ends if end is not None), default=float("-inf"))
