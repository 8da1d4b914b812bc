"""The lab's Pulumi resource type for Data Lifecycle Manager policies that snapshot tagged EBS volumes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

_GONE: Final = ("ResourceNotFoundException",)
_CREATE_RULE: Final = {
    "cronExpression": Property(Shape.TEXT),
    "interval": Property(Shape.WHOLE),
    "intervalUnit": Property(Shape.TEXT, computed=True),
    "times": Property(Shape.TEXT, computed=True),
}
_RETAIN_RULE: Final = {
    "count": Property(Shape.WHOLE),
    "interval": Property(Shape.WHOLE),
    "intervalUnit": Property(Shape.TEXT),
}
_SCHEDULE: Final = {
    "name": Property(Shape.TEXT, required=True),
    "copyTags": Property(Shape.FLAG, computed=True),
    "tagsToAdd": Property(Shape.TEXT_MAP),
    "createRule": Property(Shape.BLOCK, required=True, fields=_CREATE_RULE),
    "retainRule": Property(Shape.BLOCK, required=True, fields=_RETAIN_RULE),
}
_DETAILS: Final = {
    "policyType": Property(Shape.TEXT, default="EBS_SNAPSHOT_MANAGEMENT"),
    "resourceTypes": Property(Shape.TEXTS),
    "targetTags": Property(Shape.TEXT_MAP),
    "schedules": Property(Shape.BLOCKS, fields=_SCHEDULE),
}


class LifecyclePolicy(ResourceType):
    token = "aws:dlm/lifecyclePolicy:LifecyclePolicy"
    page = PAGE + "dlm_lifecycle_policy"
    properties: ClassVar = {
        "description": Property(Shape.TEXT, required=True),
        "executionRoleArn": Property(Shape.TEXT, required=True),
        "state": Property(Shape.TEXT, default="ENABLED"),
        "policyDetails": Property(Shape.BLOCK, required=True, fields=_DETAILS),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        tags = {"Tags": inputs["tags"]} if inputs.get("tags") else {}
        policy_id = aws.call("dlm", "create_lifecycle_policy", **_request(inputs), **tags)["PolicyId"]
        return Created(policy_id, {"arn": aws.arn("dlm", f"policy/{policy_id}")}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        response = aws.lookup("dlm", "get_lifecycle_policy", _GONE, PolicyId=id_)
        if response is None:
            return None
        policy = response["Policy"]
        return {
            "arn": policy["PolicyArn"],
            "description": policy["Description"],
            "executionRoleArn": policy["ExecutionRoleArn"],
            "state": policy["State"],
            "policyDetails": _from_api(_DETAILS, policy["PolicyDetails"]),
            "tags": policy.get("Tags", {}),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        aws.call("dlm", "update_lifecycle_policy", PolicyId=id_, **_request(change.new))
        arn = aws.arn("dlm", f"policy/{id_}")
        tags = change.new.get("tags", {})
        if removed := [key for key in change.old.get("tags", {}) if key not in tags]:
            aws.call("dlm", "untag_resource", ResourceArn=arn, TagKeys=removed)
        if tags and "tags" in change.names:
            aws.call("dlm", "tag_resource", ResourceArn=arn, Tags=tags)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("dlm", "delete_lifecycle_policy", _GONE, PolicyId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [
            policy["PolicyId"]
            for policy in aws.call("dlm", "get_lifecycle_policies")["Policies"]
            if (policy["Description"], policy.get("Tags", {}))
            == (inputs["description"], inputs.get("tags", {}))
        ]


def _request(inputs: Values) -> dict[str, Any]:
    return pick(inputs, Description="description", ExecutionRoleArn="executionRoleArn") | {
        "State": inputs.get("state", "ENABLED"),
        "PolicyDetails": _to_api(_DETAILS, inputs["policyDetails"]),
    }


def _member(name: str) -> str:
    return name[0].upper() + name[1:]


def _to_api(fields: Mapping[str, Property], block: Values) -> dict[str, Any]:
    def convert(name: str, value: Any) -> Any:
        match fields[name].kind:
            case Shape.BLOCK:
                return _to_api(fields[name].fields, value)
            case Shape.BLOCKS:
                return [_to_api(fields[name].fields, item) for item in value]
            case Shape.TEXT_MAP:
                return [{"Key": key, "Value": text} for key, text in value.items()]
        return [value] if name == "times" else value

    return {_member(name): convert(name, value) for name, value in block.items()}


def _from_api(fields: Mapping[str, Property], structure: Mapping[str, Any]) -> Values:
    def convert(name: str, value: Any) -> Any:
        match fields[name].kind:
            case Shape.BLOCK:
                return _from_api(fields[name].fields, value)
            case Shape.BLOCKS:
                return [_from_api(fields[name].fields, item) for item in value]
            case Shape.TEXT_MAP:
                return tag_map(value)
        return value[0] if name == "times" else value

    return {name: convert(name, structure[_member(name)]) for name in fields if _member(name) in structure}
