"""Show what `quorate up` would do, and obtain the user's consent. `--yes` never consents to deleting data."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from quorate.client.stack_clusters import clusters_in
from quorate.contract.databases import database_name
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle import data_records
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_kinds import DELETE_DATABASE, LEAVE_DATABASE, Loss
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.losses import by_cluster, find_losses
from quorate.project.lifecycle.managed_data import planned_databases, require_restores
from quorate.project.lifecycle.preview import Change, Preview
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate.project.lifecycle.retained import DATA_RECORD, Retained, find_retained, retained_lines
from quorate.project.lifecycle.steps import Result
from quorate.project.lifecycle.taken_name import require_free_name
from quorate.pulumi_project import Stack
from quorate.settings import Settings
from quorate.settings.schema.databases import DatabaseKeys
from quorate.suggestions import suggest
from quorate.swarm.data.record import DataRecord


@dataclass
class Review:
    """The consequences of an update."""

    console: Console
    allowed: Sequence[str]
    """The codes of the deletions that the user accepts."""
    changes: list[Change] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    losses: list[Loss] = field(default_factory=list)
    taken_over: list[Retained] = field(default_factory=list)
    records: dict[Account, dict[str, DataRecord]] = field(default_factory=dict)
    """The records with which each new cluster starts, by stack."""
    declared: dict[str, Account] = field(default_factory=dict)
    """The clusters that the program declares with `Cluster`, by name. Only a preview shows them."""
    removed: list[Account] = field(default_factory=list)
    """The clusters that the update deletes."""
    costs: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """The monthly cost after the update, by cluster."""

    def add_preview(self, stack: Stack, account: Account, preview: Preview, state: StackState) -> Review:
        """Add a preview, and return the part of it that was not known before."""
        losses = []
        warnings = list(preview.warnings)
        for owner, part in by_cluster(account, preview, state.clusters):
            losses += (found := find_losses(owner, part))
            if any(loss.code == DELETE_DATABASE for loss in found):
                warnings += _deleted_in_use(owner, part)
        taken_before = len(self.taken_over)
        self._add_declared(stack, account, preview, state)
        added = Review(
            self.console,
            self.allowed,
            [change for change in preview.changes if change not in self.changes],
            [warning for warning in warnings if warning not in self.warnings],
            [loss for loss in losses if loss not in self.losses],
            self.taken_over[taken_before:],
            costs={name: cost for name, cost in preview.costs.items() if name not in self.costs},
        )
        self.changes = list(preview.changes)
        self.costs = preview.costs or self.costs
        self.warnings += added.warnings
        self.losses += added.losses
        return added

    def _add_declared(self, stack: Stack, account: Account, preview: Preview, state: StackState) -> None:
        created = [change.new for change in preview.changes if change.operation == "create" and change.new]
        deleted = {change.urn for change in preview.changes if change.operation == "delete"}
        clusters = clusters_in([*state.entries, *created])
        if not clusters and not stack.has_settings:
            raise Failed(
                f"the program in {stack.root} declares no cluster, so it was not run. Add one as "
                "`quorate docs pulumi` describes, or use `pulumi up`"
            )
        self.removed = [account.of(cluster) for cluster in state.clusters if cluster.urn in deleted]
        for cluster in clusters:
            is_described = stack.has_settings and cluster.name == account.cluster
            if is_described or cluster.name in self.declared or cluster.urn in deleted:
                continue
            self.declared[cluster.name] = owner = account.of(cluster)
            owner.require_own_table(state)
            if not owner.has_table():
                require_free_name(owner, state)
                # The lab's preview has no inputs.
                self._add_retained(owner, None if stack.is_lab else planned_databases(cluster))

    def add_retained(self, account: Account, settings: Settings | None) -> None:
        """Add the data of an earlier cluster of this name, which may have been another project's."""
        self._add_retained(account, settings.databases if settings else None)

    def _add_retained(self, account: Account, databases: Mapping[str, DatabaseKeys] | None) -> None:
        if databases is not None and LEAVE_DATABASE not in self.allowed:
            require_restores(account, databases)
        retained = []
        try:
            retained = [item for item in find_retained(account) if item.kind != "key"]
        except Unknown as error:
            self.warnings.append(
                f"the data that an earlier cluster of this name has left is unknown: {error}"
            )
        self.taken_over += retained
        if databases is not None and any(item.kind == DATA_RECORD for item in retained):
            self._add_records(account, databases, retained)

    def record_consent(self) -> None:
        """Call this once the user has agreed, so that `deploy` does not ask about the same data again."""
        while self.records:
            data_records.write_records(*self.records.popitem())

    def _add_records(
        self, account: Account, databases: Mapping[str, DatabaseKeys], retained: list[Retained]
    ) -> None:
        records = data_records.surviving(data_records.read_records(account), retained)
        self.records[account] = starting = dict(records)
        missing = data_records.unrestored(records, databases)
        for stack, left in data_records.left_databases(records, missing):
            if LEAVE_DATABASE not in self.allowed:
                raise Failed(
                    f"stack {stack} has its data in database {left.instance}, and this cluster would start "
                    "without it. Nothing was changed. Set `restore: {snapshot: ID}` for it in "
                    f"quorate:databases. If you no longer use it, pass --allow {LEAVE_DATABASE}"
                )
            starting[stack] = data_records.leaving(starting[stack], left)

    def require_restores(
        self, account: Account, settings: Settings | None, only: Collection[str] | None = None
    ) -> None:
        if settings and LEAVE_DATABASE not in self.allowed:
            require_restores(account, settings.databases, only)

    def show(self, *, check: bool = False) -> None:
        self.console.show_list("Changes:", map(str, self.changes))
        self.console.show_list(
            "The cluster takes over this data of an earlier one (to leave it, change quorate:cluster):",
            retained_lines(self.taken_over),
        )
        self.console.show_list("Warnings:", self.warnings)
        self.console.show_list(
            "This update destroys:", (f"{loss.data} [{loss.code}]" for loss in self.losses)
        )
        if check and (options := self._missing_options()):
            self.console.show(f"To delete this data, {suggest('up')} needs {options}.")

    def require_allowed(self, outcome: str = "Nothing was changed") -> None:
        """Raise Failed unless `--allow` names every kind of data that would be deleted."""
        if options := self._missing_options():
            raise Failed(
                f"this update would delete the data listed above. {outcome}. Revert the change in the stack "
                f"file or the program, or pass {options} to delete the data"
            )

    def revise(self, stack: Stack, account: Account, preview: Preview, state: StackState) -> None:
        """Ask again if a later preview shows anything new, other than resources to create."""
        added = self.add_preview(stack, account, preview, state)
        outcome = "The cluster was not updated"
        self.console.show_costs(added.costs, account.region)
        added.show()
        added.require_allowed(outcome)
        only_creates = all(change.operation == "create" for change in added.changes)
        if added.warnings or added.losses or added.taken_over or added.costs or not only_creates:
            self.console.confirm("Apply these changes?", outcome=outcome)
        self.record_consent()

    def cluster_names(self, stack: Stack) -> list[str]:
        """Return the clusters that the stack has after the update, as far as they are known."""
        return [stack.cluster, *self.declared] if stack.has_settings else list(self.declared)

    def to_json(self) -> Result:
        return {
            "costs": self.costs,
            "changes": list(map(str, self.changes)),
            "warnings": self.warnings,
            "destroys": [asdict(loss) | {"allowed": loss.code in self.allowed} for loss in self.losses],
            "takes_over": list(map(asdict, self.taken_over)),
        }

    def _missing_options(self) -> str:
        codes = {loss.code for loss in self.losses} - set(self.allowed)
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
