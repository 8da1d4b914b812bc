"""Read and modify a worker pool's Auto Scaling group with the operator's credentials."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from boto3.session import Session

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import describe_instances
from quorate.client.aws.session import CALLS
from quorate.cluster.pools.group_states import activities, group_states
from quorate.cluster.pools.recent_changes import RecentChanges
from quorate.contract.cluster_names import BY_PARAMETER, TAG_AUTOSCALE, ClusterNames
from quorate.contract.hostnames import hostname_of
from quorate.errors import Failed, Unknown, UsageError
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.pool_size import PoolSize, failed_launch

RESOLVE = BY_PARAMETER
"""The prefix of an SSM parameter reference in a launch template's image ID."""
LISTING_SECONDS = 60.0
"""How long to wait for EC2 to list an instance that Auto Scaling has launched."""
_REUSE_SECONDS = 5.0
"""How long to reuse EC2's description of an instance in service."""
RETRY = Backoff(most=2.0)


@dataclass(frozen=True)
class Launch:
    """The image and the template version that an instance was launched with, or would be now."""

    image: str
    template: str
    template_id: str = ""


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
        self.cluster = cluster
        self._session = session
        self._changes = RecentChanges()
        self._in_service: dict[str, Mapping[str, Any]] = {}
        self._described_at = 0.0
        with translate_aws_errors(f"cluster {cluster}"):
            self._client = all_pages(session.client("autoscaling", config=CALLS))
            self._ec2 = all_pages(session.client("ec2", config=CALLS))

    def size(self) -> PoolSize:
        """Return the pool's size. Raises UsageError if the pool does not exist."""
        raw = self._describe()
        return PoolSize(
            desired=raw["DesiredCapacity"],
            smallest=raw["MinSize"],
            largest=raw["MaxSize"],
            instances={instance["InstanceId"]: instance["LifecycleState"] for instance in raw["Instances"]},
            protected=frozenset(
                instance["InstanceId"]
                for instance in raw["Instances"]
                if instance.get("ProtectedFromScaleIn")
            ),
            suspended=frozenset(entry["ProcessName"] for entry in raw.get("SuspendedProcesses", ())),
        )

    def zones(self) -> tuple[str, ...]:
        """Return the names of the zones in which the group launches."""
        return tuple(self._describe()["AvailabilityZones"])

    def autoscaled(self) -> bool:
        """Return whether the pool uses autoscaling."""
        return any(tag["Key"] == TAG_AUTOSCALE for tag in self._describe().get("Tags", ()))

    def next_launch(self) -> Launch:
        """Return the image and the template version that the group would launch now."""
        launch = self.configured_launch()
        if (image := resolve_image(self._session, launch.image)) is None:
            name = launch.image.removeprefix(RESOLVE)
            raise Unknown(f"the image parameter {name} of pool {self.pool} does not exist")
        return replace(launch, image=image)

    def configured_launch(self) -> Launch:
        """Like `next_launch`, but without resolving a reference to an SSM parameter."""
        wanted = _template(self._describe())
        with translate_aws_errors("ec2 DescribeLaunchTemplateVersions"):
            response = self._ec2.describe_launch_template_versions(
                LaunchTemplateId=wanted["LaunchTemplateId"], Versions=[wanted.get("Version") or "$Default"]
            )
            (version,) = response["LaunchTemplateVersions"]
        image = version["LaunchTemplateData"]["ImageId"]
        return Launch(image, str(version["VersionNumber"]), wanted["LaunchTemplateId"])

    def instances(self) -> tuple[PoolInstance, ...]:
        """Return the instances that are not terminating, oldest first."""
        return self._with_launch(self._describe)

    def warm_instances(self) -> tuple[PoolInstance, ...]:
        """Return the instances in the warm pool, if any, oldest first."""
        if not self._describe().get("WarmPoolConfiguration"):
            return ()
        with translate_aws_errors(f"autoscaling DescribeWarmPool of {self.name}"):
            return self._with_launch(lambda: self._client.describe_warm_pool(AutoScalingGroupName=self.name))

    def replace_warm(self, instance: str) -> None:
        """Replace a warm pool instance by marking it unhealthy.

        AWS rejects TerminateInstanceInAutoScalingGroup for these instances. They need no clearance, because
        they have never joined. One that has left the warm pool in the meantime is skipped.
        """
        state = self.size().instances.get(instance)
        if state is not None and not state.startswith("Warmed"):
            return
        with translate_aws_errors(f"autoscaling SetInstanceHealth of {instance}"):
            self._client.set_instance_health(InstanceId=instance, HealthStatus="Unhealthy")

    def _with_launch(self, describe: Callable[[], Mapping[str, Any]]) -> tuple[PoolInstance, ...]:
        """Return the instances of the group or its warm pool that are not terminating, once EC2 lists all."""
        for _ in RETRY.rounds(Deadline(LISTING_SECONDS)):
            group = describe()
            staying = [
                instance for instance in group["Instances"] if "Terminat" not in instance["LifecycleState"]
            ]
            templates = {instance["InstanceId"]: instance.get("LaunchTemplate", {}) for instance in staying}
            instances = [
                _read_instance(raw, templates[raw["InstanceId"]], group.get("AvailabilityZones") or ())
                for raw in self._descriptions(staying)
            ]
            missing = templates.keys() - {instance.id for instance in instances}
            if not missing:
                return tuple(sorted(instances, key=lambda instance: (instance.since, instance.id)))
        raise Unknown(
            f"timed out after {LISTING_SECONDS:.0f} s waiting for EC2 to list {', '.join(sorted(missing))} "
            f"of pool {self.pool}. Try again"
        )

    def _descriptions(self, listed: Collection[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
        """Return EC2's descriptions of the group's instances, reusing those that are still in service.

        A roll lists the pool several times per batch, and a running instance keeps its address and image.
        The reuse is brief, because EC2's error for a disrupted zone is what stops a roll during an outage.
        """
        # The wall clock, because the monotonic clock stops while a laptop sleeps.
        if abs(time.time() - self._described_at) > _REUSE_SECONDS:
            self._in_service = {}
            self._described_at = time.time()
        ids = {instance["InstanceId"] for instance in listed}
        in_service = {
            instance["InstanceId"] for instance in listed if instance["LifecycleState"] == "InService"
        }
        by_id = {instance: raw for instance, raw in self._in_service.items() if instance in in_service}
        missing = sorted(ids - by_id.keys())
        by_id |= {raw["InstanceId"]: raw for raw in describe_instances(self._ec2, missing)}
        self._in_service = {
            instance: raw
            for instance, raw in by_id.items()
            if instance in in_service and raw.get("PrivateIpAddress")
        }
        return list(by_id.values())

    def zone_ids(self) -> Mapping[str, str]:
        """Map the account's zone names to zone IDs."""
        with translate_aws_errors("ec2 DescribeAvailabilityZones"):
            zones = self._ec2.describe_availability_zones()["AvailabilityZones"]
        return {zone["ZoneName"]: zone["ZoneId"] for zone in zones}

    def _describe(self) -> Mapping[str, Any]:
        """Describe the group, repeating the call while the response is stale."""
        responses = (self._describe_once() for _ in RETRY.rounds())
        return next(response for response in responses if self._changes.accept(response))

    def _describe_once(self) -> Mapping[str, Any]:
        with translate_aws_errors("autoscaling DescribeAutoScalingGroups"):
            response = self._client.describe_auto_scaling_groups(AutoScalingGroupNames=[self.name])
        if response["AutoScalingGroups"]:
            raw: Mapping[str, Any] = response["AutoScalingGroups"][0]
            return raw
        names = ClusterNames(self.cluster)
        groups = (names.slot_or_pool(group.name) for group in group_states(self.cluster, self._session))
        known = ", ".join(pool for _, pool in groups if pool) or "none"
        raise UsageError(
            f"pool {self.pool!r:.80} not found in cluster {self.cluster}. Available pools: {known}"
        )

    def set_desired(self, count: int) -> None:
        """Set the desired capacity. Commands call `clearance.resize`, which guards a decrease."""
        with translate_aws_errors(f"autoscaling SetDesiredCapacity of {self.name}"):
            self._client.set_desired_capacity(
                AutoScalingGroupName=self.name, DesiredCapacity=count, HonorCooldown=False
            )
        self._changes.resized(count)

    def end(self, instance: str, *, replaced: bool = False) -> None:
        """Terminate an instance unless it is already terminating. Commands call `clearance.terminate`.

        The desired capacity is decremented unless `replaced` is set or the group is at its minimum size,
        where AWS would reject the decrement.
        """
        size = self.size()
        if instance not in size.staying:
            return
        if instance in size.protected:
            # AWS ignores the protection when an instance is terminated by ID.
            raise Failed(
                f"{instance} is protected from scale-in. See `aws autoscaling set-instance-protection`"
            )
        decrement = not replaced and size.above_minimum > 0
        with translate_aws_errors(f"autoscaling TerminateInstanceInAutoScalingGroup of {instance}"):
            self._client.terminate_instance_in_auto_scaling_group(
                InstanceId=instance, ShouldDecrementDesiredCapacity=decrement
            )
        self._changes.terminated(instance)
        if decrement:
            self._changes.resized(size.desired - 1)

    def launch_failure(self, since: datetime) -> str:
        """Return the error of the latest launch after `since`, or an empty string if it did not fail."""
        with translate_aws_errors(f"autoscaling DescribeScalingActivities of {self.name}"):
            return failed_launch(activities(self._client, self.name), since.timestamp())


def _read_instance(
    raw: Mapping[str, Any], template: Mapping[str, Any], zones: Collection[str]
) -> PoolInstance:
    zone = raw["Placement"]["AvailabilityZone"]
    return PoolInstance(
        raw["InstanceId"],
        hostname_of(raw["PrivateIpAddress"]) if raw.get("PrivateIpAddress") else "",
        zone,
        raw["LaunchTime"],
        Launch(raw["ImageId"], str(template.get("Version")), template.get("LaunchTemplateId", "")),
        zone_removed=bool(zones) and zone not in zones,
    )


def resolve_image(session: Session, image: str) -> str | None:
    """Resolve an SSM parameter reference to an image ID. Return None if the parameter does not exist."""
    name = image.removeprefix(RESOLVE)
    if name == image:
        return image
    with translate_aws_errors(f"ssm GetParameters of {name}"):
        values = session.client("ssm", config=CALLS).get_parameters(Names=[name])["Parameters"]
    return str(values[0]["Value"]) if values else None


def _template(group: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a group's launch template, which may be part of its mixed instances policy."""
    mixed = group.get("MixedInstancesPolicy")
    template: Mapping[str, Any] = (
        mixed["LaunchTemplate"]["LaunchTemplateSpecification"] if mixed else group["LaunchTemplate"]
    )
    return template
