"""Read what a database contains, with estimates for the rows of large tables."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.data.postgres.client import Client, packaged

# Planning a count resolves the functions in a table's indexes, so it needs the search path of a load.
_OWN_PATH = "SELECT set_config('quorate.search_path', current_setting('search_path'), false) \\gset\n"


@dataclass(frozen=True)
class Table:
    """A table or a partition. Unless `is_counted`, `rows` is PostgreSQL's estimate."""

    rows: int
    is_counted: bool
    owner: str
    has_row_security: bool
    forces_row_security: bool


@dataclass(frozen=True)
class Inventory:
    """The output of inventory.sql. `objects` has each kind's values by their table and name."""

    tables: Mapping[str, Table] = field(default_factory=dict)
    objects: Mapping[str, Mapping[tuple[str, str], Any]] = field(default_factory=dict, repr=False)

    def of_kind(self, kind: str, tables: Collection[str] = ()) -> dict[str, Any]:
        """Return the objects that belong to the database itself, or to one of `tables`."""
        return {
            f"{table}.{name}" if table else name: value
            for (table, name), value in self.objects.get(kind, {}).items()
            if not table or table in tables
        }


def read_inventory(client: Client, database: str) -> Inventory:
    output = client.sql(_OWN_PATH + packaged("search_path.sql") + packaged("inventory.sql"), database)
    tables = {}
    objects: dict[str, dict[tuple[str, str], Any]] = defaultdict(dict)
    for kind, table, name, value in map(json.loads, output.split("\n")):
        if kind == "tables":
            tables[name] = Table(*value)
        else:
            objects[kind][table, name] = value
    return Inventory(tables, objects)
