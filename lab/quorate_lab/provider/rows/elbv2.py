"""Shared helpers for Elastic Load Balancing resources: ARNs as IDs, tags and attributes."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, ClassVar

from quorate_lab.provider.row import InputChange, Row, Wait
from quorate_lab.provider.rows.ec2 import tag_list, tag_map
from quorate_lab.provider.schema import Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


class Elbv2Row(Row):
    """A row of a resource whose id is its ARN. AWS's calls for all three kinds are named alike."""

    kind: ClassVar[str]
    """Its name in calls, such as target_group."""
    noun: ClassVar[str]
    """Its name in arguments and answers, such as TargetGroup."""
    attributes: ClassVar[Mapping[str, str]] = {}
    """AWS's key of each property that is an attribute there."""

    def described(self, aws: AwsClients, **which: Any) -> list[dict[str, Any]]:
        """Returns those that AWS has of the ARNs or names in `which`."""
        absent = (f"{self.noun}NotFound", "LoadBalancerNotFound")
        found = aws.lookup("elbv2", f"describe_{self.kind}s", absent, **which)
        return list(found[f"{self.noun}s"]) if found else []

    def seen(self, aws: AwsClients, arn: str) -> dict[str, Any] | None:
        """Returns the resource as AWS describes it, None where it does not exist."""
        return next(iter(self.described(aws, **{f"{self.noun}Arns": [arn]})), None)

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("elbv2", f"delete_{self.kind}", (f"{self.noun}NotFound",), **{f"{self.noun}Arn": id_})

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        arns = [one[f"{self.noun}Arn"] for one in self.described(aws, Names=[inputs["name"]])]
        return [arn for arn in arns if read_tags(aws, arn) == inputs.get("tags", {})]

    def attribute_texts(self, inputs: Values, names: Collection[str]) -> dict[str, str]:
        """Returns these properties' attributes by AWS's keys, with defaults for absent ones."""
        given = {name: inputs.get(name, self.properties[name].default) for name in self.attributes}
        return {
            self.attributes[name]: str(value).lower()
            for name, value in given.items()
            if name in names and value is not None
        }

    def write_attributes(self, aws: AwsClients, arn: str, texts: Mapping[str, str]) -> None:
        """Sets these attributes, and makes no call without any."""
        if texts:
            which = {f"{self.noun}Arn": arn}
            aws.call("elbv2", f"modify_{self.kind}_attributes", Attributes=tag_list(texts), **which)

    def read_attributes(self, aws: AwsClients, arn: str) -> dict[str, str]:
        """Returns all attributes by AWS's keys."""
        found = aws.call("elbv2", f"describe_{self.kind}_attributes", **{f"{self.noun}Arn": arn})
        return {one["Key"]: one.get("Value", "") for one in found["Attributes"]}

    def attribute_values(self, texts: Mapping[str, str]) -> Values:
        """Converts AWS's attributes into the properties that stand for them."""
        values: Values = {}
        for name, key in self.attributes.items():
            if key in texts:
                kind, text = self.properties[name].kind, texts[key]
                values[name] = (
                    text == "true" if kind is Shape.FLAG else int(text) if kind is Shape.WHOLE else text
                )
        return values


def tags_argument(inputs: Values) -> dict[str, Any]:
    """Builds the Tags argument of a call that creates something; AWS takes no empty one."""
    return {"Tags": tag_list(inputs["tags"])} if inputs.get("tags") else {}


def read_tags(aws: AwsClients, arn: str) -> dict[str, str]:
    """Returns a resource's tags."""
    (found,) = aws.call("elbv2", "describe_tags", ResourceArns=[arn])["TagDescriptions"]
    return tag_map(found.get("Tags"))


def change_tags(aws: AwsClients, arn: str, change: InputChange) -> None:
    """Changes a resource's tags from the old inputs' to the new ones'."""
    before, after = change.old.get("tags", {}), change.new.get("tags", {})
    if gone := [key for key in before if key not in after]:
        aws.call("elbv2", "remove_tags", ResourceArns=[arn], TagKeys=gone)
    if fresh := {key: value for key, value in after.items() if before.get(key) != value}:
        aws.call("elbv2", "add_tags", ResourceArns=[arn], Tags=tag_list(fresh))
