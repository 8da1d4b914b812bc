"""The lab's Pulumi resource type for Auto Scaling groups, created together with their lifecycle hooks."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.durations import seconds
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait
from quorate_lab.provider.rows.ec2 import PAGE
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused

DISTRIBUTION: Final = {
    "onDemandAllocationStrategy": "OnDemandAllocationStrategy",
    "onDemandBaseCapacity": "OnDemandBaseCapacity",
    "onDemandPercentageAboveBaseCapacity": "OnDemandPercentageAboveBaseCapacity",
    "spotAllocationStrategy": "SpotAllocationStrategy",
    "spotInstancePools": "SpotInstancePools",
    "spotMaxPrice": "SpotMaxPrice",
}
HOOK: Final = {
    "name": "LifecycleHookName",
    "lifecycleTransition": "LifecycleTransition",
    "defaultResult": "DefaultResult",
    "heartbeatTimeout": "HeartbeatTimeout",
}
SPECIFICATION: Final = {"launchTemplateId": "LaunchTemplateId", "version": "Version"}
TEMPLATE: Final = {"id": "LaunchTemplateId", "version": "Version"}
OVERRIDE: Final = {"instanceType": "InstanceType", "weightedCapacity": "WeightedCapacity"}
PLAIN: Final = {
    "minSize": "MinSize",
    "maxSize": "MaxSize",
    "desiredCapacity": "DesiredCapacity",
    "capacityRebalance": "CapacityRebalance",
    "healthCheckType": "HealthCheckType",
    "healthCheckGracePeriod": "HealthCheckGracePeriod",
    "defaultInstanceWarmup": "DefaultInstanceWarmup",
    "terminationPolicies": "TerminationPolicies",
}
"""Properties that are passed to AWS unchanged, on both create and update."""
RETENTION: Final = {"terminateHookAbandon": "TerminateHookAbandon"}
WARM_POOL: Final = {
    "poolState": "PoolState",
    "minSize": "MinSize",
    "maxGroupPreparedCapacity": "MaxGroupPreparedCapacity",
}


def _to_aws(names: dict[str, str], block: Values) -> dict[str, Any]:
    return {names[name]: value for name, value in block.items()}


def _from_aws(names: dict[str, str], outputs: dict[str, Any]) -> Values:
    return {name: outputs[key] for name, key in names.items() if key in outputs}


def _text(*names: str) -> dict[str, Property]:
    return {name: Property(Shape.TEXT) for name in names}


POLICY: Final = Property(
    Shape.BLOCK,
    computed=True,
    fields={
        "instancesDistribution": Property(
            Shape.BLOCK,
            computed=True,
            fields={
                **_text("onDemandAllocationStrategy", "spotAllocationStrategy", "spotMaxPrice"),
                "onDemandBaseCapacity": Property(Shape.WHOLE),
                "onDemandPercentageAboveBaseCapacity": Property(Shape.WHOLE),
                "spotInstancePools": Property(Shape.WHOLE),
            },
        ),
        "launchTemplate": Property(
            Shape.BLOCK,
            required=True,
            fields={
                "launchTemplateSpecification": Property(
                    Shape.BLOCK, required=True, fields=_text("launchTemplateId", "version")
                ),
                "overrides": Property(Shape.BLOCKS, fields=_text("instanceType", "weightedCapacity")),
            },
        ),
    },
)


class Group(ResourceType):
    token = "aws:autoscaling/group:Group"
    page = PAGE + "autoscaling_group"
    properties: ClassVar = {
        "name": Property(
            Shape.TEXT, computed=True, replaces="aws_autoscaling_group schema: name is ForceNew"
        ),
        "minSize": Property(Shape.WHOLE, required=True),
        "maxSize": Property(Shape.WHOLE, required=True),
        "desiredCapacity": Property(Shape.WHOLE, computed=True),
        "vpcZoneIdentifiers": Property(Shape.TEXT_SET, computed=True),
        "launchTemplate": Property(Shape.BLOCK, fields=_text("id", "version")),
        "mixedInstancesPolicy": POLICY,
        "initialLifecycleHooks": Property(
            Shape.BLOCK_SET,
            replaces="initial_lifecycle_hooks: aws_autoscaling_group schema, ForceNew",
            fields={
                "name": Property(Shape.TEXT, required=True),
                "lifecycleTransition": Property(Shape.TEXT, required=True),
                "defaultResult": Property(Shape.TEXT),
                "heartbeatTimeout": Property(Shape.WHOLE),
            },
        ),
        "instanceLifecyclePolicy": Property(
            Shape.BLOCK,
            fields={"retentionTriggers": Property(Shape.BLOCK, fields=_text("terminateHookAbandon"))},
        ),
        "warmPool": Property(
            Shape.BLOCK,
            fields={
                **_text("poolState"),
                "minSize": Property(Shape.WHOLE),
                "maxGroupPreparedCapacity": Property(Shape.WHOLE),
            },
        ),
        "forceDeleteWarmPool": Property(Shape.FLAG, default=False),
        "capacityRebalance": Property(Shape.FLAG, default=False),
        "suspendedProcesses": Property(Shape.TEXT_SET),
        "healthCheckType": Property(Shape.TEXT, computed=True),
        "healthCheckGracePeriod": Property(Shape.WHOLE, default=300),
        "defaultInstanceWarmup": Property(Shape.WHOLE),
        "waitForCapacityTimeout": Property(Shape.TEXT, default="10m"),
        "forceDelete": Property(Shape.FLAG, default=False),
        # AWS reports "Default" if the program sets no policy. The official provider omits that value.
        "terminationPolicies": Property(Shape.TEXTS, default=["Default"]),
        "tags": Property(
            Shape.BLOCK_SET,
            fields={
                "key": Property(Shape.TEXT, required=True),
                "value": Property(Shape.TEXT, required=True),
                "propagateAtLaunch": Property(Shape.FLAG, required=True),
            },
        ),
    }
    outputs = frozenset({"arn", "availabilityZones"})
    name_property = "name"

    def check(self, inputs: Values) -> list[CheckFailure]:
        failures = []
        if ("launchTemplate" in inputs) == ("mixedInstancesPolicy" in inputs):
            failures.append(
                CheckFailure("launchTemplate", "exactly one of launchTemplate and mixedInstancesPolicy")
            )
        min_size = inputs.get("minSize")
        max_size = inputs.get("maxSize")
        if isinstance(min_size, int) and isinstance(max_size, int) and min_size > max_size:
            failures.append(CheckFailure("minSize", f"is {min_size}, more than maxSize {max_size}"))
        timeout = inputs.get("waitForCapacityTimeout")
        if isinstance(timeout, str) and seconds(timeout) is None:
            failures.append(
                CheckFailure("waitForCapacityTimeout", f'is "{timeout}", not a duration such as 10m or 0')
            )
        return failures

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        hooks = [_to_aws(HOOK, hook) for hook in inputs.get("initialLifecycleHooks", [])]
        aws.call(
            "autoscaling",
            "create_auto_scaling_group",
            AutoScalingGroupName=inputs["name"],
            Tags=self._tags(inputs["name"], inputs),
            **self._arguments(inputs, [*inputs, "healthCheckGracePeriod"]),
            **({"LifecycleHookSpecificationList": hooks} if hooks else {}),
        )
        return Created(inputs["name"])

    @staticmethod
    def _tags(name: str, inputs: Values) -> list[dict[str, Any]]:
        return [
            {
                "ResourceId": name,
                "ResourceType": "auto-scaling-group",
                "Key": tag["key"],
                "Value": tag["value"],
                "PropagateAtLaunch": tag["propagateAtLaunch"],
            }
            for tag in inputs.get("tags", [])
        ]

    def _arguments(self, inputs: Values, names: list[str]) -> dict[str, Any]:
        # The official provider always sends its default grace period of 300 s. AWS's default is 0.
        values = {name: inputs.get(name, self.properties[name].default) for name in names if name in PLAIN}
        arguments = {PLAIN[name]: value for name, value in values.items() if value is not None}
        if "vpcZoneIdentifiers" in names and inputs.get("vpcZoneIdentifiers"):
            arguments["VPCZoneIdentifier"] = ",".join(inputs["vpcZoneIdentifiers"])
        if "launchTemplate" in names and inputs.get("launchTemplate"):
            arguments["LaunchTemplate"] = _to_aws(TEMPLATE, inputs["launchTemplate"])
        if "instanceLifecyclePolicy" in names:
            # AWS keeps omitted settings, so removing the policy requires sending the default.
            triggers = {
                "terminateHookAbandon": "terminate",
                **inputs.get("instanceLifecyclePolicy", {}).get("retentionTriggers", {}),
            }
            arguments["InstanceLifecyclePolicy"] = {"RetentionTriggers": _to_aws(RETENTION, triggers)}
        if "mixedInstancesPolicy" in names and inputs.get("mixedInstancesPolicy"):
            policy = inputs["mixedInstancesPolicy"]
            template = policy["launchTemplate"]
            arguments["MixedInstancesPolicy"] = {
                "LaunchTemplate": {
                    "LaunchTemplateSpecification": _to_aws(
                        SPECIFICATION, template["launchTemplateSpecification"]
                    ),
                    "Overrides": [_to_aws(OVERRIDE, override) for override in template.get("overrides", [])],
                },
                "InstancesDistribution": _to_aws(DISTRIBUTION, policy.get("instancesDistribution", {})),
            }
        return arguments

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        self._suspend(aws, id_, {}, inputs)
        self._put_warm_pool(aws, id_, inputs)
        timeout = seconds(inputs.get("waitForCapacityTimeout", "10m")) or 0.0
        capacity = inputs.get("desiredCapacity", inputs["minSize"])
        if timeout and capacity:
            in_service = f"{capacity} instances of group {id_} in service"
            Wait(timeout).until(lambda: self._in_service(aws, id_) >= capacity, in_service)
        group = self._seen(aws, id_)
        return self._outputs(group) if group else {}

    @staticmethod
    def _suspend(aws: AwsClients, id_: str, old: Values, new: Values) -> None:
        before, after = (set(inputs.get("suspendedProcesses", ())) for inputs in (old, new))
        for call, processes in (("resume_processes", before - after), ("suspend_processes", after - before)):
            if processes:
                aws.call("autoscaling", call, AutoScalingGroupName=id_, ScalingProcesses=sorted(processes))

    @staticmethod
    def _put_warm_pool(aws: AwsClients, id_: str, inputs: Values) -> None:
        if warm := inputs.get("warmPool"):
            aws.call("autoscaling", "put_warm_pool", AutoScalingGroupName=id_, **_to_aws(WARM_POOL, warm))

    def _delete_warm_pool(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        """Delete the warm pool. Without forceDeleteWarmPool, first wait for its instances to terminate."""
        force = bool(inputs.get("forceDeleteWarmPool", False))
        if not force:
            zero_size = {"MinSize": 0, "MaxGroupPreparedCapacity": 0}
            aws.call("autoscaling", "put_warm_pool", AutoScalingGroupName=id_, **zero_size)
            wait.until(
                lambda: (
                    not aws.call("autoscaling", "describe_warm_pool", AutoScalingGroupName=id_)["Instances"]
                ),
                f"warm pool of group {id_} empty",
            )
        aws.call("autoscaling", "delete_warm_pool", AutoScalingGroupName=id_, ForceDelete=force)

    def _in_service(self, aws: AwsClients, id_: str) -> int:
        instances = (self._seen(aws, id_) or {}).get("Instances", [])
        return sum(
            instance["LifecycleState"] == "InService" and instance["HealthStatus"] == "Healthy"
            for instance in instances
        )

    @staticmethod
    def _outputs(group: dict[str, Any]) -> Values:
        return {"arn": group["AutoScalingGroupARN"], "availabilityZones": group["AvailabilityZones"]}

    def _seen(self, aws: AwsClients, name: str) -> dict[str, Any] | None:
        groups = aws.call("autoscaling", "describe_auto_scaling_groups", AutoScalingGroupNames=[name])
        return groups["AutoScalingGroups"][0] if groups["AutoScalingGroups"] else None

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        group = self._seen(aws, id_)
        if group is None:
            return None
        template = group.get("LaunchTemplate")
        return self._outputs(group) | {
            **_from_aws(PLAIN, group),
            "name": group["AutoScalingGroupName"],
            "vpcZoneIdentifiers": [
                subnet for subnet in group.get("VPCZoneIdentifier", "").split(",") if subnet
            ],
            "launchTemplate": _from_aws(TEMPLATE, template) if template else {},
            "mixedInstancesPolicy": self._policy(group.get("MixedInstancesPolicy")),
            "suspendedProcesses": sorted(
                process["ProcessName"] for process in group.get("SuspendedProcesses", [])
            ),
            "warmPool": _from_aws(WARM_POOL, group.get("WarmPoolConfiguration") or {}),
            "instanceLifecyclePolicy": self._retention(group.get("InstanceLifecyclePolicy")),
            "tags": [
                {"key": tag["Key"], "value": tag["Value"], "propagateAtLaunch": tag["PropagateAtLaunch"]}
                for tag in group.get("Tags", [])
                if not tag["Key"].startswith("aws:")
            ],
        }

    @staticmethod
    def _retention(outputs: dict[str, Any] | None) -> Values:
        triggers = (outputs or {}).get("RetentionTriggers", {})
        # `terminate` is AWS's behavior without a policy.
        if triggers.get("TerminateHookAbandon", "terminate") == "terminate":
            return {}
        return {"retentionTriggers": _from_aws(RETENTION, triggers)}

    @staticmethod
    def _policy(outputs: dict[str, Any] | None) -> Values:
        if not outputs:
            return {}
        template = outputs["LaunchTemplate"]
        return {
            "instancesDistribution": _from_aws(DISTRIBUTION, outputs.get("InstancesDistribution", {})),
            "launchTemplate": {
                "launchTemplateSpecification": _from_aws(
                    SPECIFICATION, template["LaunchTemplateSpecification"]
                ),
                "overrides": [_from_aws(OVERRIDE, override) for override in template.get("Overrides", [])],
            },
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        arguments = self._arguments(change.new, change.names)
        if arguments:
            aws.call("autoscaling", "update_auto_scaling_group", AutoScalingGroupName=id_, **arguments)
        self._suspend(aws, id_, change.old, change.new)
        if "warmPool" in change.names and change.new.get("warmPool"):
            self._put_warm_pool(aws, id_, change.new)
        elif "warmPool" in change.names:
            self._delete_warm_pool(aws, id_, change.new, wait)
        if "tags" in change.names:
            self._retag(aws, id_, change.old, change.new)
        if "vpcZoneIdentifiers" in change.names:
            group = self._seen(aws, id_)
            return self._outputs(group) if group else {}
        return {}

    def fresh(self, new: Values, changed: list[str]) -> set[str]:
        return {"availabilityZones"} if "vpcZoneIdentifiers" in changed else set()

    def _retag(self, aws: AwsClients, id_: str, old: Values, new: Values) -> None:
        before = self._tags(id_, old)
        after = self._tags(id_, new)
        remaining = {tag["Key"] for tag in after}
        removed = [tag for tag in before if tag["Key"] not in remaining]
        added = [tag for tag in after if tag not in before]
        if removed:
            aws.call("autoscaling", "delete_tags", Tags=removed)
        if added:
            aws.call("autoscaling", "create_or_update_tags", Tags=added)

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        group = self._seen(aws, id_)
        if group is None:
            return
        if group.get("WarmPoolConfiguration"):
            self._delete_warm_pool(aws, id_, inputs, wait)
        if not inputs.get("forceDelete", False):
            self._drain(aws, id_, wait)
        wait.until(
            lambda: self._deleted(aws, id_, bool(inputs.get("forceDelete", False))), f"group {id_} deleted"
        )

    def _drain(self, aws: AwsClients, id_: str, wait: Wait) -> None:
        """Scale an Auto Scaling group to zero, and wait for its instances' termination hooks."""
        zero_size = {"MinSize": 0, "MaxSize": 0, "DesiredCapacity": 0}
        aws.call("autoscaling", "update_auto_scaling_group", AutoScalingGroupName=id_, **zero_size)
        wait.until(lambda: not (self._seen(aws, id_) or {}).get("Instances"), f"group {id_} empty")

    def _deleted(self, aws: AwsClients, id_: str, force: bool) -> bool:
        try:
            aws.call("autoscaling", "delete_auto_scaling_group", AutoScalingGroupName=id_, ForceDelete=force)
        except AwsRefused as error:
            if error.code in ("ResourceInUse", "ScalingActivityInProgress"):
                return False
            if self._seen(aws, id_) is not None:
                raise
        return True

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        group = self._seen(aws, inputs["name"])
        actual = {(tag["Key"], tag["Value"]) for tag in (group or {}).get("Tags", [])}
        expected = {(tag["key"], tag["value"]) for tag in inputs.get("tags", [])}
        return [inputs["name"]] if group and actual == expected else []
