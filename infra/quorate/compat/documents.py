"""The former `quorate.operations.cluster.documents`."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from quorate.swarm.cloud.table import Table

T = TypeVar("T")


class Documents:
    """Use the methods of `RequestTable`."""

    def __init__(self, table: Table) -> None:
        self._table = table

    def read(self, name: str, parse: Callable[[str], T]) -> T | None:
        return self._table.read_item(name, parse)

    def write(self, name: str, document: str) -> None:
        self._table.write(name, document=document)

    def swap(self, name: str, old: str | None, new: str | None) -> bool:
        return self._table.swap(name, old, new)
