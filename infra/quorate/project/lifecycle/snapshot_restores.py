"""Offer to start each database of a recreated cluster from the snapshot that `quorate down` has left."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from functools import partial

from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.file_edits import database_path, declared_databases, edit_file, edited_text
from quorate.project.lifecycle.managed_data import unrestored_snapshots
from quorate.project.lifecycle.steps import Step
from quorate.pulumi_project import Stack
from quorate.settings import Settings
from quorate.settings.schema.databases import RestoreKeys


def offered_restores(
    account: Account, stack: Stack, settings: Settings | None, only: Collection[str] | None = None
) -> dict[str, str]:
    """Return a snapshot for each database that is still in the stack file."""
    if settings is None or not settings.databases:
        return {}
    snapshots = unrestored_snapshots(account, settings.databases, only)
    return {
        name: snapshots[name]
        for name in declared_databases(stack)
        if name in snapshots and not _is_users_choice(settings.databases[name].restore)
    }


def _is_users_choice(restore: RestoreKeys | None) -> bool:
    """A time or a final snapshot remains from an earlier restore. Any other snapshot may be intended."""
    return bool(restore and restore.snapshot and "-final-" not in restore.snapshot)


def with_restores(settings: Settings | None, snapshots: Mapping[str, str]) -> Settings | None:
    """Return the settings as they are after `restore_steps`."""
    if settings is None:
        return None
    databases = dict(settings.databases)
    for name, snapshot in snapshots.items():
        databases[name] = databases[name].model_copy(update={"restore": RestoreKeys(snapshot=snapshot)})
    return settings.model_copy(update={"databases": databases})


def restore_steps(stack: Stack, snapshots: Mapping[str, str]) -> Iterator[Step]:
    for name, snapshot in snapshots.items():
        edit = (stack.file, database_path(stack, name, "restore"), {"snapshot": snapshot})
        edited_text(*edit)  # It refuses a file that cannot be edited, before any step runs.
        step = f"restore database {name} from snapshot {snapshot}: edit {stack.file.name}, for you to commit"
        yield step, partial(edit_file, *edit)
