"""Shared helpers for Elastic Load Balancing resources: ARNs as IDs, tags and attributes."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, ClassVar

from quorate_lab.provider.row import InputChange, ResourceType, Wait
from quorate_lab.provider.rows.ec2 import tag_list, tag_map
from quorate_lab.provider.schema import Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


class Elbv2Row(ResourceType):
    """The base class for load balancers, listeners and target groups, whose IDs are their ARNs."""

    kind: ClassVar[str]
    """The resource type as it appears in boto3 method names, such as `target_group`."""
    noun: ClassVar[str]
    """The resource type as it appears in parameters and responses, such as `TargetGroup`."""
    attributes: ClassVar[Mapping[str, str]] = {}
    """Maps each property that AWS stores as an attribute to its attribute key."""

    def described(self, aws: AwsClients, **which: Any) -> list[dict[str, Any]]:
        """Return AWS's descriptions of the selected load balancing resources, or an empty list."""
        absent = (f"{self.noun}NotFound", "LoadBalancerNotFound")
        found = aws.lookup("elbv2", f"describe_{self.kind}s", absent, **which)
        return list(found[f"{self.noun}s"]) if found else []

    def seen(self, aws: AwsClients, arn: str) -> dict[str, Any] | None:
        """Return AWS's description of a load balancing resource, or None if it does not exist."""
        return next(iter(self.described(aws, **{f"{self.noun}Arns": [arn]})), None)

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("elbv2", f"delete_{self.kind}", (f"{self.noun}NotFound",), **{f"{self.noun}Arn": id_})

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        arns = [resource[f"{self.noun}Arn"] for resource in self.described(aws, Names=[inputs["name"]])]
        return [arn for arn in arns if read_tags(aws, arn) == inputs.get("tags", {})]

    def attribute_texts(self, inputs: Values, names: Collection[str]) -> dict[str, str]:
        """Convert Pulumi properties to load balancing attribute strings, using defaults for omitted ones."""
        given = {name: inputs.get(name, self.properties[name].default) for name in self.attributes}
        return {
            self.attributes[name]: str(value).lower()
            for name, value in given.items()
            if name in names and value is not None
        }

    def write_attributes(self, aws: AwsClients, arn: str, texts: Mapping[str, str]) -> None:
        """Set attributes of a load balancer or target group. Makes no AWS call if there are none."""
        if texts:
            arguments = {f"{self.noun}Arn": arn}
            aws.call("elbv2", f"modify_{self.kind}_attributes", Attributes=tag_list(texts), **arguments)

    def read_attributes(self, aws: AwsClients, arn: str) -> dict[str, str]:
        """Return all attributes of a load balancer or target group, by AWS attribute key."""
        found = aws.call("elbv2", f"describe_{self.kind}_attributes", **{f"{self.noun}Arn": arn})
        return {attribute["Key"]: attribute.get("Value", "") for attribute in found["Attributes"]}

    def attribute_values(self, texts: Mapping[str, str]) -> Values:
        """Convert load balancing attributes from AWS to the corresponding Pulumi properties."""
        values: Values = {}
        for name, key in self.attributes.items():
            if key in texts:
                kind = self.properties[name].kind
                text = texts[key]
                values[name] = (
                    text == "true" if kind is Shape.FLAG else int(text) if kind is Shape.WHOLE else text
                )
        return values


def tags_argument(inputs: Values) -> dict[str, Any]:
    """Build the Tags argument of an AWS create call. It is omitted if empty, which AWS rejects."""
    return {"Tags": tag_list(inputs["tags"])} if inputs.get("tags") else {}


def read_tags(aws: AwsClients, arn: str) -> dict[str, str]:
    """Return the tags of a load balancer, listener or target group."""
    (found,) = aws.call("elbv2", "describe_tags", ResourceArns=[arn])["TagDescriptions"]
    return tag_map(found.get("Tags"))


def change_tags(aws: AwsClients, arn: str, change: InputChange) -> None:
    """Update a load balancing resource's tags to match its new Pulumi inputs."""
    before = change.old.get("tags", {})
    after = change.new.get("tags", {})
    if removed := [key for key in before if key not in after]:
        aws.call("elbv2", "remove_tags", ResourceArns=[arn], TagKeys=removed)
    if changed := {key: value for key, value in after.items() if before.get(key) != value}:
        aws.call("elbv2", "add_tags", ResourceArns=[arn], Tags=tag_list(changed))
