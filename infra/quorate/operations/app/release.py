"""Release an application: read, build, deploy and verify, and restore the previous release on failure."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from copy import deepcopy
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from pathlib import Path
from tempfile import TemporaryDirectory, mkdtemp

from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.operations.app.application import Application
from quorate.operations.app.build.images import build_images
from quorate.operations.app.build.plan import image_sources
from quorate.operations.app.build.pruning import prune_images
from quorate.operations.app.build.pull_access import PullAccess
from quorate.operations.app.draft import Draft
from quorate.operations.app.ownership import require_owner
from quorate.operations.app.rollback import downgrades, is_running, previous_release
from quorate.operations.app.routes import Route, RouteCheck, draft_routes, routes_of, routing, verify_routes
from quorate.operations.app.steps import for_user, run_steps, stack_files
from quorate.operations.app.variables.resolve import Resolved, resolve
from quorate.operations.app.variables.store import VariableStore
from quorate.operations.app.variables.usage import released_mask
from quorate.operations.cluster.probe_output import ProbeOutput
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.deploy.deploy_stack import DeployOutcome, StackDeploy
from quorate.operations.deploy.findings import Finding, InvalidFiles, RefusalPolicy
from quorate.operations.deploy.follow.convergence import with_probe_output
from quorate.operations.deploy.history import read_log
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.plan.preview import DeployPreview
from quorate.operations.deploy.read.cluster import cluster_readers
from quorate.operations.deploy.read.files import ComposeFiles
from quorate.operations.deploy.read.origin import read_origin
from quorate.operations.deploy.revisions import Revision, former_revision, read_revisions
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.stacks import StackState

_MEMORY_FOLDER = "/dev/shm"  # noqa: S108 - only as the parent of a private directory
_ROLLBACK_SECONDS = 900.0
"""The shortest timeout of an automatic rollback, because a short --timeout may be why the release failed."""


@dataclass
class ReleaseResult:
    """The result so far. It is updated at each step, so that a failure can report what it has left."""

    outcome: DeployOutcome = field(default_factory=DeployOutcome)
    findings: Sequence[Finding] = ()
    urls: Sequence[RouteCheck] = ()
    target: int = 0
    """The revision that the user has asked to restore."""
    previous: int = 0
    """The last good revision before this release."""
    restored: int = 0
    """The revision that is running after a failure."""
    unchanged: int = 0
    """The revision that a failed release has left as it was."""
    is_restoring: bool = False
    not_restored: str = ""
    """Why a failed release is still in place."""
    needs_downgrade: bool = False

    @property
    def migrated(self) -> list[str]:
        """The migrations that this release has completed."""
        planned = self.outcome.preview.migrations if self.outcome.preview else {}
        completed = (progress.service for progress in self.outcome.services if progress.state == "converged")
        return [name for name in completed if planned.get(name) == "run"]


@dataclass(kw_only=True)
class Release:
    """One `deploy` or `rollback` command.

    `approve` gets the preview and all findings before anything is changed, and raises if `policy` refuses
    one. `conclude` gets each outcome, and raises Failed unless it has converged.
    """

    application: Application
    table: RequestTable
    leader: LeaderCalls
    policy: RefusalPolicy
    timeout: float
    check: bool
    delete_volumes: Sequence[str]
    say: Callable[[str, str], None]
    approve: Callable[[DeployPreview | None, Sequence[Finding]], None]
    conclude: Callable[[DeployOutcome], None]
    result: ReleaseResult

    def deploy(self, *, rerun: Sequence[str], roll_back: bool, with_registry_auth: bool) -> None:
        """Release the repository's present state."""
        with _private_folder() as folder:
            resolved = resolve(self.application, VariableStore(self.table, self.application).read(), folder)

            def job_for(draft: Draft, findings: Sequence[Finding]) -> StackDeploy:
                files = replace(self._files(draft, findings), with_registry_auth=with_registry_auth)
                return replace(self._job(files), rerun=rerun)

            draft, findings = self._draft(resolved, folder, None)
            if self.check or any(map(self.policy.refuses, findings)):
                self._check(job_for(draft, findings), findings)
                return
            for finding in findings:
                if finding.code == "image-has-dotenv":  # After the push, this would be too late.
                    self.say(finding.subject, f"warning: {finding.message}")
            if image_sources(draft):
                self._pull_access.request_early()
            images = build_images(draft, self.say)
            with self._locked():
                # The swarm may have changed during the build.
                draft, findings = self._draft(resolved, folder, images)
                previous = former_revision(self._revisions(), {})
                self.result.previous = previous.number if previous else 0
                job = job_for(draft, findings)
                self._run(job, findings, draft_routes(draft), resolved.mask, roll_back=roll_back)
                prune_images(draft, self.say)

    def roll_back(self, number: int | None) -> None:
        """Restore a revision, or else the good release before the running one."""
        with ExitStack() as held:
            if not self.check:
                held.enter_context(self._locked())
            state = self._state()
            require_owner(self.application, state.specs.values())
            target = self._find_target(number, state)
            self.result.target = target.number
            current = former_revision(self._revisions(), {})
            self.result.previous = current.number if current and not current.has(target.specs) else 0
            job, findings = self._job(target.number), list(downgrades(target, state))
            if self.check:
                self._check(job, findings)
            else:
                self._run(
                    job, findings, routes_of(target.specs), released_mask(target.specs), roll_back=False
                )

    def _draft(
        self, resolved: Resolved, folder: Path, images: Mapping[str, str] | None
    ) -> tuple[Draft, list[Finding]]:
        services = self.leader.ask(partial(StackEngine.objects, kind="service"))
        draft = Draft(
            application=self.application,
            model=deepcopy(resolved.model),
            folder=Path(mkdtemp(dir=folder)),
            variables=resolved.values,
            dotenv=resolved.dotenv,
            live={name: raw["Spec"] for name, raw in services.items()},
            table=self.table,
            ask=self.leader.ask,
            readers=self._template.readers,
        )
        return draft, run_steps(draft, resolved, images)

    def _files(self, draft: Draft, findings: Sequence[Finding]) -> ComposeFiles:
        try:
            return stack_files(draft)
        except InvalidFiles as error:
            self._approve([*findings, *for_user(self.application, error.findings)], None)
            raise

    def _check(self, job: StackDeploy, findings: Sequence[Finding]) -> None:
        job.check()
        self._approve(findings, job.outcome.preview)

    def _approve(self, findings: Sequence[Finding], preview: DeployPreview | None) -> None:
        self.result.findings = [*findings, *for_user(self.application, preview.findings if preview else ())]
        self.approve(preview, self.result.findings)

    def _run(
        self,
        job: StackDeploy,
        findings: Sequence[Finding],
        routes: Sequence[Route],
        mask: Callable[[str], str],
        *,
        roll_back: bool,
    ) -> None:
        with ExitStack() as routed:

            def approve(preview: DeployPreview) -> None:
                self._approve(findings, preview)
                plan = self.table.plan()
                routed.enter_context(routing(self.leader, plan, job.stack, routes, job.deadline, self.say))

            try:
                self._deploy(job, approve, mask)
            except QuorateError as error:
                # After an unknown response, the release may yet succeed.
                if job.outcome.written and not self.result.target and not isinstance(error, Unknown):
                    self._recover(roll_back=roll_back)
                raise

    def _deploy(
        self, job: StackDeploy, approve: Callable[[DeployPreview], None], mask: Callable[[str], str]
    ) -> None:
        replace(job, mask=mask).run(approve)
        outcome = job.outcome
        probe = partial(ProbeOutput(self.table).describe, mask=lambda text: mask(outcome.mask(text)))
        outcome.services = with_probe_output(outcome.services, probe)
        outcome.logs = {name: list(map(mask, lines)) for name, lines in outcome.logs.items()}
        self.conclude(outcome)

    def _recover(self, *, roll_back: bool) -> None:
        """Restore the last good release if that is safe, and record what is running."""
        result = self.result
        try:
            target, state = former_revision(self._revisions(), {}), self._state()
            if target is None:
                result.not_restored = "there is no earlier good release"
                return
            # A few rejected tasks are enough to displace the last one that ran from Swarm's history.
            tasks = {**result.outcome.seen_tasks, **{task.id: task for task in state.tasks}}
            state = replace(state, tasks=tuple(tasks.values()))
            risks = [finding.cause for finding in downgrades(target, state)]
            result.previous, result.needs_downgrade = target.number, bool(risks)
            if result.outcome.is_migrating:
                result.not_restored = "a migration is still running"
            elif is_running(target, state):
                result.previous, result.unchanged = 0, target.number
            elif risks or not roll_back:
                result.not_restored = risks[0] if risks else "--no-rollback was given"
            else:
                self.say(
                    self.application.stack, f"the release has failed; restoring revision {target.number}"
                )
                result.is_restoring = True
                deadline = Deadline(max(self.timeout, _ROLLBACK_SECONDS))
                job = replace(self._job(target.number), outcome=DeployOutcome(), deadline=deadline)
                self._deploy(job, lambda _preview: None, released_mask(target.specs))
                result.restored = target.number
        except QuorateError as error:
            result.not_restored = f"the rollback has failed too: {error}"

    def _find_target(self, number: int | None, state: StackState) -> Revision:
        stack, revisions = self.application.stack, self._revisions()
        if number is None:
            log = self.leader.ask(partial(read_log, stack=stack))
            if target := previous_release(revisions, log, state):
                return target
            raise Failed(f"{stack} has no earlier good release. `quorate history` lists its revisions")
        for revision in revisions:
            if revision.number == number:
                return revision
        raise UsageError(f"{stack} has no revision {number}. `quorate history` lists its revisions")

    def _review(self) -> dict[str, str]:
        self.result.urls = verify_routes(self.leader, self.application.stack, self.say)
        return {url.service: url.message for url in self.result.urls if url.state == "failed"}

    @contextmanager
    def _locked(self) -> Iterator[None]:
        """Hold the stack's lock for all jobs, so that nothing comes between a failure and its rollback."""
        self._template.deadline = Deadline(self.timeout)
        with self._template.locked():
            yield

    def _job(self, source: ComposeFiles | int) -> StackDeploy:
        return replace(self._template, source=source, deadline=Deadline(self.timeout))

    @cached_property
    def _pull_access(self) -> PullAccess:
        return PullAccess(self.table, self.leader, self.say)

    @cached_property
    def _template(self) -> StackDeploy:
        return StackDeploy(
            self.leader,
            self.application.stack,
            source=0,
            prune=True,
            deadline=Deadline(self.timeout),
            say=self.say,
            outcome=self.result.outcome,
            readers=replace(cluster_readers(self.table, self.leader), registry=self._pull_access),
            delete_volumes=self.delete_volumes,
            origin=read_origin(self.table, [str(self.application.files[0])]),
            migrate_for_images=True,
            review=self._review,
        )

    def _state(self) -> StackState:
        return self.leader.ask(partial(StackEngine.stack, name=self.application.stack))

    def _revisions(self) -> list[Revision]:
        return self.leader.ask(partial(read_revisions, stack=self.application.stack))


@contextmanager
def _private_folder() -> Iterator[Path]:
    """Yield a directory for files with variables' values. Prefer memory, in case the command is killed."""
    parent = _MEMORY_FOLDER if os.access(_MEMORY_FOLDER, os.W_OK) else None
    with TemporaryDirectory(prefix="quorate-", dir=parent) as folder:
        yield Path(folder).resolve()
