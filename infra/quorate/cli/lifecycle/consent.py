"""Show what `quorate up` would do, and obtain the user's consent. `--yes` never consents to deleting data."""

from __future__ import annotations

import argparse
from collections.abc import Collection, Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle import common
from quorate.contract.databases import database_name
from quorate.errors import Failed, Unknown
from quorate.operations.lifecycle import data_records
from quorate.operations.lifecycle.account import Account
from quorate.operations.lifecycle.data_kinds import DELETE_DATABASE, LEAVE_DATABASE, Loss
from quorate.operations.lifecycle.losses import find_losses
from quorate.operations.lifecycle.managed_data import require_restores
from quorate.operations.lifecycle.preview import Change, Preview
from quorate.operations.lifecycle.retained import DATA_RECORD, Retained, find_retained
from quorate.settings import Settings
from quorate.swarm.data.record import DataRecord


@dataclass
class Review:
    """The consequences of an update."""

    arguments: argparse.Namespace
    changes: list[Change] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    losses: list[Loss] = field(default_factory=list)
    taken_over: list[Retained] = field(default_factory=list)
    records: dict[str, DataRecord] = field(default_factory=dict)
    """The records with which a new cluster starts, by stack."""
    costs: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """The monthly cost after the update, by cluster."""

    def add_preview(self, account: Account, preview: Preview) -> Review:
        """Add a preview, and return the part of it that was not known before."""
        losses = find_losses(account, preview)
        warnings = list(preview.warnings)
        if any(loss.code == DELETE_DATABASE for loss in losses):
            warnings += _deleted_in_use(account, preview)
        added = Review(
            self.arguments,
            [change for change in preview.changes if change not in self.changes],
            [warning for warning in warnings if warning not in self.warnings],
            [loss for loss in losses if loss not in self.losses],
        )
        self.changes = list(preview.changes)
        self.costs = preview.costs
        self.warnings += added.warnings
        self.losses += added.losses
        return added

    def add_retained(self, account: Account, settings: Settings | None) -> None:
        """Add the data of an earlier cluster of this name, which may have been another project's."""
        self.require_restores(account, settings)
        try:
            self.taken_over = [item for item in find_retained(account) if item.kind != "key"]
        except Unknown as error:
            self.warnings.append(
                f"the data that an earlier cluster of this name has left is unknown: {error}"
            )
        if settings and any(item.kind == DATA_RECORD for item in self.taken_over):
            self._add_records(account, settings)

    def record_consent(self, account: Account) -> None:
        """Call this once the user has agreed, so that `deploy` does not ask about the same data again."""
        data_records.write_records(account, self.records)

    def _add_records(self, account: Account, settings: Settings) -> None:
        records = data_records.surviving(data_records.read_records(account), self.taken_over)
        self.records = dict(records)
        missing = data_records.unrestored(records, settings.databases)
        for stack, left in data_records.left_databases(records, missing):
            if LEAVE_DATABASE not in self.arguments.allow:
                raise Failed(
                    f"stack {stack} has its data in database {left.instance}, and this cluster would start "
                    "without it. Nothing was changed. Set `restore: {snapshot: ID}` for it in "
                    f"quorate:databases. If you no longer use it, pass --allow {LEAVE_DATABASE}"
                )
            self.records[stack] = data_records.leaving(self.records[stack], left)

    def require_restores(
        self, account: Account, settings: Settings | None, only: Collection[str] | None = None
    ) -> None:
        if settings and LEAVE_DATABASE not in self.arguments.allow:
            require_restores(account, settings.databases, only)

    def show(self) -> None:
        common.print_list("Changes:", map(str, self.changes))
        common.print_list(
            "The cluster takes over this data of an earlier one (to leave it, change quorate:cluster):",
            common.retained_lines(self.taken_over),
        )
        common.print_list("Warnings:", self.warnings)
        common.print_list("This update destroys:", (f"{loss.data} [{loss.code}]" for loss in self.losses))
        if self.arguments.check and (options := self._missing_options()):
            print(f"To delete this data, `quorate up` needs {options}.")

    def require_allowed(self, outcome: str = "Nothing was changed") -> None:
        """Raise Failed unless `--allow` names every kind of data that would be deleted."""
        if options := self._missing_options():
            raise Failed(
                f"this update would delete the data listed above. {outcome}. Revert the change in the stack "
                f"file, or pass {options} to delete the data"
            )

    def revise(self, account: Account, preview: Preview) -> None:
        """Ask again if a later preview shows anything new, other than resources to create."""
        added = self.add_preview(account, preview)
        outcome = "The cluster was not updated"
        added.show()
        added.require_allowed(outcome)
        if added.warnings or added.losses or any(change.operation != "create" for change in added.changes):
            confirm(self.arguments, "Apply these changes?", outcome=outcome)

    def to_json(self) -> common.Result:
        return {
            "costs": self.costs,
            "changes": list(map(str, self.changes)),
            "warnings": self.warnings,
            "destroys": [
                asdict(loss) | {"allowed": loss.code in self.arguments.allow} for loss in self.losses
            ],
            "takes_over": list(map(asdict, self.taken_over)),
        }

    def _missing_options(self) -> str:
        codes = {loss.code for loss in self.losses} - set(self.arguments.allow)
        return " ".join(f"--allow {code}" for code in sorted(codes))


def _deleted_in_use(account: Account, preview: Preview) -> list[str]:
    """Name the stacks that would lose their database. The deletion needs consent in any case."""
    deleted = (change.old.get("inputs") or {} for change in preview.changes if change.deletes)
    instances = {database_name(account.cluster, str(inputs.get("identifier"))) for inputs in deleted}
    try:
        records = data_records.read_records(account)
    except Unknown as error:
        return [f"cannot tell whether a stack still uses a deleted database: {error}"]
    return [
        f"stack {stack} still has its data in database {left.instance}, which this update deletes"
        for stack, left in data_records.left_databases(records, instances)
    ]
