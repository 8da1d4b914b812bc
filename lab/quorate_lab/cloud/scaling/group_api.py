"""Handle the Auto Scaling API requests that moto lacks or does not validate."""

from __future__ import annotations

from typing import Any, ClassVar

from moto.autoscaling.exceptions import AutoscalingClientError, ValidationError
from moto.autoscaling.responses import AutoScalingResponse
from moto.core.exceptions import ServiceException
from moto.core.responses import ActionResult, EmptyResult
from moto.ec2.exceptions import EC2ClientError

from quorate_lab.cloud.scaling.choice import Purchase
from quorate_lab.cloud.scaling.group import ReconciledGroup
from quorate_lab.cloud.scaling.group_backend import GroupBackend, check_target_groups
from quorate_lab.cloud.scaling.hooks import Hook
from quorate_lab.cloud.scaling.instance_launch import LaunchFailed, version_of

_PLAIN = {
    "DefaultInstanceWarmup": "default_instance_warmup",
    "MaxInstanceLifetime": "max_instance_lifetime",
    "CapacityRebalance": "capacity_rebalance",
    "TerminationPolicies": "termination_policies",
    "DefaultCooldown": "default_cooldown",
    "HealthCheckType": "health_check_type",
    "HealthCheckGracePeriod": "health_check_grace_period",
    "NewInstancesProtectedFromScaleIn": "new_instances_protected_from_scale_in",
    "InstanceMaintenancePolicy": "instance_maintenance_policy",
    "InstanceLifecyclePolicy": "instance_lifecycle_policy",
}
"""Parameters that are stored and returned unchanged."""


class _WithoutInstances:
    """A group for moto's serializer, which omits attributes that are None."""

    instances = None

    def __init__(self, group: ReconciledGroup) -> None:
        self._group = group

    def __getattr__(self, name: str) -> Any:
        return getattr(self._group, name)


class GroupApi(AutoScalingResponse):
    """moto's Auto Scaling actions, and those that the lab adds or replaces."""

    @property
    def autoscaling_backend(self) -> GroupBackend:
        backend = super().autoscaling_backend
        assert isinstance(backend, GroupBackend)
        return backend

    # groups

    def create_auto_scaling_group(self) -> ActionResult:
        name = self._get_param("AutoScalingGroupName")
        if name in self.autoscaling_backend.autoscaling_groups:
            raise AutoscalingClientError(
                "AlreadyExists",
                f"AutoScalingGroup by this name already exists - A group with the name {name} already exists",
            )
        min_size = self._get_int_param("MinSize")
        max_size = self._get_int_param("MaxSize")
        desired = self._get_int_param("DesiredCapacity")
        _check_bounds(min_size, max_size, min_size if desired is None else desired)
        hooks = self._get_param("LifecycleHookSpecificationList", [])
        for parameters in hooks:
            Hook(name, parameters)
        try:
            result = super().create_auto_scaling_group()
        except EC2ClientError as error:
            raise _invalid_template(error) from None
        group = self.autoscaling_backend.group(name)
        try:
            self._check_template(group)
            check_target_groups(group, group.target_group_arns)
        except ServiceException:
            del self.autoscaling_backend.autoscaling_groups[name]
            raise
        group.health_check_grace_period = self._get_int_param("HealthCheckGracePeriod", 0)
        self._store_plain(group)
        for parameters in hooks:
            self.autoscaling_backend.put_hook(name, parameters)
        return result

    def describe_auto_scaling_groups(self) -> ActionResult:
        """Describe groups, honouring `IncludeInstances`, which moto ignores."""
        result: Any = super().describe_auto_scaling_groups().result
        if self._get_bool_param("IncludeInstances", True):
            return ActionResult(result)
        groups = [_WithoutInstances(group) for group in result["AutoScalingGroups"]]
        return ActionResult({**result, "AutoScalingGroups": groups})

    def update_auto_scaling_group(self) -> ActionResult:
        group = self.autoscaling_backend.group(self._get_param("AutoScalingGroupName"))
        min_size = self._get_int_param("MinSize", group.min_size)
        max_size = self._get_int_param("MaxSize", group.max_size)
        desired = self._get_int_param("DesiredCapacity")
        if desired is None:
            desired = max(min_size or 0, min(group.desired_capacity or 0, max_size or 0))
        _check_bounds(min_size, max_size, desired)
        group._set_azs_and_vpcs(
            self._get_param("AvailabilityZones", []), self._get_param("VPCZoneIdentifier"), update=True
        )
        self._replace_template(group)
        group.min_size = min_size
        group.max_size = max_size
        group.set_desired_capacity(desired)
        self._store_plain(group)
        return EmptyResult()

    def _replace_template(self, group: ReconciledGroup) -> None:
        template = self._get_param("LaunchTemplate")
        policy = self._get_param("MixedInstancesPolicy")
        if not template and not policy:
            return
        before = (group.ec2_launch_template, group.launch_template_version, group.mixed_instances_policy)
        group.mixed_instances_policy = policy
        try:
            group._set_launch_configuration("", template or {}, policy)
            self._check_template(group)
        except EC2ClientError as error:
            group.ec2_launch_template, group.launch_template_version, group.mixed_instances_policy = before
            raise _invalid_template(error) from None
        except ServiceException:
            group.ec2_launch_template, group.launch_template_version, group.mixed_instances_policy = before
            raise
        group.next_launch = 0.0

    def _check_template(self, group: ReconciledGroup) -> None:
        if group.ec2_launch_template is None:
            raise ValidationError("The lab's groups are made from launch templates only")
        try:
            version_of(group, Purchase())
        except LaunchFailed as failure:
            raise ValidationError(str(failure)) from None

    def _store_plain(self, group: ReconciledGroup) -> None:
        for parameter, attribute in _PLAIN.items():
            value = self._get_param(parameter)
            if value is not None:
                setattr(group, attribute, value)

    def delete_auto_scaling_group(self) -> ActionResult:
        self.autoscaling_backend.delete_auto_scaling_group(
            self._get_param("AutoScalingGroupName"), force=bool(self._get_bool_param("ForceDelete", False))
        )
        return EmptyResult()

    def describe_scaling_activities(self) -> ActionResult:
        activities = self.autoscaling_backend.activities(
            self._get_param("AutoScalingGroupName"), self._get_param("ActivityIds", [])
        )
        return ActionResult(self._page("Activities", activities, 100))

    def _page(self, key: str, items: list[Any], default_size: int) -> dict[str, Any]:
        page_size = self._get_int_param("MaxRecords", default_size)
        start = int(self._get_param("NextToken") or 0)
        next_token = str(start + page_size) if len(items) > start + page_size else None
        return {key: items[start : start + page_size], "NextToken": next_token}

    # warm pools

    def describe_warm_pool(self) -> ActionResult:
        group = self.autoscaling_backend.group(self._get_param("AutoScalingGroupName"))
        return ActionResult(
            {
                "WarmPoolConfiguration": group.warm_pool,
                **self._page("Instances", list(group.warm_instances), 50),
            }
        )

    def delete_warm_pool(self) -> ActionResult:
        self.autoscaling_backend.delete_warm_pool(
            self._get_param("AutoScalingGroupName"), force=bool(self._get_bool_param("ForceDelete", False))
        )
        return EmptyResult()

    # hooks

    def put_lifecycle_hook(self) -> ActionResult:
        self.autoscaling_backend.put_hook(self._get_param("AutoScalingGroupName"), self._get_params())
        return EmptyResult()

    def complete_lifecycle_action(self) -> ActionResult:
        self.autoscaling_backend.complete_lifecycle_action(
            group=self._get_param("AutoScalingGroupName"),
            hook=self._get_param("LifecycleHookName"),
            result=self._get_param("LifecycleActionResult"),
            token=self._get_param("LifecycleActionToken"),
            instance_id=self._get_param("InstanceId"),
        )
        return EmptyResult()

    def record_lifecycle_action_heartbeat(self) -> ActionResult:
        self.autoscaling_backend.record_heartbeat(
            group=self._get_param("AutoScalingGroupName"),
            hook=self._get_param("LifecycleHookName"),
            token=self._get_param("LifecycleActionToken"),
            instance_id=self._get_param("InstanceId"),
        )
        return EmptyResult()

    # instances

    def set_instance_health(self) -> ActionResult:
        self.autoscaling_backend.set_instance_health(
            self._get_param("InstanceId"),
            self._get_param("HealthStatus"),
            respect_grace=bool(self._get_bool_param("ShouldRespectGracePeriod", True)),
        )
        return EmptyResult()

    def terminate_instance_in_auto_scaling_group(self) -> ActionResult:
        activity = self.autoscaling_backend.terminate_in_group(
            self._get_param("InstanceId"),
            decrement=bool(self._get_bool_param("ShouldDecrementDesiredCapacity", False)),
        )
        return ActionResult({"Activity": activity})


class GroupUrls:
    """Auto Scaling's URL patterns and handlers, in the form that moto expects from a backend."""

    url_bases: ClassVar[list[str]] = [r"https?://autoscaling\.(.+)\.amazonaws\.com"]
    url_paths: ClassVar[dict[str, Any]] = {"{0}/$": GroupApi.dispatch}


def _invalid_template(error: EC2ClientError) -> ValidationError:
    return ValidationError(f"You must use a valid fully-formed launch template. {error.message}")


def _check_bounds(min_size: int | None, max_size: int | None, desired: int | None) -> None:
    low = min_size or 0
    high = max_size or 0
    capacity = desired or 0
    if low > high:
        raise ValidationError(f"Max bound, {high}, must be greater than or equal to min bound, {low}")
    if not low <= capacity <= high:
        raise ValidationError(
            f"Desired capacity:{capacity} must be between the specified min size:{low} and max size:{high}"
        )
