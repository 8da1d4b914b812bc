"""Read the state of a cluster's Auto Scaling groups, including launch failures."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from boto3.session import Session

from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.operations.cluster.request_table import CALLS, asking

IN_SERVICE = "InService"


@dataclass(frozen=True)
class GroupState:
    """The state of an Auto Scaling group.

    `instances` is by lifecycle state, and `ids` lists their IDs. `failure` describes the latest activity if
    it failed. `warm` is the size of the warm pool, which AWS lists separately.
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
        return dict(self.instances) == ({IN_SERVICE: self.desired} if self.desired else {})


def group_states(cluster: str, session: Session) -> tuple[GroupState, ...]:
    """Return the cluster's groups by name. Raises Unknown if an AWS call fails."""
    with asking("autoscaling DescribeAutoScalingGroups"):
        client = session.client("autoscaling", config=CALLS)
        pages = client.get_paginator("describe_auto_scaling_groups").paginate(
            Filters=[{"Name": f"tag:{TAG_CLUSTER}", "Values": [cluster]}]
        )
        found = [_read(raw) for page in pages for raw in page["AutoScalingGroups"]]
    with asking("autoscaling DescribeScalingActivities"):
        states = [one if one.full else _with_failure(client, one) for one in found]
    return tuple(sorted(states, key=lambda one: one.name))


def _read(raw: Mapping[str, Any]) -> GroupState:
    instances = Counter(one["LifecycleState"] for one in raw["Instances"])
    return GroupState(
        raw["AutoScalingGroupName"],
        raw["DesiredCapacity"],
        dict(sorted(instances.items())),
        ids=tuple(one["InstanceId"] for one in raw["Instances"]),
        warm=raw.get("WarmPoolSize", 0),
    )


def _with_failure(client: Any, group: GroupState) -> GroupState:
    newest = client.describe_scaling_activities(AutoScalingGroupName=group.name, MaxRecords=1)["Activities"]
    failed = [one for one in newest if one["StatusCode"] == "Failed"]
    reason = str(failed[0].get("StatusMessage") or failed[0].get("Description") or "") if failed else ""
    return replace(group, failure=reason)
