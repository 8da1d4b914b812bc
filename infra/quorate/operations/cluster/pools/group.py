"""Read and modify a worker pool's Auto Scaling group with the operator's credentials."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from boto3.session import Session

from quorate.contract.cluster_names import TAG_AUTOSCALE, ClusterNames
from quorate.errors import Failed, Unknown, UsageError
from quorate.operations.cluster.pools.group_states import group_states
from quorate.operations.cluster.request_table import CALLS, asking
from quorate.swarm.state.pool_size import PoolSize, failed_launch

RESOLVE = "resolve:ssm:"
"""The prefix of an SSM parameter reference in a launch template's image ID."""


@dataclass(frozen=True)
class Launch:
    """The image and the template version that an instance was launched with, or would be now."""

    image: str
    template: str


@dataclass(frozen=True)
class PoolInstance:
    """An instance that is not terminating, with its launch time.

    `host` is its short hostname, and `zone` the account-specific zone name.
    """

    id: str
    host: str
    zone: str
    since: datetime
    launch: Launch
    zone_removed: bool = False
    """The group no longer launches in this zone."""


class PoolGroup:
    """A pool's Auto Scaling group. All methods raise Unknown if an AWS call fails."""

    def __init__(self, cluster: str, session: Session, pool: str) -> None:
        self.pool = pool
        self.name = ClusterNames(cluster).pool_group(pool)
        self.cluster, self._session = cluster, session
        with asking(f"cluster {cluster}"):
            self._client = session.client("autoscaling", config=CALLS)
            self._ec2 = session.client("ec2", config=CALLS)

    def size(self) -> PoolSize:
        """Return the pool's size. Raises UsageError if the pool does not exist."""
        raw = self._describe()
        return PoolSize(
            desired=raw["DesiredCapacity"],
            smallest=raw["MinSize"],
            largest=raw["MaxSize"],
            instances={one["InstanceId"]: one["LifecycleState"] for one in raw["Instances"]},
            protected=frozenset(
                one["InstanceId"] for one in raw["Instances"] if one.get("ProtectedFromScaleIn")
            ),
            suspended=frozenset(one["ProcessName"] for one in raw.get("SuspendedProcesses", ())),
        )

    def autoscaled(self) -> bool:
        """Return whether the pool uses autoscaling."""
        return any(tag["Key"] == TAG_AUTOSCALE for tag in self._describe().get("Tags", ()))

    def next_launch(self) -> Launch:
        """Return the image and the template version that the group would launch now."""
        wanted = _template(self._describe())
        with asking("ec2 DescribeLaunchTemplateVersions"):
            answer = self._ec2.describe_launch_template_versions(
                LaunchTemplateId=wanted["LaunchTemplateId"], Versions=[wanted.get("Version") or "$Default"]
            )
            (version,) = answer["LaunchTemplateVersions"]
        image = version["LaunchTemplateData"]["ImageId"]
        return Launch(self._resolved(image), str(version["VersionNumber"]))

    def _resolved(self, image: str) -> str:
        """Resolve an SSM parameter reference to an image ID."""
        name = image.removeprefix(RESOLVE)
        if name == image:
            return image
        with asking(f"ssm GetParameters of {name}"):
            parameters = self._session.client("ssm", config=CALLS)
            found = parameters.get_parameters(Names=[name])["Parameters"]
        if not found:
            raise Unknown(f"the image parameter {name} of pool {self.pool} does not exist")
        return str(found[0]["Value"])

    def instances(self) -> tuple[PoolInstance, ...]:
        """Return the instances that are not terminating, oldest first."""
        group = self._describe()
        zones = group.get("AvailabilityZones") or ()
        instances = self._with_launch(group["Instances"])
        return tuple(replace(one, zone_removed=bool(zones) and one.zone not in zones) for one in instances)

    def warm_instances(self) -> tuple[PoolInstance, ...]:
        """Return the instances in the warm pool, if any, oldest first."""
        if not self._describe().get("WarmPoolConfiguration"):
            return ()
        with asking(f"autoscaling DescribeWarmPool of {self.name}"):
            return self._with_launch(
                self._client.describe_warm_pool(AutoScalingGroupName=self.name)["Instances"]
            )

    def replace_warm(self, instance: str) -> None:
        """Replace a warm pool instance by marking it unhealthy.

        AWS rejects TerminateInstanceInAutoScalingGroup for these instances.
        """
        with asking(f"autoscaling SetInstanceHealth of {instance}"):
            self._client.set_instance_health(InstanceId=instance, HealthStatus="Unhealthy")

    def _with_launch(self, listed: Iterable[Mapping[str, Any]]) -> tuple[PoolInstance, ...]:
        """Return the instances that are not terminating, with their image and template version."""
        raw = {one["InstanceId"]: one for one in listed if "Terminat" not in one["LifecycleState"]}
        if not raw:
            return ()
        with asking("ec2 DescribeInstances"):
            pages = self._ec2.get_paginator("describe_instances").paginate(InstanceIds=list(raw))
            found = [one for page in pages for each in page["Reservations"] for one in each["Instances"]]
        instances = (
            PoolInstance(
                one["InstanceId"],
                one.get("PrivateDnsName", "").partition(".")[0],
                one["Placement"]["AvailabilityZone"],
                one["LaunchTime"],
                Launch(one["ImageId"], str(raw[one["InstanceId"]].get("LaunchTemplate", {}).get("Version"))),
            )
            for one in found
        )
        return tuple(sorted(instances, key=lambda one: (one.since, one.id)))

    def zone_ids(self) -> Mapping[str, str]:
        """Map the account's zone names to zone IDs."""
        with asking("ec2 DescribeAvailabilityZones"):
            zones = self._ec2.describe_availability_zones()["AvailabilityZones"]
        return {one["ZoneName"]: one["ZoneId"] for one in zones}

    def _describe(self) -> Mapping[str, Any]:
        with asking("autoscaling DescribeAutoScalingGroups"):
            answer = self._client.describe_auto_scaling_groups(AutoScalingGroupNames=[self.name])
        if answer["AutoScalingGroups"]:
            raw: Mapping[str, Any] = answer["AutoScalingGroups"][0]
            return raw
        names = ClusterNames(self.cluster)
        groups = (names.slot_or_pool(one.name) for one in group_states(self.cluster, self._session))
        known = ", ".join(pool for _, pool in groups if pool) or "none"
        raise UsageError(
            f"pool {self.pool!r:.80} not found in cluster {self.cluster}. Available pools: {known}"
        )

    def set_desired(self, count: int) -> None:
        """Set the desired capacity. If this shrinks the group, AWS chooses the instances to terminate."""
        with asking(f"autoscaling SetDesiredCapacity of {self.name}"):
            self._client.set_desired_capacity(
                AutoScalingGroupName=self.name, DesiredCapacity=count, HonorCooldown=False
            )

    def end(self, instance: str, *, replaced: bool = False) -> None:
        """Terminate an instance unless it is already terminating.

        The desired capacity is decremented unless `replaced` is set or the group is at its minimum size,
        where AWS would reject the decrement.
        """
        found = self.size()
        if instance not in found.staying:
            return
        if instance in found.protected:
            # AWS ignores the protection when an instance is terminated by ID.
            raise Failed(
                f"{instance} is protected from scale-in. See `aws autoscaling set-instance-protection`"
            )
        fewer = not replaced and found.above_minimum > 0
        with asking(f"autoscaling TerminateInstanceInAutoScalingGroup of {instance}"):
            self._client.terminate_instance_in_auto_scaling_group(
                InstanceId=instance, ShouldDecrementDesiredCapacity=fewer
            )

    def launch_failure(self, since: datetime) -> str:
        """Return the error of the latest launch after `since`, or an empty string if it did not fail."""
        with asking(f"autoscaling DescribeScalingActivities of {self.name}"):
            answer: Any = self._client.describe_scaling_activities(
                AutoScalingGroupName=self.name, MaxRecords=5
            )
        return failed_launch(answer["Activities"], since.timestamp())


def _template(group: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a group's launch template, which may be part of its mixed instances policy."""
    mixed = group.get("MixedInstancesPolicy")
    found: Mapping[str, Any] = (
        mixed["LaunchTemplate"]["LaunchTemplateSpecification"] if mixed else group["LaunchTemplate"]
    )
    return found
