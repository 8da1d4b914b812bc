"""The lab's Pulumi resource type for EC2 placement groups."""

from __future__ import annotations

from typing import Any, ClassVar

from quorate_lab.provider.row import Created, InputChange, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


class PlacementGroup(Ec2Row):
    """A placement group. As in the official provider, its ID is its name. Tagging uses EC2's group ID."""

    token = "aws:ec2/placementGroup:PlacementGroup"
    page = PAGE + "placement_group"
    kind = "placement-group"
    describe = ("describe_placement_groups", "GroupNames", "PlacementGroups")
    absent = ("InvalidPlacementGroup.Unknown",)
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_placement_group schema: name is ForceNew"),
        "strategy": Property(
            Shape.TEXT, required=True, replaces="aws_placement_group schema: strategy is ForceNew"
        ),
        "spreadLevel": Property(
            Shape.TEXT, computed=True, replaces="aws_placement_group schema: spread_level is ForceNew"
        ),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "placementGroupId"})
    name_property = "name"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        group = aws.call(
            "ec2",
            "create_placement_group",
            **pick(inputs, GroupName="name", Strategy="strategy", SpreadLevel="spreadLevel"),
            **self.tagged(inputs),
        )["PlacementGroup"]
        return Created(group["GroupName"], self._outputs(group), finished=True)

    @staticmethod
    def _outputs(group: dict[str, Any]) -> Values:
        return {
            "arn": group["GroupArn"],
            "placementGroupId": group["GroupId"],
            "spreadLevel": group["SpreadLevel"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        group = self.seen(aws, id_)
        if group is None:
            return None
        return self._outputs(group) | {
            "name": id_,
            "strategy": group["Strategy"],
            "tags": tag_map(group.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        (group,) = aws.call("ec2", "describe_placement_groups", GroupNames=[id_])["PlacementGroups"]
        retag(aws, group["GroupId"], change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("ec2", "delete_placement_group", self.absent, GroupName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        group = self.seen(aws, inputs["name"])
        return [inputs["name"]] if group and tag_map(group.get("Tags")) == inputs.get("tags", {}) else []
