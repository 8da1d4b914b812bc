"""The client that reads and writes the items of a cluster's DynamoDB table, for nodes and operators."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any, TypeVar

from quorate.contract.items import DOCUMENT, ITEM_KEY
from quorate.contract.node_reports import EXPIRES, KEEP_SECONDS
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import ConditionFailed, require_field

_T = TypeVar("_T")

Item = Mapping[str, Any]
Condition = tuple[str, dict[str, str], dict[str, Any]]
"""A condition expression, with its attribute names and values."""

NO_ITEM = "attribute_not_exists(id)"
BATCH_ITEMS = 100  # the BatchGetItem limit
ACCOUNTED = {"ReturnConsumedCapacity": "TOTAL"}
"""Requests ConsumedCapacity, the only response field that confirms a write or the absence of an item."""
KINDS = {"S": "a string", "N": "a number", "L": "a list"}
"""Readable names of DynamoDB attribute types, for error messages."""


class ItemCalls:
    """DynamoDB's item operations. Reads are consistent, and an unconfirmed call raises Unknown.

    A subclass supplies the credentials, and raises ConditionFailed if a condition is not met.
    """

    _retries_partial_reads = False

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        raise NotImplementedError

    def get_item(self, table: str, key: str) -> dict[str, Any] | None:
        """Return an item, or None if it does not exist."""
        response = self._confirmed("get_item", TableName=table, Key=_key(key), ConsistentRead=True)
        item: dict[str, Any] | None = response.get("Item")
        return item

    def get_items(self, table: str, keys: Sequence[str]) -> dict[str, dict[str, Any]]:
        """Return the existing items among `keys` by ID."""
        call = "dynamodb batch_get_item"
        found = []
        unread = list(map(_key, keys))
        while batch := unread[:BATCH_ITEMS]:
            request = {table: {"Keys": batch, "ConsistentRead": True}}
            response = self._confirmed("batch_get_item", RequestItems=request)
            found += require_field(response, "Responses", call).get(table, [])
            # Items that DynamoDB left out because of throttling must not be mistaken for absent ones.
            skipped = response.get("UnprocessedKeys", {}).get(table, {}).get("Keys", [])
            if skipped and (len(skipped) == len(batch) or not self._retries_partial_reads):
                raise Unknown(
                    f"{call}: incomplete response: unprocessed keys remain after {len(found)} items"
                )
            unread = unread[BATCH_ITEMS:] + skipped
        return {item[ITEM_KEY]["S"]: item for item in found}

    def put_item(
        self,
        table: str,
        item: Item,
        condition: str | None,
        names: Mapping[str, str] | None = None,
        values: Mapping[str, Any] | None = None,
    ) -> None:
        """Write an entire item."""
        self._confirmed("put_item", TableName=table, Item=dict(item), **_expression(condition, names, values))

    def delete_item(self, table: str, key: str, condition: Condition) -> None:
        self._confirmed("delete_item", TableName=table, Key=_key(key), **_expression(*condition))

    def set_attributes(self, table: str, key: str, attributes: Mapping[str, Any]) -> None:
        """Set the given attributes and preserve all others, creating the item if necessary."""
        self._confirmed(
            "update_item",
            TableName=table,
            Key=_key(key),
            UpdateExpression="SET " + ", ".join(f"#{name} = :{name}" for name in attributes),
            ExpressionAttributeNames={f"#{name}": name for name in attributes},
            ExpressionAttributeValues={f":{name}": value for name, value in attributes.items()},
        )

    def _confirmed(self, operation: str, **arguments: Any) -> Any:
        response = self._call("dynamodb", operation, **arguments, **ACCOUNTED)
        require_field(response, "ConsumedCapacity", f"dynamodb {operation}")
        return response


class Table:
    """The items of one table. All methods raise Unknown if an AWS call fails.

    A conditional write returns whether its condition was met.
    """

    def __init__(self, aws: ItemCalls, table: str) -> None:
        self.aws = aws
        self.table = table

    def get(self, name: str) -> Item | None:
        """Return an item's attributes, or None if it does not exist."""
        return self.aws.get_item(self.table, name)

    def get_many(self, names: Sequence[str]) -> Mapping[str, Item]:
        """Return the attributes of each item that exists."""
        return self.aws.get_items(self.table, names)

    def read_item(self, name: str, parse: Callable[[str], _T]) -> _T | None:
        """Parse an item's document, or return None if the item does not exist."""
        return parse_item(name, self.get(name), parse)

    def read_valid(
        self, names: Mapping[str, str], parse: Callable[[str], _T], attribute: str = DOCUMENT
    ) -> dict[str, _T]:
        """Parse items that any node may have written, and skip the malformed ones.

        `names` maps each item's ID to its key in the result.
        """
        found = {}
        for name, item in self.get_many(list(names)).items():
            with suppress(Unknown, ValueError):
                found[names[name]] = parse(attribute_value(item, attribute, "S"))
        return found

    def write(self, name: str, condition: Condition | None = None, /, **attributes: Any) -> bool:
        """Replace an item with these attributes, such as `document`."""
        return self._put({**_key(name), **typed(**attributes)}, condition)

    def write_fenced(self, name: str, document: str, epoch: int) -> bool:
        """Write a leader's document, unless a leader with a later epoch has written the item."""
        condition = when(f"{NO_ITEM} OR #number <= :epoch", epoch=epoch)
        return self.write(name, condition, number=epoch, document=document)

    def write_expiring(self, name: str, document: str, now: float) -> None:
        """Write a node's own item, which DynamoDB deletes after KEEP_SECONDS."""
        self.write(name, document=document, **{EXPIRES: int(now) + KEEP_SECONDS})

    def swap(self, name: str, old: str | None, new: str | None) -> bool:
        """Replace the document `old` with `new`, where None stands for no item."""
        condition = when(NO_ITEM) if old is None else when("#document = :old", old=old)
        return self.delete(name, condition) if new is None else self.write(name, condition, document=new)

    def delete(self, name: str, condition: Condition) -> bool:
        with suppress(ConditionFailed):
            self.aws.delete_item(self.table, name, condition)
            return True
        return False

    def _put(self, item: Item, condition: Condition | None) -> bool:
        with suppress(ConditionFailed):
            self.aws.put_item(self.table, item, *(condition or (None,)))
            return True
        return False


def when(expression: str, **values: Any) -> Condition:
    """Return a condition in which `#name` is that attribute, and `:name` is that keyword argument."""
    names = {placeholder: placeholder[1:] for placeholder in re.findall(r"#\w+", expression)}
    return expression, names, {f":{name}": value for name, value in typed(**values).items()}


def typed(**values: str | int | tuple[str, ...]) -> dict[str, Any]:
    """Convert values to DynamoDB's notation."""
    return {name: _typed_value(value) for name, value in values.items()}


def parse_item(name: str, item: Item | None, parse: Callable[[str], _T]) -> _T | None:
    """Parse the document of an item that was read, if it exists. Raises Unknown if it has no document."""
    if item is None:
        return None
    try:
        document = attribute_value(item, DOCUMENT, "S")
    except ValueError as error:
        raise invalid_item(name, error) from error
    return parse(document)


def attribute_value(item: Item, name: str, kind: str) -> Any:
    """Return a typed attribute's value. Raises ValueError if it is missing or has the wrong type."""
    attribute = item.get(name)
    if not isinstance(attribute, Mapping) or kind not in attribute:
        found = "missing" if attribute is None else "of the wrong type"
        raise ValueError(f"attribute {name} is {found}, expected {KINDS[kind]}")
    return attribute[kind]


def invalid_item(name: str, error: Exception) -> Unknown:
    return Unknown(f"{name}: invalid table item: {error}. Revert any manual edits to the item")


def _typed_value(value: str | int | tuple[str, ...]) -> dict[str, Any]:
    if isinstance(value, tuple):
        return {"L": list(map(_typed_value, value))}
    return {"S": value} if isinstance(value, str) else {"N": str(value)}


def _key(name: str) -> dict[str, Any]:
    return {ITEM_KEY: {"S": name}}


def _expression(
    condition: str | None, names: Mapping[str, str] | None, values: Mapping[str, Any] | None
) -> dict[str, Any]:
    arguments = {
        "ConditionExpression": condition,
        "ExpressionAttributeNames": dict(names or {}),
        "ExpressionAttributeValues": dict(values or {}),
    }
    return {name: value for name, value in arguments.items() if value}
