"""Add or remove one RDS instance through the stack file, and apply nothing else.

Other pending changes are refused. With `pulumi up --target`, the stack's outputs could record them as
applied, and the program's guards depend on those outputs.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from quorate.client.request_table import RequestTable
from quorate.errors import Failed, UsageError
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.file_edits import database_path, declared_databases, edited_text, replace_file
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.lab_preview import preview_lab
from quorate.project.lifecycle.open_project import open_pulumi
from quorate.project.lifecycle.preview import Change
from quorate.project.lifecycle.pulumi_stack import PulumiStack
from quorate.project.lifecycle.stack_settings import settings_of
from quorate.pulumi_project import Project, Stack, find_project
from quorate.suggestions import suggest
from quorate.yaml_limits import read_limited

_NOT_COPIED = ("restore", "protect", "size", "maxSize")
"""The program derives the sizes from the source, whose storage may have grown."""


@dataclass(frozen=True)
class InstanceUpdate:
    """The updates of the database `name`. `pulumi` is None in the lab."""

    stack: Stack
    pulumi: PulumiStack | None
    name: str
    console: Console
    commands: Commands

    @property
    def is_declared(self) -> bool:
        return self.name in declared_databases(self.stack)

    def require_nothing_else(self, *, deletes: bool = False) -> None:
        preview = self.pulumi.preview() if self.pulumi else preview_lab(self.console)
        others = [change for change in preview.changes if not self._is_own(change, deletes)]
        if others:
            self.console.show_list("Other pending changes:", map(str, others))
            raise Failed(
                "Pulumi would also apply the changes above, so the cluster was not updated. Revert them in "
                f"{self.stack.file}, or apply them with {suggest('up --no-deploy')}. Then repeat this "
                "command. If they remain after that, restore or delete the instance through the stack file, "
                "as `quorate docs databases restore` describes"
            )

    def restore(self, source: str, time: str, version: int) -> None:
        """Create the instance with its source's keys. An entry from an earlier attempt keeps its others."""
        databases = declared_databases(self.stack)
        keys = {key: value for key, value in databases.get(source, {}).items() if key not in _NOT_COPIED}
        keys = databases.get(self.name, keys | {"version": version})
        self._apply((), keys | {"restore": {"from": source, "time": time}})

    def unprotect(self) -> None:
        settings = settings_of(self.stack, skip_encrypted=True)
        if self.is_declared and (settings is None or settings.protect):
            self._apply(("protect",), False)

    def delete(self) -> None:
        self._apply((), None)

    def _apply(self, keys: Sequence[str], value: object) -> None:
        """Edit the file, and undo that unless the update begins."""
        file = self.stack.file
        text = edited_text(file, database_path(self.stack, self.name, *keys), value)
        original = read_limited(file)
        if self.pulumi:
            self.pulumi.adopt_pending()
        try:
            replace_file(file, text)
            self.require_nothing_else(deletes=value is None)
        except BaseException:
            replace_file(file, original)
            raise
        if self.pulumi:
            self.pulumi.apply("up")
        else:
            self.commands.lab("deploy", quiet=True)  # It prints all of the stack's outputs.

    def _is_own(self, change: Change, deletes: bool) -> bool:
        _, _, kind, name = change.urn.split("::", 3)
        if kind.endswith(":TableItem"):
            return name.endswith("rendezvous-databases")
        if change.deletes and not deletes:
            return False
        alarm = "-[a-z]+" if kind.endswith(":MetricAlarm") else ""
        return re.fullmatch(f"(.+-)?databases-{re.escape(self.name)}{alarm}", name) is not None


@contextmanager
def open_update(
    table: RequestTable, name: str, console: Console, commands: Commands
) -> Iterator[InstanceUpdate | None]:
    """Yield None unless the project around the working directory declares the cluster's databases."""
    project = find_project()
    stack = _stack_of(project, table) if project else None
    if project is None or stack is None:
        yield None
    elif stack.is_lab:
        yield InstanceUpdate(stack, None, name, console, commands)
    else:
        with open_pulumi(project, stack, _qualified(stack), console.say) as pulumi:
            Account(table).require_managed_by(pulumi.state())
            yield InstanceUpdate(project.stack(stack.name), pulumi, name, console, commands)


def _qualified(stack: Stack) -> str:
    """PULUMI_STACK can add an organization, but only the application selects the stack."""
    selected = os.environ.get("PULUMI_STACK", "")
    return selected if selected.endswith(f"/{stack.name}") else stack.name


def _stack_of(project: Project, table: RequestTable) -> Stack | None:
    for name in project.stacks():
        with suppress(UsageError):
            stack = project.stack(name)
            is_in_region = stack.region in (None, table.session.region_name)
            has_databases = stack.has_settings and declared_databases(stack)
            if stack.cluster == table.cluster and is_in_region and has_databases:
                return stack
    return None
