"""Delete an RDS instance that a restore has kept."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event
from typing import Any

from quorate.app.database.instances import StackInstances
from quorate.cli.app.command import open_command
from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.cli.lifecycle.console import TerminalConsole
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.contract.databases import instance_identifier
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.instance_update import open_update
from quorate.suggestions import suggest


def delete_kept(arguments: argparse.Namespace) -> dict[str, Any] | None:
    name = arguments.copy
    with open_command(arguments) as command:
        table = command.table

        def read() -> StackInstances:
            return StackInstances.read(command.application, table, command.leader.ask, command.say)

        stack = read()
        if not stack.services_of(name):
            return None
        _require_unused(stack, name)
        with open_update(
            table, name, TerminalConsole(arguments), InProcessCommands(arguments.json)
        ) as update:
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
            print(f"This deletes the RDS instance {name}, with its copies, logs and point-in-time backups.")
            print("RDS keeps a final snapshot, which is billed until you delete it.")
            result = {
                "stack": command.stack,
                "copy": name,
                "deleted": not arguments.check,
                "remains_in": [],
            }
            if arguments.check:
                update.require_nothing_else(deletes=True)
                return result
            confirm(arguments, f"Delete database {name}?")
            with command.locked():
                _require_unused(read(), name)
                if exists:
                    with _renewing(command.leader):
                        update.unprotect()
                with _renewing(command.leader):
                    update.delete()
    if _exists(table, name):
        raise Unknown(f"RDS still lists database {name} after the update. Run `pulumi up --refresh`")
    print(f"Database {name} is deleted. Commit {update.stack.file.name}.")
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
