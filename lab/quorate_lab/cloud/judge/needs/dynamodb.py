"""List the IAM permissions that DynamoDB calls need, on the table and the partition keys they access.

Source: "Using IAM policy conditions for fine-grained access control" (DynamoDB): dynamodb:LeadingKeys are
the partition keys; a Scan has none. Transactions need the permission of each of their actions.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from quorate.contract.items import ITEM_KEY
from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

LEADING_KEYS = "dynamodb:LeadingKeys"

_ITEM = {"GetItem": "Key", "DeleteItem": "Key", "UpdateItem": "Key", "PutItem": "Item"}
"""For each action, the parameter that contains the item's key."""
_TRANSACTED = {
    "Get": "GetItem",
    "Put": "PutItem",
    "Update": "UpdateItem",
    "Delete": "DeleteItem",
    "ConditionCheck": "ConditionCheckItem",
}
_TABLE = frozenset(
    {
        "DescribeTable",
        "DeleteTable",
        "UpdateTable",
        "DescribeTimeToLive",
        "UpdateTimeToLive",
        "DescribeContinuousBackups",
        "UpdateContinuousBackups",
        "CreateBackup",
    }
)
_PARTIQL_CALLS = {
    "ExecuteStatement": None,
    "BatchExecuteStatement": "Statements",
    "ExecuteTransaction": "TransactStatements",
}
"""For each action, the parameter that lists its statements, or None if the call is a single statement."""
_PARTIQL = {
    "SELECT": "PartiQLSelect",
    "INSERT": "PartiQLInsert",
    "UPDATE": "PartiQLUpdate",
    "DELETE": "PartiQLDelete",
    "EXISTS": "PartiQLSelect",
}


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that a DynamoDB call needs, or None if it is not supported."""
    action = call.action
    parameters = call.parameters
    if action in _ITEM:
        return [_items(call, action, call.text("TableName"), [parameters.get(_ITEM[action])])]
    if action in _TABLE:
        return [call.needs(call.name, _table(call, call.text("TableName")))]
    if action in _PARTIQL_CALLS:
        list_name = _PARTIQL_CALLS[action]
        return _partiql(call, parameters.get(list_name) if list_name else [parameters])
    handler = _HANDLERS.get(action)
    return handler(call) or None if handler else None


def _scan(call: JudgedCall) -> list[AccessRequest]:
    return [_items(call, "Scan", call.text("TableName"), [])]


def _batches(call: JudgedCall) -> list[AccessRequest]:
    tables = _mapping(call.parameters.get("RequestItems"))
    return [_items(call, call.action, table, _batch(requests)) for table, requests in tables.items()]


def _tables(call: JudgedCall) -> list[AccessRequest]:
    return [call.needs("dynamodb:ListTables", "*")]


def _items(call: JudgedCall, action: str, table: str | None, items: Iterable[Any]) -> AccessRequest:
    hash_key = call.account.hash_key(call.region, table.rpartition("/")[2]) if table else None
    keys = dict.fromkeys(value for item in items for value in _leading(item, hash_key))
    return _keyed(call, action, _table(call, table), keys)


def _keyed(call: JudgedCall, action: str, resource: str | None, keys: Iterable[str]) -> AccessRequest:
    return call.needs(f"dynamodb:{action}", resource, [(LEADING_KEYS, list(keys))], [LEADING_KEYS])


def _table(call: JudgedCall, table: str | None) -> str | None:
    if table is None or table.startswith("arn:"):
        return table
    return call.arn("dynamodb", f"table/{table}")


def _leading(item: Any, hash_key: str | None) -> list[str]:
    """Return a DynamoDB item's partition key value. For a missing table, assume Quorate's key name."""
    return [str(value) for value in _mapping(_mapping(item).get(hash_key or ITEM_KEY)).values()]


def _batch(requests: Any) -> list[Any]:
    if isinstance(requests, list):
        writes = [_mapping(request) for request in requests]
        return [
            next(iter(_mapping(request).values()), None) for write in writes for request in write.values()
        ]
    keys = _mapping(requests).get("Keys", [])
    return keys if isinstance(keys, list) else []


def _transaction(call: JudgedCall) -> list[AccessRequest]:
    needed = []
    steps = call.parameters.get("TransactItems")
    for step in steps if isinstance(steps, list) else []:
        for kind, request in _mapping(step).items():
            fields = _mapping(request)
            table = fields.get("TableName")
            item = fields.get("Key", fields.get("Item"))
            needed.append(_items(call, _TRANSACTED.get(kind, kind), str(table), [item]))
    return needed


def _partiql(call: JudgedCall, holders: Any) -> list[AccessRequest] | None:
    """Return the IAM permission for each PartiQL statement, based only on its first keyword."""
    needed = []
    for holder in holders if isinstance(holders, list) else []:
        keyword = re.match(r"\s*(\w+)", str(_mapping(holder).get("Statement", "")))
        action = _PARTIQL.get(keyword[1].upper()) if keyword else None
        if action is None:
            return None
        needed.append(call.needs(f"dynamodb:{action}", None))
    return needed or None


def _query(call: JudgedCall) -> list[AccessRequest]:
    table = call.text("TableName")
    name = table.rpartition("/")[2] if table else ""
    hash_key = call.account.hash_key(call.region, name)
    resource = _table(call, table)
    index = call.text("IndexName")
    if index:
        # An index has another partition key than its table.
        return [_keyed(call, "Query", f"{resource}/index/{index}", [])]
    names = _mapping(call.parameters.get("ExpressionAttributeNames"))
    values = _mapping(call.parameters.get("ExpressionAttributeValues"))
    keys = []
    for left, right in re.findall(r"([#\w]+)\s*=\s*(:\w+)", call.text("KeyConditionExpression") or ""):
        if names.get(left, left) == hash_key:
            keys += [str(value) for value in _mapping(values.get(right)).values()]
    return [_keyed(call, "Query", resource, keys)]


def _mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, dict) else {}


_HANDLERS = {
    "BatchGetItem": _batches,
    "BatchWriteItem": _batches,
    "ListTables": _tables,
    "Query": _query,
    "Scan": _scan,
    "TransactGetItems": _transaction,
    "TransactWriteItems": _transaction,
}
