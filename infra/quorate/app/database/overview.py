"""Show the state of the instance behind a relay, which is healthy even while its database is down."""

from __future__ import annotations

from dataclasses import replace

from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import database_state, read_databases
from quorate.cluster.status.service_overview import ServiceRow


def with_database(row: ServiceRow, name: str, table: RequestTable) -> ServiceRow:
    """`name` is the database that the service relays, or empty for any other service."""
    if not name:
        return row
    if (database := read_databases(table).named(name)) is None:
        return replace(row, healthy=False, state="deleted", cause=f"the cluster has no database {name}")
    state = database_state(table, database)
    row = replace(
        row,
        image=f"RDS {name} (PostgreSQL {state.version or database.version})",
        cause=row.cause or state.problem,
    )
    if state.is_serving or state.error:  # After an error, the instance's status is unknown.
        return row
    return replace(row, healthy=False, state=state.status)
