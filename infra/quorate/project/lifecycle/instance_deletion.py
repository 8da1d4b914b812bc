"""Delete an RDS instance that a restore has kept."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event
from typing import Any

from quorate.app.database.instances import StackInstances
from quorate.app.session import AppSession
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.contract.databases import instance_identifier
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.instance_update import open_update
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.suggestions import suggest


def delete_kept(
    session: AppSession, name: str, console: Console, commands: Commands, *, check: bool
) -> dict[str, Any] | None:
    """Return the result as JSON, or None if `name` is none of the stack's instances."""
    table = session.table

    def read() -> StackInstances:
        return StackInstances.read(session.application, table, session.leader.ask, session.say)

    stack = read()
    if not stack.services_of(name):
        return None
    _require_unused(stack, name)
    with open_update(table, name, console, commands) as update:
        if update is None:
            raise Failed(
                f"no stack file here has the databases of cluster {table.cluster}. In its project, apply "
                f"`protect: false` to database {name}. Then remove that database, and run "
                f"{suggest('up --allow delete-database')}. With `logs.databases`, add `--allow "
                "delete-logs`"
            )
        exists = _exists(table, name)
        is_recorded = any(entry.instance == name for entry in stack.record.data)
        if not (exists or is_recorded or update.is_declared):
            return None
        console.show(
            f"This deletes the RDS instance {name}, with its copies, logs and point-in-time backups."
        )
        console.show("RDS keeps a final snapshot, which is billed until you delete it.")
        result = {
            "stack": session.stack,
            "copy": name,
            "deleted": not check,
            "remains_in": [],
        }
        if check:
            update.require_nothing_else(deletes=True)
            return result
        console.confirm(f"Delete database {name}?")
        with session.locked():
            _require_unused(read(), name)
            if exists:
                with _renewing(session.leader):
                    update.unprotect()
            with _renewing(session.leader):
                update.delete()
    if _exists(table, name):
        raise Unknown(f"RDS still lists database {name} after the update. Run `pulumi up --refresh`")
    console.show(f"Database {name} is deleted. Commit {update.stack.file.name}.")
    return result


def _require_unused(stack: StackInstances, name: str) -> None:
    if users := [*sorted(stack.stacks_on(name)), *stack.direct_clients(name)]:
        raise Failed(
            f"database {name} was not deleted, because {users[0]} uses it. Switch that to another one"
        )
    for relay, current in stack.relays.items():
        if relay in stack.services_of(name) and not stack.has_switched(relay, current):
            raise Failed(
                f"database {name} was not deleted, because the switch of {relay} is unfinished. Run "
                f"{suggest('data restore', current)} first"
            )


def _exists(table: RequestTable, name: str) -> bool:
    """Ask RDS, because an update removes an instance from the cluster's list before it deletes it."""
    identifier = instance_identifier(table.cluster, name)
    response = Account(table).call(
        "rds.describe_db_instances", ignore=["DBInstanceNotFound"], DBInstanceIdentifier=identifier
    )
    return bool(response)


@contextmanager
def _renewing(leader: LeaderCalls) -> Iterator[None]:
    """Check the lock, and keep it during a block that does not call the leader."""
    leader.keep_locks()
    ended = Event()

    def renew() -> None:
        while not ended.wait(1):
            leader.keep_locks()

    with ThreadPoolExecutor(1) as pool:
        renewal = pool.submit(renew)
        try:
            yield
        finally:
            ended.set()
    renewal.result()
