"""Read the desired cluster state: the plan and each pool's desired capacity.

The daemon reads moto directly, because a boto3 client would add half a second to `quorate lab status`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from quorate.contract.items import DOCUMENT, ITEM_KEY, PLAN_ITEM
from quorate.contract.plan import Plan, read_plan


@dataclass(frozen=True)
class DesiredCluster:
    """The provisioned cluster's desired state. `workers` is the sum of its pools' desired capacities."""

    plan: Plan
    workers: int

    @classmethod
    def of(cls, document: Mapping[str, Any]) -> DesiredCluster | None:
        """Build the desired cluster state from its plan and group sizes, or return None without a plan."""
        if document["plan"] is None:
            return None
        plan = read_plan(document["plan"])
        return cls(plan, sum(document["desired"].get(pool.group, 0) for pool in plan.pools))


def read_documents() -> dict[str, Any]:
    """Read the plan document and each group's desired capacity from moto. Works only inside the daemon."""
    from moto.autoscaling.models import autoscaling_backends
    from moto.dynamodb.models import dynamodb_backends
    from moto.dynamodb.models.dynamo_type import DynamoType

    key = DynamoType({"S": PLAN_ITEM})
    plan = None
    backend: Any
    for _account, _region, backend in dynamodb_backends.iter_backends():
        for table in list(backend.tables.values()):
            item = table.get_item(key) if table.hash_key_attr == ITEM_KEY else None
            if item is not None:
                plan = item.attrs[DOCUMENT].value
    desired: dict[str, int] = {}
    for _account, _region, backend in autoscaling_backends.iter_backends():
        desired |= {name: group.desired_capacity for name, group in list(backend.autoscaling_groups.items())}
    return {"plan": plan, "desired": desired}
