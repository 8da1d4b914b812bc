"""Keeps the last inventories in the coordination table, so that a new leader knows unresponsive nodes."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Mapping
from dataclasses import asdict, replace

from quorate.contract.codec import convert, parse_object
from quorate.contract.inventory import SCHEMA
from quorate.contract.items import INVENTORY_ITEM
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import ConditionFailed
from quorate.swarm.cloud.table import Table
from quorate.swarm.state.inventories import NodeInventory

MAX_BYTES = 300_000  # DynamoDB limits an item to 400 KB
MAX_JSON_BYTES = 20_000_000
LISTS = ("data", "replicated", "disposable")


class InventoryStore(Table):
    """One compressed item for all nodes. Both methods raise what `Aws` raises."""

    def load(self) -> dict[str, NodeInventory]:
        try:
            return self.read_item(INVENTORY_ITEM, decode) or {}
        except ValueError as error:
            raise Unknown(f"{error}. Delete the item {INVENTORY_ITEM} from table {self.table}") from error

    def save(self, nodes: Mapping[str, NodeInventory], epoch: int) -> None:
        """Replace the item, unless a later leader has written it."""
        if not self.write_fenced(INVENTORY_ITEM, encode(nodes), epoch):
            raise ConditionFailed(
                "a newer leader has written them. If this persists, the epoch item was deleted or edited: "
                f"delete the item {INVENTORY_ITEM} from table {self.table}"
            )


def encode(nodes: Mapping[str, NodeInventory]) -> str:
    """Serialize the inventories, truncating the longest ones until the result fits into an item."""
    limit = max((len(inventory.mounts) for inventory in nodes.values()), default=0)
    while True:
        listed = {instance: asdict(_truncate(inventory, limit)) for instance, inventory in nodes.items()}
        text = json.dumps({"schema": SCHEMA, "nodes": listed}).encode()
        document = base64.b64encode(zlib.compress(text)).decode()
        if not limit or (len(document) <= MAX_BYTES and len(text) <= MAX_JSON_BYTES):
            return document
        limit //= 4


def decode(document: str) -> dict[str, NodeInventory]:
    """Parse the result of `encode`. Raises ValueError."""
    try:
        raw = parse_object(zlib.decompressobj().decompress(base64.b64decode(document), MAX_JSON_BYTES))
        if raw.get("schema") != SCHEMA:
            raise ValueError(f"expected schema {SCHEMA}")
        required = (*LISTS, "from_specs", "truncated")  # A default would hide data.
        nodes = convert(raw.get("nodes"), dict[str, object])
        return {instance: convert(node, NodeInventory, required) for instance, node in nodes.items()}
    except (zlib.error, ValueError) as error:
        raise ValueError(f"invalid stored inventories ({error!s:.80})") from error


def _truncate(inventory: NodeInventory, limit: int) -> NodeInventory:
    return replace(
        inventory,
        data=inventory.data[:limit],
        replicated=inventory.replicated[:limit],
        disposable=inventory.disposable[:limit],
        truncated=inventory.truncated or max(len(inventory.data), len(inventory.replicated)) > limit,
    )
