"""The leader's list of nodes, which operators can read without access to a node.

It is separate from the report, which commands poll and which changes more often. It is stored compressed:
1,000 nodes take about 75 KB.
"""

from __future__ import annotations

import base64
import zlib
from dataclasses import dataclass, replace

import msgspec

from quorate.contract.codec import SCHEMA, Record
from quorate.contract.items import REPORT_ITEM
from quorate.errors import Unknown

NODE_LIST_ITEM = f"{REPORT_ITEM}#nodes"
"""Written only by the leader's steward, on every change and about once a minute."""
LAG_SECONDS = 90.0
"""A list that is this much older than the report is no longer being written."""
MAX_BYTES = 300_000  # DynamoDB limits an item to 400 KB
_MAX_JSON_BYTES = 20_000_000


@dataclass(frozen=True)
class NodeLoad:
    """A node's running tasks, its capacity, and the reservations on it, in nanocores and bytes."""

    tasks: int = 0
    cpus: int = 0
    memory: int = 0
    reserved_cpus: int = 0
    reserved_memory: int = 0


@dataclass(frozen=True)
class ListedNode:
    """A swarm node. `instance`, `zone`, `slot` and `pool` are empty until the steward has labelled it.

    `state` and `availability` are Swarm's. `manager` is leader, reachable, unreachable or promoting, or empty
    for a worker. For `agent`, see `ReportedVersions`. `load` and `disk_percent` are None if unknown.
    """

    id: str
    hostname: str = ""
    instance: str = ""
    address: str = ""
    zone: str = ""
    slot: str = ""
    pool: str = ""
    state: str = "unknown"
    availability: str = "active"
    manager: str = ""
    engine: str = ""
    agent: str | None = None
    load: NodeLoad | None = None
    disk_percent: int | None = None

    @property
    def names(self) -> frozenset[str]:
        """The names that identify the node: hostname, instance ID, address, slot and node ID."""
        return frozenset(filter(None, (self.id, self.hostname, self.instance, self.address, self.slot)))


@dataclass(frozen=True)
class NodeList(Record):
    """The swarm's nodes at the Unix time `at`. `omitted` counts the nodes that did not fit in the item."""

    at: float
    nodes: tuple[ListedNode, ...]
    omitted: int = 0

    _name = "node list"
    _remedy = "The leader replaces it within a minute"

    @property
    def hostnames(self) -> dict[str, str]:
        """The hostnames by node ID and by instance ID."""
        named = (node for node in self.nodes if node.hostname)
        return {key: node.hostname for node in named for key in (node.id, node.instance) if key}

    def to_document(self) -> str:
        """Compress the list, omitting the last nodes until it fits in an item."""
        nodes = self
        while True:
            text = msgspec.json.encode({"schema": SCHEMA, **vars(nodes)})
            document = base64.b64encode(zlib.compress(text)).decode()
            if len(document) <= MAX_BYTES and len(text) <= _MAX_JSON_BYTES:
                return document
            kept = len(nodes.nodes) * 3 // 4
            nodes = replace(self, nodes=self.nodes[:kept], omitted=len(self.nodes) - kept)

    @classmethod
    def from_document(cls, document: str) -> NodeList:
        """Parse the result of `to_document`. Raises Unknown if it is malformed."""
        try:
            text = zlib.decompressobj().decompress(base64.b64decode(document), _MAX_JSON_BYTES).decode()
        except (zlib.error, ValueError) as error:
            raise Unknown(f"{cls._name}: invalid table item: {error!s:.80}. {cls._remedy}") from error
        return cls.from_json(text)
