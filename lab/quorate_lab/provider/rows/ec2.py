"""Shared helpers for EC2 resources: tags and lookup by ID."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Row
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

CLIENT_TOKEN_TAG: Final = "quorate:intent"
"""Marks a resource without a name of its own, so that a run after a crash finds it. Reads leave it out."""

TAGS: Final = Property(Shape.TEXT_MAP)
PAGE: Final = "https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/"


def tag_list(tags: Mapping[str, str]) -> list[dict[str, str]]:
    """Converts tags to the list that most AWS services take."""
    return [{"Key": key, "Value": value} for key, value in tags.items()]


def tag_map(tags: list[dict[str, str]] | None) -> dict[str, str]:
    """Converts AWS's list of tags to a map, without the tags of AWS and of the lab."""
    return {
        tag["Key"]: tag["Value"]
        for tag in tags or []
        if not tag["Key"].startswith("aws:") and tag["Key"] != CLIENT_TOKEN_TAG
    }


class Ec2Row(Row):
    """A row of an EC2 resource that has tags and that the call `describe` reads."""

    kind: ClassVar[str]
    """The resource's name in TagSpecifications and ARNs."""
    describe: ClassVar[tuple[str, str, str]]
    """The operation that reads the resource, its argument for ids, and the list in its answer."""
    absent: ClassVar[tuple[str, ...]]
    """The error codes of a resource that does not exist."""

    def tagged(self, inputs: Values, client_token: str | None = None) -> dict[str, Any]:
        """Builds the TagSpecifications argument of the call that creates the resource."""
        tags = dict(inputs.get("tags", {}))
        if client_token:
            tags[CLIENT_TOKEN_TAG] = client_token
        return {"TagSpecifications": [{"ResourceType": self.kind, "Tags": tag_list(tags)}]} if tags else {}

    def seen(self, aws: AwsClients, id_: str) -> dict[str, Any] | None:
        """Returns the resource as AWS describes it, None where it does not exist."""
        operation, ids, answers = self.describe
        answer = aws.lookup("ec2", operation, self.absent, **{ids: [id_]})
        found = answer[answers] if answer else []
        return found[0] if found else None

    def arn(self, aws: AwsClients, owner: str, id_: str) -> str:
        """Builds the resource's ARN in its owner's account."""
        return f"arn:{aws.partition}:ec2:{aws.region}:{owner}:{self.kind}/{id_}"

    def where(self, aws: AwsClients, **filters: str) -> list[dict[str, Any]]:
        """Returns all resources of this kind that match the filters, whose names have _ for -."""
        operation, _, answers = self.describe
        wanted = [{"Name": name.replace("_", "-"), "Values": [value]} for name, value in filters.items()]
        found: list[dict[str, Any]] = aws.call("ec2", operation, Filters=wanted)[answers]
        return found

    def marked(self, aws: AwsClients, client_token: str) -> list[dict[str, Any]]:
        """Returns the resources that were created with this token."""
        operation, _, answers = self.describe
        wanted = [{"Name": f"tag:{CLIENT_TOKEN_TAG}", "Values": [client_token]}]
        found: list[dict[str, Any]] = aws.call("ec2", operation, Filters=wanted)[answers]
        return found


def retag(aws: AwsClients, id_: str, old: Values, new: Values) -> None:
    """Changes a resource's tags from the old inputs' to the new ones'."""
    before, after = old.get("tags", {}), new.get("tags", {})
    gone = [{"Key": key} for key in before if key not in after]
    fresh = {key: value for key, value in after.items() if before.get(key) != value}
    if gone:
        aws.call("ec2", "delete_tags", Resources=[id_], Tags=gone)
    if fresh:
        aws.call("ec2", "create_tags", Resources=[id_], Tags=tag_list(fresh))
