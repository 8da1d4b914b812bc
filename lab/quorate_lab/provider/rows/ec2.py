"""Shared helpers for the lab's EC2 resource types in Pulumi: tags and lookup by ID."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import ResourceType
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

CLIENT_TOKEN_TAG: Final = "quorate:intent"
"""The tag that lets a run find an unnamed resource after a crash. Reads omit it."""

TAGS: Final = Property(Shape.TEXT_MAP)
PAGE: Final = "https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/"


def tag_list(tags: Mapping[str, str]) -> list[dict[str, str]]:
    """Convert a tag map to the Key/Value list that most AWS services accept."""
    return [{"Key": key, "Value": value} for key, value in tags.items()]


def tag_map(tags: list[dict[str, str]] | None) -> dict[str, str]:
    """Convert AWS's list of tags to a map, omitting tags that AWS or the lab added itself."""
    return {
        tag["Key"]: tag["Value"]
        for tag in tags or []
        if not tag["Key"].startswith("aws:") and tag["Key"] != CLIENT_TOKEN_TAG
    }


class Ec2Row(ResourceType):
    """The base class for taggable EC2 resource types that one Describe call reads."""

    kind: ClassVar[str]
    """The resource's name in TagSpecifications and ARNs."""
    describe: ClassVar[tuple[str, str, str]]
    """The Describe operation, its parameter for IDs, and the name of the list in its response."""
    absent: ClassVar[tuple[str, ...]]
    """The error codes of a resource that does not exist."""

    def tagged(self, inputs: Values, client_token: str | None = None) -> dict[str, Any]:
        """Build the TagSpecifications argument for the EC2 call that creates this resource."""
        tags = dict(inputs.get("tags", {}))
        if client_token:
            tags[CLIENT_TOKEN_TAG] = client_token
        return {"TagSpecifications": [{"ResourceType": self.kind, "Tags": tag_list(tags)}]} if tags else {}

    def seen(self, aws: AwsClients, id_: str) -> dict[str, Any] | None:
        """Return AWS's description of an EC2 resource, or None if it does not exist."""
        operation, ids, result_key = self.describe
        response = aws.lookup("ec2", operation, self.absent, **{ids: [id_]})
        resources = response[result_key] if response else []
        return resources[0] if resources else None

    def arn(self, aws: AwsClients, owner: str, id_: str) -> str:
        """Build an EC2 resource's ARN, using the account that owns it."""
        return f"arn:{aws.partition}:ec2:{aws.region}:{owner}:{self.kind}/{id_}"

    def where(self, aws: AwsClients, **filters: str) -> list[dict[str, Any]]:
        """Return this type's EC2 resources that match the filters. `_` in a filter name becomes `-`."""
        operation, _, result_key = self.describe
        aws_filters = [{"Name": name.replace("_", "-"), "Values": [value]} for name, value in filters.items()]
        resources: list[dict[str, Any]] = aws.call("ec2", operation, Filters=aws_filters)[result_key]
        return resources

    def marked(self, aws: AwsClients, client_token: str) -> list[dict[str, Any]]:
        """Return the EC2 resources that are tagged with this idempotency token from their creation."""
        operation, _, result_key = self.describe
        aws_filters = [{"Name": f"tag:{CLIENT_TOKEN_TAG}", "Values": [client_token]}]
        resources: list[dict[str, Any]] = aws.call("ec2", operation, Filters=aws_filters)[result_key]
        return resources


def retag(aws: AwsClients, id_: str, old: Values, new: Values) -> None:
    """Update an EC2 resource's tags to match its new Pulumi inputs."""
    before, after = old.get("tags", {}), new.get("tags", {})
    removed = [{"Key": key} for key in before if key not in after]
    changed = {key: value for key, value in after.items() if before.get(key) != value}
    if removed:
        aws.call("ec2", "delete_tags", Resources=[id_], Tags=removed)
    if changed:
        aws.call("ec2", "create_tags", Resources=[id_], Tags=tag_list(changed))
