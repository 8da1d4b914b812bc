"""The options and connections of one release, and the steps that it shares with its trial and restore."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from pathlib import Path
from tempfile import mkdtemp
from typing import cast

from boto3 import Session

from quorate.app.build.plan import image_sources
from quorate.app.build.pull_access import PullAccess
from quorate.app.database.identity import SETUP_SUFFIX, identities
from quorate.app.database.login import password_changes, password_risks
from quorate.app.database.rebase import rebased
from quorate.app.database.setup_plan import SetupPlanner
from quorate.app.database.setup_runs import SetupRuns
from quorate.app.database.transition import Transition
from quorate.app.deployed.serving import StackHistory
from quorate.app.draft import Draft
from quorate.app.former_owners import inherited_volumes
from quorate.app.operate.pause_rules import is_database
from quorate.app.prepare.steps import for_user, run_steps, stack_files
from quorate.app.prepare.update_order import interruptions
from quorate.app.release.candidate import Candidate, from_files
from quorate.app.release.logins import login_changes
from quorate.app.release.relay_renewal import relay_states, with_due_relays
from quorate.app.release.removals import removed_hosts, with_explained_removals
from quorate.app.release.rollback_target import downgrades, own_servers
from quorate.app.release.running_release import reverted_settings
from quorate.app.release.state import ReleaseOutput, ReleaseState
from quorate.app.release.without_build import built_images, image_digests, released_images, stale_build
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.publishing import set_routes
from quorate.app.routes.verification import RouteCheck
from quorate.app.session import AppSession
from quorate.app.storage.asset_runs import AssetRuns
from quorate.app.variables.released import released_mask
from quorate.app.variables.resolve import Resolved
from quorate.client.background import SharedSession
from quorate.cluster.status.probe_output import ProbeOutput
from quorate.contract.databases import LABEL_DATABASE
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.deploy_stack import StackDeploy
from quorate.deploy.deployment import Deployment
from quorate.deploy.findings import Finding, InvalidFiles, Level
from quorate.deploy.follow.convergence import with_probe_output
from quorate.deploy.outcome import DeployOutcome, require_converged
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.read.cluster import ClusterReaders, cluster_readers
from quorate.deploy.read.origin import read_origin
from quorate.deploy.revisions.revision import NO_FACTS, RevisionFacts
from quorate.deploy.revisions.store import Origin, Revision
from quorate.errors import Failed
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.paused_services import any_paused
from quorate.swarm.state.services import read_service
from quorate.swarm.state.stacks import StackState

_MIN_SETUP_SECONDS = 300.0
"""A login must be restored even if a short --timeout is why the release failed."""
_REMOVAL_SECONDS = 2.0
"""The time in which a removed service leaves Docker's DNS."""


@dataclass(frozen=True)
class DeployOptions:
    """The options of `deploy` that affect its candidate."""

    rerun: Sequence[str] = ()
    with_registry_auth: bool = False
    builds: bool = True
    renews_relays: bool = False
    relay_image: str = ""


@dataclass(kw_only=True)
class ReleaseSession(AppSession):
    """The options and connections of one `deploy` or `rollback` command.

    With `check`, the release only shows its preview.
    """

    say: Callable[[str, str], None] = field(init=False)
    check: bool
    delete_volumes: Sequence[str]
    output: ReleaseOutput
    state: ReleaseState
    facts: RevisionFacts = field(default=NO_FACTS, init=False)
    options: DeployOptions = field(default=DeployOptions(), init=False)
    _image_configs: dict[str, bytes] = field(default_factory=dict, init=False)
    _withheld: frozenset[str] = field(default=frozenset(), init=False)
    """Without a build, the services that keep the image of another release than the running one."""

    def __post_init__(self) -> None:
        self.say = self.output.event

    @cached_property
    def pull_access(self) -> PullAccess:
        return PullAccess(self.table, self.leader, self.say)

    @cached_property
    def readers(self) -> ClusterReaders:
        return replace(cluster_readers(self.table, self.leader), registry=self.pull_access)

    @cached_property
    def origin(self) -> Origin:
        return read_origin(self.table, [str(self.application.files[0])])

    @cached_property
    def setups(self) -> SetupRuns:
        planner = SetupPlanner(self.stack, self.table, self.leader.ask, self.readers)
        timeout = max(self.timeout, _MIN_SETUP_SECONDS)
        return SetupRuns(planner, self.leader, self.say, self.state.mask, timeout)

    @cached_property
    def assets(self) -> AssetRuns:
        return AssetRuns(self.leader, self.stack, self.say, self.pull_access.login, self.timeout)

    def on_current_data(self, revision: Revision, state: StackState) -> Revision:
        """Point a revision at the databases on which the record and the running services agree."""
        running = state.specs
        if not identities(running):
            return revision
        recorded = self.data.read(running).identities.values()
        disputed = {name for name, identity in identities(running).items() if identity not in recorded}
        return rebased(revision, {name: spec for name, spec in running.items() if name not in disputed})

    def log_in_early(self) -> None:
        """Call it after a first request to AWS, which may have to ask for an MFA code."""
        self.table.session = cast(Session, SharedSession(self.table.session))
        self.leader.connect_early()

    def history(self) -> StackHistory:
        return self.leader.ask(partial(StackHistory.read, stack=self.stack))

    def draft(self, resolved: Resolved, folder: Path) -> Draft:
        self.state.masks.append(resolved.mask)
        return Draft(
            application=self.application,
            model=deepcopy(resolved.model),
            folder=Path(mkdtemp(dir=folder)),
            variables=resolved.values,
            dotenv=resolved.dotenv,
            table=self.table,
            ask=self.leader.ask,
            readers=self.readers,
            allowed=self.policy.allowed,
            relay_image=self.options.relay_image,
            data=self.data,
            image_configs=self._image_configs,
        )

    def fill(
        self, draft: Draft, resolved: Resolved, images: Mapping[str, str] | None, history: StackHistory
    ) -> list[Finding]:
        services = draft.ask(partial(StackEngine.objects, kind="service"))
        draft.live = {name: raw["Spec"] for name, raw in services.items()}
        draft.live_images = {name: read_service(raw).proven_image for name, raw in services.items()}
        is_first = images is None
        stale: list[Finding] = []
        if not self.options.builds:
            release = history.last_good
            is_built = self.pull_access.is_built
            images = released_images(self.application, image_sources(draft), draft.live, release, is_built)
            if release and images:
                built = built_images(history)
                self._keep_build(release, built)
                self._withheld = frozenset(
                    name for name, _ in image_digests(self.application, images).items() - built.items()
                )
                stale += stale_build(self.application, release, resolved)
        return [*run_steps(draft, resolved, images, is_first=is_first), *inherited_volumes(draft), *stale]

    def _keep_build(self, release: Revision, images: dict[str, str]) -> None:
        """Record the commit and the variables of the running images, beside the checkout's commit."""
        checkout = self.facts.checkout or self.origin.commit
        self.facts = RevisionFacts(
            checkout=checkout, build_variables=release.facts.build_variables, images=images
        )
        self.origin = replace(self.origin, commit=release.facts.commit)

    def candidate(
        self, draft: Draft, findings: Sequence[Finding], before: StackState, history: StackHistory
    ) -> Candidate:
        try:
            files = replace(stack_files(draft), with_registry_auth=self.options.with_registry_auth)
        except InvalidFiles as error:
            self.approve(preview=None, findings=[*findings, *for_user(self.application, error.findings)])
            raise
        candidate = from_files(draft, files, before, history, self.say)
        rules = replace(candidate.rules, withheld=self._withheld)
        if relayed := [name for name in draft.services if LABEL_DATABASE in draft.labels(name)]:
            setups = {self.application.service(name + SETUP_SUFFIX) for name in relayed}
            good = history.last_good.specs if history.last_good else {}
            complete = partial(
                self.setups.planner.for_files, before=before, rerun=self.options.rerun, good=good
            )
            rules = replace(
                rules, complete_setups=complete, image_independent={*rules.image_independent, *setups}
            )
        return replace(candidate, rules=rules, findings=findings, rerun=self.options.rerun)

    def job(self, candidate: Candidate) -> StackDeploy:
        rules = candidate.rules
        if self.state.is_stopped:
            rules = replace(rules, stays_stopped=lambda spec: not is_database(spec))
        return StackDeploy(
            self.leader,
            self.stack,
            candidate.source,
            prune=True,
            deadline=Deadline(self.timeout),
            say=self.say,
            rules=rules,
            rerun=candidate.rerun,
            readers=self.readers,
            delete_volumes=self.delete_volumes,
            origin=self.origin,
            facts=self.facts,
            migrate_for_images=True,
            mask=self.state.mask,
        )

    def prepare(self, job: StackDeploy, before: StackState) -> Prepared:
        prepared = job.prepare(before)
        self.state.masks += [
            job.outcome.mask,
            released_mask(before.specs),
            released_mask(prepared.specs.services),
        ]
        return prepared

    def review(
        self, candidate: Candidate, before: StackState, history: StackHistory, *, may_ask: bool = False
    ) -> tuple[StackDeploy, Transition]:
        """Show the preview. Raises Failed if a finding is refused."""
        self.state.is_stopped = any_paused(before.services)
        request = replace(self.job(candidate), outcome=self.state.deployment)
        prepared = self.prepare(request, before)
        if reason := self.data.check_release(before.specs, prepared.specs.services, self.application.env):
            self.say(self.stack, f"warning: {reason}")
            self.state.is_stopped = True
            candidate = replace(candidate, rules=replace(candidate.rules, defers_migrations=True))
            request = replace(request, rules=self.job(candidate).rules)
            prepared = self.prepare(request, before)
        findings = [*candidate.findings, *for_user(self.application, prepared.preview.findings)]
        findings += interruptions(prepared, before, candidate.rules.removed_last)
        findings += reverted_settings(history, before, prepared.specs.services)
        revision = candidate.source if isinstance(candidate.source, Revision) else None
        is_settled = not history.log or history.log[-1].stage == Stage.CONVERGED
        good = history.last_good.specs if history.last_good else {}
        findings += login_changes(self, candidate, before, history)
        findings += removed_hosts(routes_of(before.specs), candidate.routes)
        changed = password_changes(candidate.findings)
        transition = Transition(self.setups, self.data, before, prepared, revision, is_settled, good, changed)
        known = {finding.cause for finding in findings}
        findings += for_user(
            self.application, (new for new in transition.findings(may_ask=may_ask) if new.cause not in known)
        )
        preview = transition.preview
        if self.check and self.options.renews_relays:
            self.state.relays = relay_states(before, prepared.specs.services)
            preview = self.state.deployment.preview = with_due_relays(preview, self.state.relays)
        self.approve(with_explained_removals(preview, before.specs), findings)
        return request, transition

    def approve(self, preview: DeployPreview | None, findings: Sequence[Finding]) -> None:
        """Show the findings. Raises Failed if the policy refuses any."""
        self.state.findings = findings
        self.output.preview(preview, findings)
        refused = {finding.cause: finding for finding in findings if self.policy.refuses(finding)}
        if not refused:
            return
        message = f"{self.stack} was not changed, because of the {counted(len(refused), 'error')} above"
        hazards = {finding.code for finding in refused.values() if finding.level is Level.HAZARD}
        if hazards:
            options = " ".join(f"--allow {code}" for code in sorted(hazards))
            message += f". To accept a risk, pass {options}"
        raise Failed(message)

    def rollback_risks(self, target: Revision, state: StackState, history: StackHistory) -> list[Finding]:
        """Return the hazards for data and logins."""
        exempt = own_servers(target.specs, self.pull_access.is_built)
        return [
            *self.data.rollback_findings(state.specs, target.specs),
            *password_risks(state.specs, target.specs),
            *downgrades(target, state, history.revisions, exempt=exempt),
        ]

    def set_routes(self, routes: Collection[Route], serving: Collection[Route] | None = None) -> bool:
        return set_routes(self.leader, self.table.plan, self.stack, routes, serving=serving, report=self.say)

    def retire(self, deployment: Deployment, routes: Collection[Route]) -> bool:
        """Remove the dropped services, with the routes and logins that they kept. Return False if none."""
        if not deployment.remove_retained():
            return False
        self.set_routes(routes)
        time.sleep(_REMOVAL_SECONDS)
        return True

    def verify(self, deployment: Deployment, find_failures: Callable[[], Sequence[RouteCheck]]) -> bool:
        """Reject a converged deployment whose routes fail. Return whether it is good."""
        if not deployment.has_converged:
            return False
        if failures := find_failures():
            self.state.urls = failures
            deployment.reject({failure.service: failure.detail for failure in failures})
        return deployment.has_converged

    def conclude(self, outcome: DeployOutcome) -> None:
        """Show the tasks' output. Raises Failed unless all services have converged."""
        mask = self.state.mask
        outcome.services = with_probe_output(
            outcome.services, partial(ProbeOutput(self.table).describe, mask=mask)
        )
        outcome.logs = {name: list(map(mask, lines)) for name, lines in outcome.logs.items()}
        self.output.tasks(outcome)

        def where_to_look(service: str, is_migration: bool) -> str:
            name = self.application.short_name(service)
            if is_migration and outcome.is_migrating:
                return f"To stop it, run {suggest('scale', f'{name}=0')}. See {suggest('logs', name)}"
            return f"See {suggest('logs', name)}"

        require_converged(outcome, self.timeout, where_to_look)
