"""The lab's Pulumi resource type for lifecycle hooks on existing Auto Scaling groups."""

from __future__ import annotations

from typing import Any, ClassVar

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE = ("ValidationError",)
"""AWS's code for a group or a hook that does not exist."""


class LifecycleHook(ResourceType):
    """A lifecycle hook. Its ID is its name, and its Auto Scaling group is a property."""

    token = "aws:autoscaling/lifecycleHook:LifecycleHook"
    page = PAGE + "autoscaling_lifecycle_hook"
    properties: ClassVar = {
        "name": Property(
            Shape.TEXT, computed=True, replaces="aws_autoscaling_lifecycle_hook schema: name is ForceNew"
        ),
        "autoscalingGroupName": Property(Shape.TEXT, required=True),
        "lifecycleTransition": Property(Shape.TEXT, required=True),
        "defaultResult": Property(Shape.TEXT, computed=True),
        "heartbeatTimeout": Property(Shape.WHOLE),
    }
    name_property = "name"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        self._put(aws, inputs)
        return Created(inputs["name"], self._seen(aws, inputs["name"], inputs) or {}, finished=True)

    @staticmethod
    def _put(aws: AwsClients, inputs: Values) -> None:
        """Create a lifecycle hook, or update the one of that name that its group was created with."""
        aws.call(
            "autoscaling",
            "put_lifecycle_hook",
            **pick(
                inputs,
                AutoScalingGroupName="autoscalingGroupName",
                LifecycleHookName="name",
                LifecycleTransition="lifecycleTransition",
                DefaultResult="defaultResult",
                HeartbeatTimeout="heartbeatTimeout",
            ),
        )

    @staticmethod
    def _seen(aws: AwsClients, name: str, inputs: Values) -> Values | None:
        group = inputs["autoscalingGroupName"]
        arguments: dict[str, Any] = {"AutoScalingGroupName": group, "LifecycleHookNames": [name]}
        response = aws.lookup("autoscaling", "describe_lifecycle_hooks", GONE, **arguments)
        if not response or not response["LifecycleHooks"]:
            return None
        hook = response["LifecycleHooks"][0]
        return {
            "name": hook["LifecycleHookName"],
            "autoscalingGroupName": group,
            "lifecycleTransition": hook["LifecycleTransition"],
            "defaultResult": hook["DefaultResult"],
            "heartbeatTimeout": hook["HeartbeatTimeout"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        if not inputs:
            # Import IDs have the official provider's format: <group>/<hook>.
            group, _, id_ = id_.rpartition("/")
            inputs = {"autoscalingGroupName": group}
        return self._seen(aws, id_, inputs)

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        self._put(aws, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        names = {"AutoScalingGroupName": inputs["autoscalingGroupName"], "LifecycleHookName": id_}
        aws.lookup("autoscaling", "delete_lifecycle_hook", GONE, **names)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        seen = self._seen(aws, inputs["name"], inputs)
        matches = seen and all(seen[name] == inputs.get(name, seen[name]) for name in seen)
        return [inputs["name"]] if matches else []
