"""Spread placement groups, which moto lacks. The lab enforces the instance limit but has no racks.

Sources: EC2 API Reference, CreatePlacementGroup and DeletePlacementGroup. See
docs/maintainers/aws-assumptions.md for the limit.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from moto.core.responses import ActionResult, EmptyResult
from moto.ec2.exceptions import EC2ClientError
from moto.ec2.responses._base_response import EC2BaseResponse
from moto.ec2.utils import random_id

ID_PREFIX = "pg"
MAX_PER_ZONE = 7


class PlacementGroups:
    """The placement groups of one region. `ids` maps each group's name to its ID."""

    def __init__(self, backend: Any) -> None:
        self._backend = backend
        self.ids: dict[str, str] = {}

    def create(self, name: str, tags: dict[str, str]) -> None:
        """Create a placement group. Fails if the name is already in use."""
        if name in self.ids:
            raise EC2ClientError(
                "InvalidPlacementGroup.Duplicate", f"The placement group '{name}' already exists."
            )
        self.ids[name] = random_id(prefix=ID_PREFIX, size=17)
        self._backend.create_tags([self.ids[name]], tags)

    def describe(self, name: str) -> dict[str, Any]:
        """Return a placement group in the format of DescribePlacementGroups."""
        backend = self._backend
        id_ = self._id(name)
        owner = f"arn:{backend.partition}:ec2:{backend.region_name}:{backend.account_id}"
        return {
            "GroupName": name,
            "GroupId": id_,
            "GroupArn": f"{owner}:placement-group/{name}",
            "State": "available",
            "Strategy": "spread",
            "SpreadLevel": "rack",
            "Tags": [{"Key": key, "Value": value} for key, value in backend.tags.get(id_, {}).items()],
        }

    def delete(self, name: str) -> None:
        """Delete a placement group. Fails if it has an instance that is not terminated."""
        id_ = self._id(name)
        if any(instance.state != "terminated" for instance in self._instances(name)):
            raise EC2ClientError(
                "InvalidPlacementGroup.InUse",
                f"The placement group '{name}' is in use and may not be deleted.",
            )
        self._backend.tags.pop(id_, None)
        del self.ids[name]

    def require_room(self, name: str, zone_name: str, count: int) -> None:
        """Reject a launch if the group does not exist or would exceed its instance limit in the zone."""
        self._id(name)
        running = [
            instance
            for instance in self._instances(name)
            if instance.state == "running" and instance.placement.zone == zone_name
        ]
        if len(running) + count > MAX_PER_ZONE:
            raise EC2ClientError(
                "InsufficientInstanceCapacity",
                f"The placement group '{name}' has {MAX_PER_ZONE} running instances in {zone_name}.",
            )

    def _id(self, name: str) -> str:
        if name not in self.ids:
            raise EC2ClientError("InvalidPlacementGroup.Unknown", f"The placement group '{name}' is unknown.")
        return self.ids[name]

    def _instances(self, name: str) -> Iterator[Any]:
        for reservation in self._backend.reservations.values():
            yield from (
                instance for instance in reservation.instances if instance.placement.group_name == name
            )


class PlacementGroupApi(EC2BaseResponse):
    """The EC2 actions for placement groups. Unsupported strategies and filters are rejected."""

    def create_placement_group(self) -> ActionResult:
        if (self._get_param("Strategy"), self._get_param("SpreadLevel", "rack")) != ("spread", "rack"):
            raise EC2ClientError("InvalidParameterValue", "The lab's placement groups spread over racks.")
        groups = self.ec2_backend.placement_groups
        name = self._get_param("GroupName")
        groups.create(name, self._parse_tag_specification().get("placement-group", {}))
        return ActionResult({"PlacementGroup": groups.describe(name)})

    def describe_placement_groups(self) -> ActionResult:
        groups = self.ec2_backend.placement_groups
        filters = self._filters_from_querystring()
        if unknown := filters.keys() - {"group-name"}:
            raise EC2ClientError("InvalidParameterValue", f"The filter '{min(unknown)}' is invalid")
        names = self._get_param("GroupNames", []) or groups.ids
        described = [groups.describe(name) for name in names if name in filters.get("group-name", names)]
        return ActionResult({"PlacementGroups": described})

    def delete_placement_group(self) -> ActionResult:
        self.ec2_backend.placement_groups.delete(self._get_param("GroupName"))
        return EmptyResult()
