"""Read and write single documents in a cluster's table, with the operator's credentials."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any, TypeVar

from quorate.contract.items import DOCUMENT, ITEM_KEY
from quorate.operations.aws_errors import describe_missing_cluster
from quorate.operations.cluster.request_table import CALLS, RequestTable, asking
from quorate.swarm.cloud.aws import ACCOUNTED
from quorate.swarm.cloud.errors import require_field

T = TypeVar("T")


class Documents:
    """Items that consist of one string. All methods raise Unknown if an AWS call fails."""

    def __init__(self, table: RequestTable) -> None:
        self._table = table.names.table
        self._not_found = partial(describe_missing_cluster, table.session, table.cluster)
        self._dynamodb = table.session.client("dynamodb", config=CALLS)

    def read(self, name: str, parse: Callable[[str], T]) -> T | None:
        """Return the parsed document, or None if the item does not exist."""
        item = self._call("get_item", Key={ITEM_KEY: {"S": name}}, ConsistentRead=True).get("Item")
        return None if item is None else parse(item.get(DOCUMENT, {}).get("S", ""))

    def write(self, name: str, document: str) -> None:
        self._call("put_item", Item={ITEM_KEY: {"S": name}, DOCUMENT: {"S": document}})

    def swap(self, name: str, old: str | None, new: str | None) -> bool:
        """Replace `old` with `new`, where None is no item. Return False if the item is not `old`."""
        key = {ITEM_KEY: {"S": name}}
        condition: dict[str, Any] = {"ConditionExpression": "attribute_not_exists(id)"}
        if old is not None:
            condition = {
                "ConditionExpression": "#document = :old",
                "ExpressionAttributeNames": {"#document": DOCUMENT},
                "ExpressionAttributeValues": {":old": {"S": old}},
            }
        if new is None:
            return bool(self._call("delete_item", Key=key, **condition))
        return bool(self._call("put_item", Item={**key, DOCUMENT: {"S": new}}, **condition))

    def _call(self, operation: str, **arguments: Any) -> Any:
        """Return the response, or None if the condition failed."""
        action = f"dynamodb {operation} in {self._table}"
        with asking(action, self._not_found):
            try:
                response = getattr(self._dynamodb, operation)(TableName=self._table, **arguments, **ACCOUNTED)
            except self._dynamodb.exceptions.ConditionalCheckFailedException:
                return None
        require_field(response, "ConsumedCapacity", action)
        return response
