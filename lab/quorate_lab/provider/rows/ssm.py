"""The lab's Pulumi resource type for SSM parameters. `valueWo` is never stored in Pulumi state."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE: Final = ("ParameterNotFound",)


class Parameter(ResourceType):
    token = "aws:ssm/parameter:Parameter"
    page = PAGE + "ssm_parameter"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_ssm_parameter schema: name is ForceNew"),
        "description": Property(Shape.TEXT),
        "type": Property(Shape.TEXT, required=True),
        "keyId": Property(Shape.TEXT, computed=True),
        "value": Property(Shape.TEXT),
        "valueWo": Property(Shape.TEXT, write_only=True),
        "valueWoVersion": Property(Shape.WHOLE),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "version", "tier", "dataType", "hasValueWo"})
    name_property = "name"

    def check(self, inputs: Values) -> list[CheckFailure]:
        failures = []
        if ("value" in inputs) == ("valueWo" in inputs):
            failures.append(CheckFailure("value", "or valueWo is required, but not both"))
        if "valueWo" in inputs and "valueWoVersion" not in inputs:
            failures.append(
                CheckFailure("valueWoVersion", "is required beside valueWo: a change of it writes the value")
            )
        if inputs.get("type") == "SecureString" and "keyId" not in inputs:
            failures.append(
                CheckFailure("keyId", "is required for a SecureString: name the key that protects the value")
            )
        return failures

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        response = aws.call(
            "ssm", "put_parameter", **self._put(inputs), Tags=tag_list(inputs.get("tags", {}))
        )
        return Created(inputs["name"], self._outputs(aws, inputs["name"], response, inputs), finished=True)

    def fresh(self, new: Values, changed: list[str]) -> set[str]:
        return {"version"} if set(changed) - {"tags"} else set()

    @staticmethod
    def _put(inputs: Values) -> dict[str, Any]:
        value = "value" if "value" in inputs else "valueWo"
        return pick(inputs, Name="name", Description="description", Type="type", KeyId="keyId", Value=value)

    @staticmethod
    def _outputs(aws: AwsClients, name: str, found: dict[str, Any], inputs: Values) -> Values:
        arn = aws.arn("ssm", f"parameter/{name.removeprefix('/')}")
        version = found["Version"]
        tier = found.get("Tier", "Standard")
        is_write_only = "value" not in inputs
        return {"arn": arn, "version": version, "tier": tier, "dataType": "text", "hasValueWo": is_write_only}

    def _seen(self, aws: AwsClients, name: str) -> dict[str, Any] | None:
        # Avoid GetParameter, whose response would contain the value.
        filters = [{"Key": "Name", "Option": "Equals", "Values": [name]}]
        found = aws.call("ssm", "describe_parameters", ParameterFilters=filters)["Parameters"]
        return found[0] if found else None

    @staticmethod
    def _tags(aws: AwsClients, name: str) -> dict[str, str]:
        response = aws.call("ssm", "list_tags_for_resource", ResourceType="Parameter", ResourceId=name)
        return tag_map(response["TagList"])

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self._seen(aws, id_)
        if found is None:
            return None
        outputs = self._outputs(aws, id_, found, inputs)
        if "value" in inputs:
            outputs["value"] = aws.call("ssm", "get_parameter", Name=id_, WithDecryption=True)["Parameter"][
                "Value"
            ]
        return outputs | {
            "name": found["Name"],
            "description": found.get("Description", ""),
            "type": found["Type"],
            "keyId": found.get("KeyId"),
            "tags": self._tags(aws, id_),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        outputs: Values = {}
        if set(change.names) - {"tags"}:
            # PutParameter always writes a value. The official provider has the write-only value only when its
            # version changes. Otherwise it sends an empty one, which AWS rejects. It sends the description
            # and key only if they have changed (resourceParameterUpdate in
            # internal/service/ssm/parameter.go).
            new = change.new if "valueWoVersion" in change.names else {**change.new, "valueWo": ""}
            unchanged = {"description", "keyId"} - set(change.names)
            arguments = self._put({name: value for name, value in new.items() if name not in unchanged})
            response = aws.call("ssm", "put_parameter", **arguments, Overwrite=True)
            outputs = self._outputs(aws, id_, response, change.new)
        before = change.old.get("tags", {})
        after = change.new.get("tags", {})
        target = {"ResourceType": "Parameter", "ResourceId": id_}
        removed = [name for name in before if name not in after]
        if removed:
            aws.call("ssm", "remove_tags_from_resource", TagKeys=removed, **target)
        if after != before and after:
            aws.call("ssm", "add_tags_to_resource", Tags=tag_list(after), **target)
        return outputs

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("ssm", "delete_parameter", GONE, Name=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = self._seen(aws, inputs["name"])
        matches = found and self._tags(aws, inputs["name"]) == inputs.get("tags", {})
        return [inputs["name"]] if matches else []
