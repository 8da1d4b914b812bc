"""The steps of `quorate up` that create a cluster on AWS. Each one is planned only if it is not complete."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from functools import partial

from quorate.client.peers import refuse_older_cluster
from quorate.image.amis import ImageRegion
from quorate.project.lifecycle import stack_clusters, teardown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.consent import Review
from quorate.project.lifecycle.external_dns import CertificateSteps
from quorate.project.lifecycle.first_release import first_release_steps
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.node_images import follow_published, image_warnings
from quorate.project.lifecycle.open_project import open_account, open_pulumi
from quorate.project.lifecycle.preparations import account_steps, image_steps, workflow_steps
from quorate.project.lifecycle.prerequisites import Missing, check_aws
from quorate.project.lifecycle.program import ProgramUpdate, update_steps
from quorate.project.lifecycle.provision_databases import (
    check_offers,
    explain_capacity_errors,
    service_role_steps,
)
from quorate.project.lifecycle.pulumi_stack import PulumiStack, StackState
from quorate.project.lifecycle.snapshot_restores import offered_restores, restore_steps, with_restores
from quorate.project.lifecycle.stack_account import record_account
from quorate.project.lifecycle.stack_settings import settings_of
from quorate.project.lifecycle.steps import Result, Step, UpOptions
from quorate.project.lifecycle.timings import Timings
from quorate.pulumi_project import Project, Stack
from quorate.settings import Settings
from quorate.settings.changes.database_inheritance import expected_settings
from quorate.settings.changes.database_recovery import restores_or_unprotects_database
from quorate.settings.cost.estimate import estimate


def provision(
    project: Project,
    stack: Stack,
    options: UpOptions,
    console: Console,
    commands: Commands,
    *,
    timings: Timings,
) -> tuple[Result, list[Account]]:
    """Check, show the steps and the cost, ask once, and run the steps. Also return the stack's clusters."""
    with open_pulumi(project, stack, options.stack, console.say) as pulumi:
        with timings.step("check the prerequisites"):
            stack = stack_clusters.with_program_cluster(stack, pulumi)
            missing = check_aws(project, stack, pulumi, console, commands, deploys=options.deploys)
        account = open_account(stack)
        state = pulumi.state()
        accounts = stack_clusters.managed_accounts(stack, account, state)
        settings = settings_of(stack, skip_encrypted=True)
        # Only a program's preview can tell that it lifts a protection.
        if stack.has_settings or options.deploys:
            _require_supported(account, settings, state, deploys=options.deploys)

        plan = _Plan(project, stack, account, pulumi, state, settings, missing, options, console, timings)
        plan.add_preparations(commands)
        plan.add_restores()
        plan.add_preview()
        plan.add_update()
        plan.show(accounts)
        if options.check:
            plan.certificates.show(plan.certificates.records)
        else:
            plan.require_consent()
            accounts = plan.run(accounts)
    return plan.to_json(), accounts


def _require_supported(
    account: Account, settings: Settings | None, state: StackState, *, deploys: bool
) -> None:
    """Refuse an older cluster, except for an update that restores a database or lifts a protection."""
    if settings is not None and not deploys:
        if restores_or_unprotects_database(settings, state.outputs.get("databases", {})):
            return
        if not settings.protect and any(resource.get("protect") for resource in state.resources):
            return
    refuse_older_cluster(account.table)


@dataclass
class _Plan:
    """The steps that a stack still needs, and their consequences. `state` is from before the first step."""

    project: Project
    stack: Stack
    account: Account
    pulumi: PulumiStack
    state: StackState
    settings: Settings | None
    missing: Missing
    options: UpOptions
    console: Console
    timings: Timings

    def __post_init__(self) -> None:
        self.steps: list[Step] = []
        self.review = Review(self.console, self.options.allowed)
        self.certificates = CertificateSteps(self.stack, self.account, self.options.timeout, self.console)
        self.program = ProgramUpdate(self.missing.vendored, self.missing.packages)
        self.snapshots: dict[str, str] = {}

    def add_preparations(self, commands: Commands) -> None:
        stack, account, console = self.stack, self.account, self.console
        self.steps += workflow_steps(self.project, account)  # An image may contain the files that these edit.
        if self.options.deploys and stack.has_settings and not self.state.outputs:
            self.steps += first_release_steps(account, self.settings, self.options.allowed, console)
        if not self.state.exists:
            self.steps.append((f"create stack {stack.name}", partial(self.pulumi.run, "stack", "init")))
        self.steps += update_steps(self.program, self.project.root, self.pulumi, console)
        self.steps += self.certificates.requests()
        self.steps += account_steps(self.missing, stack, account, self.pulumi, console)
        self.steps += image_steps(self.missing.images, stack, account, console, commands)
        self.steps += service_role_steps(account, self.settings, console)
        self.steps += self.certificates.waits()
        self.review.warnings += image_warnings(stack, ImageRegion.of(account.region))
        self.review.warnings += check_offers(account, self.settings)

    def add_restores(self) -> None:
        """Review the data that an earlier cluster has left, and restore its databases from snapshots."""
        if not self.stack.has_settings:
            return
        account, settings = self.account, self.settings
        if not self.state.outputs and not account.has_table():
            self.snapshots = offered_restores(account, self.stack, settings)
            self.review.add_retained(account, with_restores(settings, self.snapshots))
        elif databases := self.state.outputs.get("databases"):
            # An interrupted `down` deletes instances, and leaves the outputs.
            self.snapshots = offered_restores(account, self.stack, settings, databases)
            self.review.require_restores(account, with_restores(settings, self.snapshots), databases)
        self.steps += restore_steps(self.stack, self.snapshots)

    def add_preview(self) -> None:
        """Preview the update. If the program refuses it, itemize its cost first."""
        if not _needs_preview(self.stack, self.state):
            return
        is_unprepared = self.missing.images or self.certificates.missing or self.snapshots
        if is_unprepared or not self.state.exists or self.program.precedes_preview(self.project.root):
            self.review.warnings.append("the update can be previewed only after the steps before it")
            return
        region = self.account.region
        with self.timings.step("preview the update"):
            preview = self.pulumi.preview(lambda refused: self.console.show_costs(refused.costs, region))
            self.review.add_preview(self.stack, self.account, preview, self.state)

    def add_update(self) -> None:
        state = self.state
        is_unfinished = not state.outputs or state.pending_creates or self.pulumi.was_interrupted
        if self.steps or self.review.changes or is_unfinished:
            verb = "update" if (state.outputs if self.stack.has_settings else state.clusters) else "create"
            # Other steps change the update, and so can an edit while the question is open.
            is_final = self.options.is_confirmed and not self.steps and not state.pending_creates
            self.steps.append((f"{verb} the cluster", partial(self._update, is_final=is_final)))

    def show(self, accounts: list[Account]) -> None:
        backend = self.pulumi.backend()
        accounts = stack_clusters.distinct([*accounts, *self.review.declared.values()])
        for account in accounts:
            self.console.show(f"Cluster {account.cluster}: account {account.id}, region {account.region}")
        if not accounts:
            self.console.show(f"Stack {self.stack.name}: its preview names the clusters")
        self.console.show(f"Pulumi state: {backend}")
        self.console.show_list("Steps:", (name for name, _ in self.steps))
        if self.steps or self.options.check:
            self._show_costs()
        self.review.show(check=self.options.check)
        if not self.steps:
            self.console.show("The cluster's resources are up to date in Pulumi's state.")

    def require_consent(self) -> None:
        if self.steps:
            self.review.require_allowed()
            self.console.confirm("Continue?")

    def run(self, accounts: list[Account]) -> list[Account]:
        """Run the steps. Take the stack's clusters before them, and return its clusters after them."""
        if self.stack.has_settings:
            record_account(self.stack, self.account.id, self.console)
        self.review.record_consent()
        for managed in accounts:
            teardown.cancel(managed)  # `quorate down` may have been killed.
        for number, (name, step) in enumerate(self.steps, 1):
            self.console.begin_step(number, len(self.steps), name)
            with self.timings.step(name):
                step()
        if self.stack.calls_cluster or self.review.declared or self.review.removed:
            return stack_clusters.updated_accounts(
                self.stack, self.account, self.pulumi.state(), self.console
            )
        return accounts

    def to_json(self) -> Result:
        costs = self.review.costs
        return {
            "steps": [name for name, _ in self.steps],
            "clusters": self.review.cluster_names(self.stack),
            "cost": costs.get(self.stack.cluster) or next(iter(costs.values()), None),
            "records": list(map(asdict, self.certificates.records)),
            **self.review.to_json(),
            "warnings": [*self.missing.warnings, *self.review.warnings],  # The checks have shown the first.
        }

    def _update(self, *, is_final: bool) -> None:
        stack, account = self.stack, self.account
        if stack.has_settings:
            follow_published(stack, ImageRegion.of(account.region))
        self.pulumi.adopt_pending()
        if not is_final and _needs_preview(stack, state := self.pulumi.state()):
            self.review.revise(stack, account, self.pulumi.preview(), state)
        for declared in () if stack.has_settings else self.review.declared.values():
            follow_published(stack.with_cluster(declared.cluster), ImageRegion.of(declared.region))
        with explain_capacity_errors(account, settings_of(stack, skip_encrypted=True)):
            teardown.apply(self.pulumi, "up", self.review.removed)

    def _show_costs(self) -> None:
        """Itemize the program's estimate, or that of the stack file if there has been no preview."""
        if not self.review.costs and (settings := settings_of(self.stack)):
            settings = expected_settings(settings, self.state.outputs.get("databases", {}))
            self.review.costs = {self.stack.cluster: estimate(settings).to_json()}
        self.console.show_costs(self.review.costs, self.account.region)
        if not self.review.costs:
            self.console.show("Monthly cost: unknown until the update is previewed.")


def _needs_preview(stack: Stack, state: StackState) -> bool:
    """An empty stack has nothing to lose, but only a preview names the clusters of a user's program."""
    return bool(state.resources) or stack.calls_cluster
