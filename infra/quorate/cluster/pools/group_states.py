"""Read the state of a cluster's Auto Scaling groups, including launch failures."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from boto3.session import Session

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import list_groups
from quorate.client.aws.session import CALLS
from quorate.swarm.state.pool_size import ENDED

IN_SERVICE = "InService"


@dataclass(frozen=True)
class GroupState:
    """The state of an Auto Scaling group.

    `instances` is by lifecycle state, and `ids` lists their IDs. `failure` is the error of the latest ended
    activity, unless a later launch has made up for it. `warm` is the size of the warm pool.
    """

    name: str
    desired: int
    instances: Mapping[str, int] = field(default_factory=dict)
    failure: str = ""
    ids: tuple[str, ...] = ()
    warm: int = 0

    @property
    def full(self) -> bool:
        """Whether the group is at its desired capacity with all instances in service."""
        expected = {IN_SERVICE: self.desired} if self.desired else {}
        return dict(self.instances) == expected


def group_states(cluster: str, session: Session) -> tuple[GroupState, ...]:
    """Return the cluster's groups by name. Raises Unknown if an AWS call fails."""
    with translate_aws_errors("autoscaling DescribeAutoScalingGroups"):
        client = session.client("autoscaling", config=CALLS)
        groups = [_read(raw) for raw in list_groups(client, cluster)]
    with translate_aws_errors("autoscaling DescribeScalingActivities"):
        states = [group if group.full else _with_failure(client, group) for group in groups]
    return tuple(sorted(states, key=lambda group: group.name))


def _read(raw: Mapping[str, Any]) -> GroupState:
    instances = Counter(instance["LifecycleState"] for instance in raw["Instances"])
    return GroupState(
        raw["AutoScalingGroupName"],
        raw["DesiredCapacity"],
        dict(sorted(instances.items())),
        ids=tuple(instance["InstanceId"] for instance in raw["Instances"]),
        warm=raw.get("WarmPoolSize", 0),
    )


def activities(client: Any, group: str) -> Iterator[Mapping[str, Any]]:
    """Yield a group's activities in progress, then the ended ones, newest first. Pages are read on demand."""
    for page in client.get_paginator("describe_scaling_activities").paginate(AutoScalingGroupName=group):
        yield from page["Activities"]


def _with_failure(client: Any, group: GroupState) -> GroupState:
    staying = sum(count for state, count in group.instances.items() if not state.startswith("Terminat"))
    in_progress = []
    for activity in activities(client, group.name):
        if activity["StatusCode"] not in ENDED:
            in_progress.append(activity["StartTime"])
            continue
        recovered = staying >= group.desired and any(start > activity["StartTime"] for start in in_progress)
        if activity["StatusCode"] != "Failed" or recovered:
            break
        failure = activity.get("StatusMessage") or activity.get("Description") or ""
        return replace(group, failure=str(failure))
    return group
