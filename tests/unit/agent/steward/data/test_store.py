"""The inventories of a large cluster fit into one table item, and invalid input gives a clean error."""

import base64
import json
import random
import zlib
from contextlib import suppress
from unittest.mock import create_autospec

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.contract.inventory import LocalMount, MountKind, read_inventory
from quorate.contract.items import INVENTORY_ITEM
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import ConditionFailed
from quorate.swarm.cloud.inventory_store import InventoryStore, decode, encode
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.volume_marks import MARKS, MountClass, invalid_marks, marked_class

KEYS = st.sampled_from(["kind", "name", "services", "data", "replicated", "disposable", "from_specs"])
JSON = st.recursive(
    st.none() | st.integers() | st.text(), lambda x: st.lists(x) | st.dictionaries(KEYS, x), max_leaves=8
)


def test_volume_lists_of_a_thousand_nodes_are_stored_and_oversized_ones_truncated():
    draw = random.Random(1)

    def volumes(count, length):
        names = (draw.randbytes(length).hex() for _ in range(count))
        return NodeInventory(tuple(LocalMount(MountKind.VOLUME, name, ("db",)) for name in names))

    nodes = {f"i-{draw.getrandbits(68):017x}": volumes(5, 8) for _ in range(1000)}
    document = encode({**nodes, "i-large": volumes(3000, 100)})
    stored = decode(document)
    assert len(document) < 400_000 and stored.pop("i-large").truncated and stored == nodes


def test_saving_volume_lists_with_a_stale_epoch_names_the_table_item_to_delete():
    aws = create_autospec(Aws, instance=True)
    aws.put_item.side_effect = ConditionFailed("the condition failed")
    with pytest.raises(ConditionFailed, match=f"delete the item {INVENTORY_ITEM} from table shop"):
        InventoryStore(aws, "shop").save({}, epoch=1)


@pytest.mark.slow
@given(st.text() | JSON.map(lambda value: json.dumps({"schema": 1, "mounts": value, "nodes": value})))
def test_any_stored_volume_list_is_parsed_or_raises_value_error(text):
    with suppress(ValueError):
        assert all(isinstance(mount, LocalMount) for mount in read_inventory(text))
    for document in (text, base64.b64encode(zlib.compress(text.encode())).decode()):
        with suppress(ValueError):
            assert all(isinstance(inventory, NodeInventory) for inventory in decode(document).values())


@given(st.dictionaries(st.sampled_from(list(MARKS)), st.text() | st.text("/*?[]!-,a ")))
def test_an_invalid_volume_label_never_makes_data_deletable(labels):
    found = marked_class(LocalMount(MountKind.BIND, "/a"), {"Labels": labels})
    assert found is MountClass.DATA or not invalid_marks(labels)
