"""Wraps the botocore calls that a node makes, and converts failures to Quorate errors.

Clients are created lazily, because loading the EC2 service model alone takes about 0.1 s.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from functools import cache, partial
from typing import Any

import botocore.session
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError, NoCredentialsError

from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.contract.zone_types import ZoneId, ZoneName
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import Denied, failure_of, require_field
from quorate.swarm.cloud.instance_lookup import describe_existing
from quorate.swarm.cloud.recent_reads import RecentReads
from quorate.swarm.cloud.table import ItemCalls
from quorate.swarm.state.image_age import build_time
from quorate.swarm.state.pool_size import failed_launch
from quorate.swarm.state.registry_login import RegistryLogin, read_login
from quorate.swarm.state.snapshot import Group, GroupInstance, Instance

FILTER_VALUES = 200  # EC2 limit on filter values per call
GROUPS_A_CALL = 100  # Auto Scaling page size limit
ENDING_REQUESTS = ("marked-for-termination", "instance-terminated-")
"""Status code prefixes of Spot requests whose instance is being reclaimed but may still be running.

https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/spot-request-status.html
"""
_USUAL_ENDINGS = ("marked-for-termination", "instance-terminated-by-price", "instance-terminated-no-capacity")
NO_ACTION = "No active Lifecycle Action"  # Auto Scaling error text for a hook that is not pending


class Aws(ItemCalls):
    """AWS client for one region, using the instance role.

    All methods can raise Unknown, Denied, Absent or ConditionFailed.
    """

    changed_target_groups: frozenset[str] = frozenset()
    """The groups whose targets this client has tried to change. A reader that caches them clears this."""
    read_seconds = 5
    """How long to wait for a response. Set it before the first call."""

    def __init__(self, region: str, metadata: str | None = None) -> None:
        self._region = region
        self._metadata = metadata
        self._session: botocore.session.Session | None = None
        self._clients: dict[str, Any] = {}
        self._recent = RecentReads()
        self.reuse_seconds = 0.0
        """How long responses about groups, instances and targets may be reused."""

    def _open_session(self) -> botocore.session.Session:
        if self._session is None:
            self._session = botocore.session.Session()
            self._session.register_component("data_loader", _service_models())
            self._session.set_config_variable("metadata_service_num_attempts", 3)
            self._session.set_config_variable("ec2_metadata_v1_disabled", True)
            if self._metadata:
                self._session.set_config_variable("ec2_metadata_service_endpoint", self._metadata)
        return self._session

    def _client(self, service: str) -> Any:
        if service not in self._clients:
            config = Config(
                connect_timeout=2,
                read_timeout=self.read_seconds,
                retries={"total_max_attempts": 2, "mode": "standard"},
                parameter_validation=False,
            )
            self._clients[service] = self._open_session().create_client(
                service, region_name=self._region, config=config
            )
        return self._clients[service]

    def preload(self, *services: str) -> None:
        """Load service models ahead of time, without looking up credentials. Calls report any error."""
        config = Config(signature_version=botocore.UNSIGNED)
        with suppress(BotoCoreError):
            for service in services:
                self._open_session().create_client(service, region_name=self._region, config=config)

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        action = f"{service} {operation}"
        try:
            send = getattr(self._client(service), operation)
            return self._recent.call(service, operation, arguments, send, self.reuse_seconds)
        except NoCredentialsError as error:
            self._session, self._clients = None, {}  # a client never retries the credential lookup
            raise Denied(
                f"{action}: the metadata service returned no credentials for the instance role"
            ) from error
        except (ClientError, BotoCoreError) as error:
            raise failure_of(action, error) from error

    # SSM Parameter Store

    def get_parameter(self, name: str) -> str:
        """Return the decrypted value. Raises Absent if the parameter does not exist."""
        response = self._call("ssm", "get_parameter", Name=name, WithDecryption=True)
        return str(require_field(response, "Parameter", "ssm get_parameter")["Value"])

    def put_parameter(self, name: str, value: str, key: str) -> None:
        """Write a SecureString. `key` is required because SSM would fall back to the default KMS key."""
        response = self._call(
            "ssm", "put_parameter", Name=name, Value=value, Type="SecureString", KeyId=key, Overwrite=True
        )
        require_field(response, "Version", "ssm put_parameter")

    # CloudWatch

    def put_metrics(self, namespace: str, values: Mapping[str, float]) -> None:
        """Publish high-resolution metrics. CloudWatch adds the timestamp, so this node's clock is unused."""
        data = [
            {"MetricName": name, "Value": value, "StorageResolution": 1} for name, value in values.items()
        ]
        self._call("cloudwatch", "put_metric_data", Namespace=namespace, MetricData=data)

    # ECR

    def registry_login(self, registry: str) -> RegistryLogin:
        """Return a new ECR login for this registry host, with the permissions of the instance role."""
        return read_login(registry, self._call("ecr", "get_authorization_token"), time.time())

    # Auto Scaling

    def groups(self, names: Sequence[str]) -> dict[str, Group]:
        """Return the groups that exist among `names`, by name."""
        found: dict[str, Group] = {}
        for batch in _batches(names, GROUPS_A_CALL):
            found |= self._groups(AutoScalingGroupNames=list(batch))
        return found

    def groups_tagged(self, cluster: str) -> dict[str, Group]:
        """Return the groups with the cluster's tag, including those removed from the plan."""
        return self._groups(Filters=[{"Name": f"tag:{TAG_CLUSTER}", "Values": [cluster]}])

    def group_names_tagged(self, cluster: str) -> frozenset[str]:
        """Return only the names of those groups, which spares parsing their instances."""
        tagged = [{"Name": f"tag:{TAG_CLUSTER}", "Values": [cluster]}]
        return frozenset(self._groups(Filters=tagged, IncludeInstances=False))

    def _groups(self, **which: Any) -> dict[str, Group]:
        operation = "describe_auto_scaling_groups"
        found = self._listed("autoscaling", operation, "AutoScalingGroups", **which, MaxRecords=GROUPS_A_CALL)
        return {raw["AutoScalingGroupName"]: read_group(raw) for raw in found}

    def complete(self, hook: str, group: str, instance: str, result: str) -> bool:
        """Complete a lifecycle hook with CONTINUE or ABANDON. Return False if it is no longer pending."""
        return self._hook("complete_lifecycle_action", hook, group, instance, LifecycleActionResult=result)

    def heartbeat(self, hook: str, group: str, instance: str) -> bool:
        """Reset a lifecycle hook's timeout. Return False if it is no longer pending."""
        return self._hook("record_lifecycle_action_heartbeat", hook, group, instance)

    def _hook(self, operation: str, hook: str, group: str, instance: str, **more: Any) -> bool:
        try:
            self._call(
                "autoscaling",
                operation,
                LifecycleHookName=hook,
                AutoScalingGroupName=group,
                InstanceId=instance,
                **more,
            )
        except Unknown as error:
            if NO_ACTION.lower() in str(error).lower():
                return False
            raise
        return True

    def mark_unhealthy(self, instance: str) -> None:
        """Mark the instance unhealthy, ignoring its grace period, so that Auto Scaling replaces it."""
        self._call(
            "autoscaling",
            "set_instance_health",
            InstanceId=instance,
            HealthStatus="Unhealthy",
            ShouldRespectGracePeriod=False,
        )

    def end_retained(self, instance: str) -> None:
        """Terminate a retained instance. Its termination hook runs again, and no replacement is launched.

        AWS rejects a decrement here, because retained instances do not count toward the desired capacity.
        """
        self.end_instance(instance, replaced=True)

    def end_instance(self, instance: str, *, replaced: bool) -> None:
        """Terminate an instance through its hook, decrementing the desired capacity unless `replaced`."""
        response = self._call(
            "autoscaling",
            "terminate_instance_in_auto_scaling_group",
            InstanceId=instance,
            ShouldDecrementDesiredCapacity=not replaced,
        )
        require_field(response, "Activity", "autoscaling terminate_instance_in_auto_scaling_group")

    def set_desired(self, group: str, count: int) -> None:
        """Set the desired capacity. AWS rejects values outside the group's minimum and maximum size."""
        self._call(
            "autoscaling",
            "set_desired_capacity",
            AutoScalingGroupName=group,
            DesiredCapacity=count,
            HonorCooldown=False,
        )

    def launch_failure(self, group: str, since: float) -> str:
        """Return the error of a failed launch that started after `since` (Unix time), or an empty string."""
        operation = "describe_scaling_activities"
        activities = self._listed("autoscaling", operation, "Activities", AutoScalingGroupName=group)
        return failed_launch(activities, since)

    # Load balancers

    def target_states(self, target_group: str) -> dict[str, str]:
        """Return target states by instance ID. Raises Absent if the target group does not exist."""
        response = self._call("elbv2", "describe_target_health", TargetGroupArn=target_group)
        found = require_field(response, "TargetHealthDescriptions", "elbv2 describe_target_health")
        return {entry["Target"]["Id"]: entry["TargetHealth"]["State"] for entry in found}

    def register_target(self, target_group: str, instance: str) -> None:
        """Register a running instance on the target group's port, even if it is still deregistering."""
        self.changed_target_groups |= {target_group}
        self._call("elbv2", "register_targets", TargetGroupArn=target_group, Targets=[{"Id": instance}])

    def deregister_target(self, target_group: str, instance: str) -> None:
        """Deregister a target. It remains listed until the deregistration delay expires."""
        self.changed_target_groups |= {target_group}
        self._call("elbv2", "deregister_targets", TargetGroupArn=target_group, Targets=[{"Id": instance}])

    # EC2

    def instances(self, asker: str, ids: Iterable[str]) -> dict[str, Instance]:
        """Return the instances among `ids` that EC2 lists. Raises Unknown if a response omits `asker`.

        During a zone outage, this works only if none of the instances is in that zone.
        """
        return self._instances(asker, "instance-id", asker, sorted(set(ids) - {asker}))

    def instances_at(
        self, asker: str, own_address: str, vpc: str, addresses: Iterable[str]
    ) -> dict[str, Instance]:
        """Return the instances at these private addresses. Raises Unknown if a response omits `asker`.

        The query is limited to `vpc`, because other VPCs in the account may use the same addresses.
        """
        others = sorted(set(addresses) - {own_address})
        return self._instances(asker, "private-ip-address", own_address, others, vpc=vpc)

    def _instances(
        self, asker: str, name: str, own: str, values: Sequence[str], *, vpc: str | None = None
    ) -> dict[str, Instance]:
        found: dict[str, Instance] = {}
        for batch in _batches(values, FILTER_VALUES - 2) or [()]:  # `own` and `vpc` count too
            if vpc is None:
                listed = describe_existing(lambda ids: self._describe(InstanceIds=ids), [own, *batch])
            else:
                filters = [{"Name": name, "Values": [own, *batch]}, {"Name": "vpc-id", "Values": [vpc]}]
                listed = self._describe(Filters=filters, MaxResults=1000)
            part = {listed_instance.id: listed_instance for listed_instance in listed}
            if asker not in part:
                raise Unknown(f"ec2 describe_instances: incomplete response: missing this instance ({asker})")
            found |= part
        return found

    def _describe(self, **arguments: Any) -> list[Instance]:
        return [read_instance(raw) for raw in self._descriptions(**arguments)]

    def _descriptions(self, **arguments: Any) -> list[Any]:
        reservations = self._listed("ec2", "describe_instances", "Reservations", **arguments)
        return [raw for reservation in reservations for raw in reservation["Instances"]]

    def image_build_times(self, ids: Iterable[str]) -> dict[str, datetime]:
        """Return when each instance's image was built, or its launch time if the image is gone."""
        times: dict[str, datetime] = {}
        for batch in _batches(sorted(ids), FILTER_VALUES):
            instances = describe_existing(lambda part: self._descriptions(InstanceIds=part), list(batch))
            used = [{"Name": "image-id", "Values": sorted({raw["ImageId"] for raw in instances})}]
            images = self._listed("ec2", "describe_images", "Images", Filters=used, IncludeDeprecated=True)
            built = {image["ImageId"]: build_time(image) for image in (images if instances else ())}
            times |= {raw["InstanceId"]: built.get(raw["ImageId"]) or raw["LaunchTime"] for raw in instances}
        return times

    def interrupted(self, ids: Iterable[str]) -> frozenset[str]:
        """Return the Spot Instances among `ids` that EC2 is reclaiming.

        Only the Spot request shows an interruption. The instance state remains running for two more minutes.
        """
        listed = partial(self._listed, "ec2", "describe_spot_instance_requests", "SpotInstanceRequests")
        found = set()
        # The filter spares parsing all other requests. The usual codes do not depend on its wildcards.
        codes = [*_USUAL_ENDINGS, *(f"{prefix}*" for prefix in ENDING_REQUESTS)]
        ending = {"Name": "status-code", "Values": codes}
        for batch in _batches(sorted(set(ids)), FILTER_VALUES - len(codes)):
            filters = [{"Name": "instance-id", "Values": list(batch)}, ending]
            for request in listed(Filters=filters, MaxResults=1000):
                if request["Status"]["Code"].startswith(ENDING_REQUESTS):
                    found.add(request["InstanceId"])
        return frozenset(found)

    def zone_ids(self) -> dict[ZoneName, ZoneId]:
        """Return zone IDs by name. Names are specific to an account; IDs are the same in all accounts."""
        response = self._call("ec2", "describe_availability_zones")
        zones = require_field(response, "AvailabilityZones", "ec2 describe_availability_zones")
        return {ZoneName(zone["ZoneName"]): ZoneId(zone["ZoneId"]) for zone in zones}

    def _listed(self, service: str, operation: str, field: str, **arguments: Any) -> Iterable[Any]:
        """Yield the entries in `field` of every page. A page is requested only when it is needed."""
        for page in self._pages(service, operation, arguments):
            yield from require_field(page, field, f"{service} {operation}")

    def _pages(self, service: str, operation: str, arguments: Mapping[str, Any]) -> Iterable[Any]:
        """A paginator would bypass `_call`, which reuses recent reads and recovers lost credentials."""
        more: dict[str, str] = {}
        while True:
            response = self._call(service, operation, **arguments, **more)
            yield response
            if not response.get("NextToken"):
                return
            more = {"NextToken": response["NextToken"]}


@cache
def _service_models() -> Any:
    """Return the loader that all clients of this process share. EC2's model alone takes about 30 MB."""
    return botocore.session.Session().get_component("data_loader")


def _batches(values: Sequence[str], size: int) -> list[Sequence[str]]:
    return [values[start : start + size] for start in range(0, len(values), size)]


def read_group(raw: Mapping[str, Any]) -> Group:
    """Parse one DescribeAutoScalingGroups entry. It contains zone names but no zone IDs."""
    policy = raw.get("InstanceLifecyclePolicy") or {}
    suspended = {
        entry["ProcessName"]: entry.get("SuspensionReason") or "no reason given"
        for entry in raw.get("SuspendedProcesses", [])
    }
    return Group(
        name=raw["AutoScalingGroupName"],
        desired=int(raw["DesiredCapacity"]),
        deleting=bool(raw.get("Status")),
        largest=int(raw["MaxSize"]),
        retains=(policy.get("RetentionTriggers") or {}).get("TerminateHookAbandon") == "retain",
        launches_nothing=suspended.get("Launch"),
        smallest=int(raw.get("MinSize", 0)),
        suspended=frozenset(suspended),
        zone_names=tuple(map(ZoneName, raw.get("AvailabilityZones", ()))),
        instances=tuple(
            GroupInstance(
                id=instance["InstanceId"],
                lifecycle=instance["LifecycleState"],
                healthy=instance["HealthStatus"].lower() == "healthy",
                zone_name=ZoneName(instance["AvailabilityZone"]),
                protected=bool(instance.get("ProtectedFromScaleIn")),
            )
            for instance in raw.get("Instances", [])
        ),
    )


def read_instance(raw: Mapping[str, Any]) -> Instance:
    """Parse one DescribeInstances entry. A terminating or terminated instance has no address."""
    state = raw["State"]["Name"]
    return Instance(
        id=raw["InstanceId"],
        state=state,
        address=raw.get("PrivateIpAddress") if state not in {"terminated", "shutting-down"} else None,
        zone_name=ZoneName(raw.get("Placement", {}).get("AvailabilityZone", "")),
    )
