"""The lab's Pulumi resource types for target groups and their attachment to Auto Scaling groups."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS
from quorate_lab.provider.rows.elbv2 import Elbv2Row, change_tags, read_tags, tags_argument
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

HEALTH_CHECK: Final = {
    "HealthCheckProtocol": "protocol",
    "HealthCheckPort": "port",
    "HealthCheckPath": "path",
    "HealthCheckIntervalSeconds": "interval",
    "HealthCheckTimeoutSeconds": "timeout",
    "HealthyThresholdCount": "healthyThreshold",
    "UnhealthyThresholdCount": "unhealthyThreshold",
}
"""Maps AWS parameter names to `healthCheck` fields. The matcher is omitted, because AWS nests it."""
ENDS_CONNECTIONS: Final = "enableUnhealthyConnectionTermination"
ENDS_CONNECTIONS_KEY: Final = "target_health_state.unhealthy.connection_termination.enabled"


def _fixed(kind: Shape, name: str, **more: Any) -> Property:
    return Property(kind, replaces=f"aws_lb_target_group schema: {name} is ForceNew", **more)


class TargetGroup(Elbv2Row):
    token = "aws:lb/targetGroup:TargetGroup"
    page = PAGE + "lb_target_group"
    kind = "target_group"
    noun = "TargetGroup"
    properties: ClassVar = {
        "name": _fixed(Shape.TEXT, "name", computed=True),
        "vpcId": _fixed(Shape.TEXT, "vpc_id"),
        "targetType": _fixed(Shape.TEXT, "target_type", default="instance"),
        "protocol": _fixed(Shape.TEXT, "protocol"),
        "port": _fixed(Shape.WHOLE, "port"),
        "deregistrationDelay": Property(Shape.WHOLE, default=300),
        "connectionTermination": Property(Shape.FLAG, computed=True),
        "preserveClientIp": Property(Shape.FLAG_TEXT, computed=True),
        "proxyProtocolV2": Property(Shape.FLAG, default=False),
        "targetHealthStates": Property(
            Shape.BLOCKS, computed=True, fields={ENDS_CONNECTIONS: Property(Shape.FLAG, required=True)}
        ),
        "healthCheck": Property(
            Shape.BLOCK,
            computed=True,
            fields={
                "protocol": Property(Shape.TEXT, default="HTTP"),
                "port": Property(Shape.TEXT, default="traffic-port"),
                "path": Property(Shape.TEXT, computed=True),
                "matcher": Property(Shape.TEXT, computed=True),
                "interval": Property(Shape.WHOLE, default=30),
                "timeout": Property(Shape.WHOLE, computed=True),
                "healthyThreshold": Property(Shape.WHOLE, default=3),
                "unhealthyThreshold": Property(Shape.WHOLE, default=3),
            },
        ),
        "tags": TAGS,
    }
    attributes: ClassVar = {
        "deregistrationDelay": "deregistration_delay.timeout_seconds",
        "connectionTermination": "deregistration_delay.connection_termination.enabled",
        "preserveClientIp": "preserve_client_ip.enabled",
        "proxyProtocolV2": "proxy_protocol_v2.enabled",
    }
    outputs = frozenset({"arn"})
    name_property = "name"

    def check(self, inputs: Values) -> list[CheckFailure]:
        health = inputs.get("healthCheck")
        if not isinstance(health, dict) or health.get("protocol") != "TCP":
            return []
        return [
            CheckFailure(f"healthCheck.{name}", "cannot be set for a TCP check")
            for name in ("path", "matcher")
            if health.get(name)
        ]

    def _health_arguments(self, inputs: Values) -> dict[str, Any]:
        if "healthCheck" not in inputs:
            return {}
        defaults = {name: spec.default for name, spec in self.properties["healthCheck"].fields.items()}
        health = {name: value for name, value in (defaults | inputs["healthCheck"]).items() if value}
        matcher = {"Matcher": {"HttpCode": health["matcher"]}} if "matcher" in health else {}
        return pick(health, **HEALTH_CHECK) | matcher

    def attribute_texts(self, inputs: Values, names: Collection[str]) -> dict[str, str]:
        texts = super().attribute_texts(inputs, names)
        for state in inputs.get("targetHealthStates", ()) if "targetHealthStates" in names else ():
            texts[ENDS_CONNECTIONS_KEY] = str(state[ENDS_CONNECTIONS]).lower()
        return texts

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        (created,) = aws.call(
            "elbv2",
            "create_target_group",
            **pick(
                inputs, Name="name", VpcId="vpcId", TargetType="targetType", Protocol="protocol", Port="port"
            ),
            **self._health_arguments(inputs),
            **tags_argument(inputs),
        )["TargetGroups"]
        return Created(created["TargetGroupArn"], {"arn": created["TargetGroupArn"]})

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        self.write_attributes(aws, id_, self.attribute_texts(inputs, inputs))
        return {}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self.seen(aws, id_)
        if found is None:
            return None
        texts = self.read_attributes(aws, id_)
        terminates = texts.get(ENDS_CONNECTIONS_KEY)
        return {
            **self.attribute_values(texts),
            "arn": id_,
            "name": found["TargetGroupName"],
            "vpcId": found.get("VpcId"),
            "targetType": found["TargetType"],
            "protocol": found.get("Protocol"),
            "port": found.get("Port"),
            "targetHealthStates": None if terminates is None else [{ENDS_CONNECTIONS: terminates == "true"}],
            "healthCheck": {
                **{field: found.get(name, "") for name, field in HEALTH_CHECK.items()},
                "matcher": found.get("Matcher", {}).get("HttpCode", ""),
            },
            "tags": read_tags(aws, id_),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "healthCheck" in change.names:
            aws.call("elbv2", "modify_target_group", TargetGroupArn=id_, **self._health_arguments(change.new))
        self.write_attributes(aws, id_, self.attribute_texts(change.new, change.names))
        change_tags(aws, id_, change)
        return {}


class Attachment(ResourceType):
    """Attaches a target group to an Auto Scaling group. AWS has no ID for this, so one is generated."""

    token = "aws:autoscaling/attachment:Attachment"
    page = PAGE + "autoscaling_attachment"
    properties: ClassVar = {
        "autoscalingGroupName": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_autoscaling_attachment schema: autoscaling_group_name is ForceNew",
        ),
        "lbTargetGroupArn": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_autoscaling_attachment schema: lb_target_group_arn is ForceNew",
        ),
    }

    @staticmethod
    def _id(inputs: Values) -> str:
        return f"{inputs['autoscalingGroupName']}-{inputs['lbTargetGroupArn'].rpartition('/')[2]}"

    @staticmethod
    def _which(inputs: Values) -> dict[str, Any]:
        return {
            "AutoScalingGroupName": inputs["autoscalingGroupName"],
            "TargetGroupARNs": [inputs["lbTargetGroupArn"]],
        }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call("autoscaling", "attach_load_balancer_target_groups", **self._which(inputs))
        return Created(self._id(inputs), finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        if not inputs:
            # The official provider cannot import attachments either.
            return None
        name = inputs["autoscalingGroupName"]
        arn = inputs["lbTargetGroupArn"]
        found = aws.call("autoscaling", "describe_auto_scaling_groups", AutoScalingGroupNames=[name])
        attached = any(arn in group.get("TargetGroupARNs", ()) for group in found["AutoScalingGroups"])
        return {"autoscalingGroupName": name, "lbTargetGroupArn": arn} if attached else None

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        if self.read(aws, id_, inputs) is not None:
            aws.call("autoscaling", "detach_load_balancer_target_groups", **self._which(inputs))

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [self._id(inputs)] if self.read(aws, "", inputs) else []
