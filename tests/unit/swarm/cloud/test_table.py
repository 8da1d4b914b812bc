"""Batch reads of the table client, and the rule that no other module calls DynamoDB's item operations."""

import re

import pytest

from quorate.errors import Unknown
from quorate.resources import PACKAGE
from quorate.swarm.cloud.table import ItemCalls, Table

NAMES = {f"report#{number}": str(number) for number in range(250)}


class ThrottledTable(ItemCalls):
    """Returns at most `capacity` items per call. The document of an item is its number."""

    def __init__(self, capacity, *, retries):
        self.capacity, self._retries_partial_reads = capacity, retries

    def _call(self, service, operation, RequestItems, **_):
        keys = RequestItems["shop"]["Keys"]
        assert 0 < len(keys) <= 100, "BatchGetItem rejects any other number of keys"
        items = [{**key, "document": {"S": NAMES[key["id"]["S"]]}} for key in keys[: self.capacity]]
        unprocessed = {"shop": {"Keys": keys[self.capacity :]}} if keys[self.capacity :] else {}
        return {"ConsumedCapacity": [], "Responses": {"shop": items}, "UnprocessedKeys": unprocessed}


@pytest.mark.parametrize(("capacity", "retries"), [(100, False), (30, True)])
def test_a_dynamodb_batch_read_returns_every_item(capacity, retries):
    table = Table(ThrottledTable(capacity, retries=retries), "shop")
    assert table.read_valid(NAMES, int) == {number: int(number) for number in NAMES.values()}
    assert table.read_valid({}, int) == {}


@pytest.mark.parametrize(("capacity", "retries"), [(99, False), (0, True)])
def test_unprocessed_dynamodb_items_are_never_reported_as_absent(capacity, retries):
    with pytest.raises(Unknown, match="incomplete response"):
        Table(ThrottledTable(capacity, retries=retries), "shop").read_valid(NAMES, int)


def test_only_the_table_client_module_accesses_the_coordination_tables_items():
    call = re.compile(r"\.(batch_get|get|put|update|delete)_items?\(")
    callers = {
        str(file.relative_to(PACKAGE)) for file in PACKAGE.rglob("*.py") if call.search(file.read_text())
    }
    # Stack recovery checks whether an interrupted update created an item, in any table of the stack.
    recovery = "project/adopt/created_resources.py"
    # This script runs on the leader, whose agent may be of another release.
    script = "deploy/read/pin_setting.py"
    assert callers == {"swarm/cloud/table.py", recovery, script}
