"""The leader's access to the volume registry, and to the nodes' grants and responses."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cached_property

from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.node_reports import EXPIRES, KEEP_SECONDS
from quorate.contract.volume_grants import Grants, Mounts, grants_item, mounts_item
from quorate.contract.volume_requests import VOLUME_REQUEST_ITEM, VolumeRequest
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.table import NO_ITEM, ItemCalls, when


class VolumeTable(CoordinationTable):
    """`own_arn` returns the ARN of any instance of the cluster."""

    def __init__(self, aws: ItemCalls, table: str, own_arn: Callable[[], str]) -> None:
        super().__init__(aws, table)
        self._own_arn = own_arn

    @cached_property
    def _arn_prefix(self) -> str:
        return self._own_arn().rpartition("/")[0]

    def read_registry(self) -> VolumeRegistry | None:
        return self.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)

    def read_request(self) -> VolumeRequest | None:
        return self.read_item(VOLUME_REQUEST_ITEM, VolumeRequest.from_json)

    def write_registry(self, registry: VolumeRegistry, replaces: int) -> bool:
        """Replace the revision `replaces`, where 0 stands for no item. Return False if it has changed."""
        condition = when("#number = :replaces", replaces=replaces) if replaces else when(NO_ITEM)
        return self.write(VOLUMES_ITEM, condition, number=registry.revision, document=registry.to_json())

    def read_grants(self, instances: Iterable[str]) -> dict[str, Grants]:
        """Return the valid grants of these instances."""
        items = {grants_item(f"{self._arn_prefix}/{instance}"): instance for instance in instances}
        return self.read_valid(items, Grants.from_json)

    def write_grants(self, instance: str, grants: Grants, now: float) -> bool:
        """Replace an instance's grants, unless they are from a later revision. Only empty grants expire."""
        condition = when(f"{NO_ITEM} OR #number <= :revision", revision=grants.revision)
        expiry = {} if grants.grants else {EXPIRES: int(now) + KEEP_SECONDS}
        item = grants_item(f"{self._arn_prefix}/{instance}")
        return self.write(item, condition, number=grants.revision, document=grants.to_json(), **expiry)

    def read_mounts(self, instances: Iterable[str]) -> dict[str, Mounts]:
        """Return the valid responses of these instances."""
        items = {mounts_item(f"{self._arn_prefix}/{instance}"): instance for instance in instances}
        return self.read_valid(items, Mounts.from_json)
