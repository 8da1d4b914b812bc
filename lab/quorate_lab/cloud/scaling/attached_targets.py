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
    """Returns those of these target groups that exist; without `arns`, of the attached ones."""
    wanted = list(group.target_group_arns if arns is None else arns)
    if not wanted:
        return []
    backend = group.autoscaling_backend
    existing = elbv2_backends[backend.account_id][backend.region_name].target_groups
    return [one for one in map(existing.get, wanted) if isinstance(one, InstanceTargetGroup)]


def register(target_groups: Iterable[InstanceTargetGroup], instance: Any) -> None:
    """Registers an instance, unless it has stopped meanwhile."""
    for target_group in target_groups:
        if instance.state == "running":
            target_group.register([{"Id": instance.id}])


def deregister(target_groups: Iterable[InstanceTargetGroup], instance_id: str) -> None:
    """Begins the draining of an instance wherever it is registered."""
    for target_group in target_groups:
        target_group.deregister([{"Id": instance_id}])


def draining_until(group: FakeAutoScalingGroup, instance_id: str) -> float:
    """Returns when the last attached target group has drained the instance; long ago if none does."""
    ends = (target_group.draining_until(instance_id) for target_group in find(group))
    return max((end for end in ends if end is not None), default=float("-inf"))
