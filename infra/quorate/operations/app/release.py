"""Release an application. Read `ReleaseCommand.deploy`, and then `_release`, from top to bottom.

The steps are: read, build, lock, record what is serving, check, write, follow, verify, and then finish or
restore. Each step is safe to repeat, so the next command completes an interrupted one.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing, nullcontext
from copy import deepcopy
from dataclasses import replace
from functools import partial
from pathlib import Path
from tempfile import mkdtemp

from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.operations.app.build.images import build_images
from quorate.operations.app.build.plan import image_sources
from quorate.operations.app.build.pruning import prune_images
from quorate.operations.app.candidate import Candidate, from_files, from_revision
from quorate.operations.app.database.identity import identities
from quorate.operations.app.database.switch import forget_identities, prepare_switch
from quorate.operations.app.draft import Draft
from quorate.operations.app.ownership import forget_owner, inherited_volumes, require_owner
from quorate.operations.app.private_folder import private_folder
from quorate.operations.app.release_session import ReleaseSession
from quorate.operations.app.release_state import Ending, Outcome
from quorate.operations.app.restore import restore
from quorate.operations.app.rollback import former_one_shots, previous_release
from quorate.operations.app.routes import routes_of, verify_routes
from quorate.operations.app.routes.inside import InsideClient
from quorate.operations.app.routes.verdict import RouteVerdict
from quorate.operations.app.serving import (
    StackHistory,
    content_digest,
    find_serving,
    store_serving,
    unfinished_attempt,
)
from quorate.operations.app.steps import for_user, run_steps, stack_files
from quorate.operations.app.update_order import interruptions
from quorate.operations.app.variables.resolve import Resolved, resolve
from quorate.operations.app.variables.store import StoredVariables, VariableStore
from quorate.operations.deploy.check.prepare import Prepared
from quorate.operations.deploy.deploy_stack import StackDeploy
from quorate.operations.deploy.deployment import Deployment
from quorate.operations.deploy.findings import Finding, InvalidFiles
from quorate.operations.deploy.read.specs import fingerprints_of
from quorate.operations.deploy.revisions import Revision
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState

_REMOVAL_SECONDS = 2.0
"""The time in which a removed service leaves Docker's DNS."""


class ReleaseCommand(ReleaseSession):
    """One `deploy` or `rollback` command. Both raise a QuorateError unless they succeed."""

    _seen: StackHistory
    """The history when the build began."""

    def deploy(self, *, rerun: Sequence[str], roll_back: bool, with_registry_auth: bool) -> None:
        """Release the repository's present state."""
        store = VariableStore(self.table, self.application)
        with private_folder() as folder:
            stored = store.read()
            resolved = resolve(self.application, stored, folder)
            self.log_in_early()
            draft = self._draft(resolved, folder)
            check_draft = partial(self._check_draft, draft, resolved, rerun, with_registry_auth)
            if self.check:
                check_draft()
                return
            images = build_images(draft, self.output.event, self._approve_images, check_draft)

            with self.locked():
                history = self.history()
                changes = history.changes_since(self._seen, self.stack)
                if (latest := store.read()) != stored:
                    changes.append(_variable_changes(self.stack, stored, latest))
                    resolved = resolve(self.application, latest, Path(mkdtemp(dir=folder)))
                before = self.wait_until_idle()
                draft = self._draft(resolved, folder)
                with self.leader.snapshot(listing("services"), listing("nodes")):
                    findings = [*self._fill(draft, resolved, images), *changes]
                    candidate = self._from_files(draft, findings, before, history, with_registry_auth)
                self._release(candidate, before, history, rerun=rerun, roll_back=roll_back)
                prune_images(draft, self.output.event)
        self._request_urls()

    def roll_back(self, number: int | None) -> None:
        """Restore a revision, or else the good release before the running one."""
        with nullcontext() if self.check else self.locked():
            before = self.look() if self.check else self.wait_until_idle()
            history = self.history()
            require_owner(self.application, before.specs.values())
            target = self._find_target(number, before, history)
            self.state.target = target.number
            risks = self.rollback_risks(target, before, history)
            candidate = replace(from_revision(target, before, history), findings=risks)
            for name in former_one_shots(target, before):
                if name in candidate.rules.untouched:
                    reason = f"it had finished in revision {target.number} and would run again"
                    self.output.event(name, f"warning: it is not rolled back, because {reason}")
            if self.check:
                self._check(candidate, before)
                return
            self._release(candidate, before, history, roll_back=False)
        self._request_urls()

    def _release(
        self,
        candidate: Candidate,
        before: StackState,
        history: StackHistory,
        *,
        rerun: Sequence[str] = (),
        roll_back: bool,
    ) -> None:
        """Run the steps that need the lock."""
        state = self.state
        with closing(InsideClient(self.table, self.leader)) as client:
            verdict = RouteVerdict(client, self.stack, self.policy, self.output.event)
            verdict.observe(before.specs, candidate.routes, history.log[-1].strict if history.log else ())
            serving = find_serving(before, history, time.time(), responds=not verdict.failing)

            rules = replace(candidate.rules, strict_addresses=verdict.strict)
            job, prepared = self._check(replace(candidate, rules=rules), before, rerun)
            specs = prepared.specs.services

            content = content_digest(specs, fingerprints_of(candidate.source))
            attempt = unfinished_attempt(history, content, time.time())
            if attempt and (history.find(attempt.serving) or not attempt.serving):
                serving = history.find(attempt.serving)
                verdict.failing.clear()  # The first attempt may be the cause.
            elif serving:
                serving = self.leader.ask(partial(store_serving, stack=self.stack, serving=serving))
            routes_change = self.set_routes(routes_of(specs), routes_of(serving.specs) if serving else ())

            allow = ("revision-not-converged",) if serving and not serving.converged else ()
            state.outcome = Outcome(Ending.UNFINISHED, serving.number if serving else 0, allow=allow)
            try:
                with job.begin(
                    prepared, before, content=content, serving=state.outcome.serving
                ) as deployment:
                    prepare_switch(self.leader.ask, self.stack, before.specs, specs, self.output.event)
                    deployment.write()
                    request_early = partial(self._request_urls, partial(verdict.responds, specs))
                    deployment.follow(None if routes_change or rules.first_runs else request_early)
                    self._verify_and_retire(deployment, verdict, specs, routes_change)
                    deployment.finish()
                if deployment.has_converged:
                    state.urls = verdict.confirmed(state.urls)
                    state.deployment.findings = [*state.deployment.findings, *verdict.status_changes()]
                else:
                    state.urls = [url for url in state.urls if url.state == "failed"]
                self.conclude(state.deployment)
            except Unknown:
                raise  # The release may yet succeed.
            except QuorateError:
                if state.deployment.written and not state.target:
                    restore(self, serving, verdict, content=content, roll_back=roll_back)
                raise
        state.outcome = replace(state.outcome, ending=Ending.RELEASED)
        if history.last_good is None:
            self.leader.ask(partial(forget_owner, application=self.application))
        if identities(specs):
            self.leader.ask(partial(forget_identities, stack=self.stack))

    def _verify_and_retire(
        self, deployment: Deployment, verdict: RouteVerdict, specs: Mapping[str, Raw], routes_change: bool
    ) -> None:
        """Verify again after each removal, because old routes and services can hide a fault."""
        is_verified = partial(self.verify, deployment, partial(verdict.failures, specs))
        is_good = is_verified()
        if is_good and routes_change:
            self.set_routes(routes_of(specs))
            is_good = is_verified()
        if is_good and deployment.remove_retained():
            self.set_routes(routes_of(specs))
            time.sleep(_REMOVAL_SECONDS)
            is_verified()

    def _check(
        self, candidate: Candidate, before: StackState, rerun: Sequence[str] = ()
    ) -> tuple[StackDeploy, Prepared]:
        """Show the preview. Raises Failed if a finding is refused."""
        job = replace(self.job(candidate), rerun=rerun, outcome=self.state.deployment)
        prepared = self.prepare(job, before)
        findings = [*candidate.findings, *for_user(self.application, prepared.preview.findings)]
        self.approve(
            prepared.preview, [*findings, *interruptions(prepared, before, candidate.rules.removed_last)]
        )
        return job, prepared

    def _check_draft(
        self, draft: Draft, resolved: Resolved, rerun: Sequence[str], with_registry_auth: bool
    ) -> None:
        """Log in, and run the checks that need no image. After a refusal, or for --check, run all of them."""
        if image_sources(draft) and not self.check:
            self.pull_access.request_early()
        with self.leader.snapshot(*StackHistory.listings(self.stack), listing("services")):
            self._seen = self.history()
            findings = self._fill(draft, resolved, None)
        if self.check or any(map(self.policy.refuses, findings)):
            before = self.look()
            self._check(
                self._from_files(draft, findings, before, self._seen, with_registry_auth), before, rerun
            )

    def _request_urls(self, responds: Callable[[], bool] = lambda: True) -> None:
        """Find problems with DNS or a firewall, once. Requests to a failing site would delay its restore."""
        if not self.state.urls and responds():
            self.state.urls = verify_routes(self.leader, self.stack, self.output.event, self.table)

    def _approve_images(self, findings: Sequence[Finding]) -> None:
        """Refuse images before they are pushed. Accepted findings appear in the preview."""
        if any(map(self.policy.refuses, findings)):
            self.approve(None, findings)
        for finding in findings:
            if finding.code in {
                "image-has-dotenv",
                "image-overrides-variables",
            }:  # A push publishes the file.
                self.output.event(finding.subject, f"warning: {finding.cause}")

    def _draft(self, resolved: Resolved, folder: Path) -> Draft:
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
        )

    def _fill(self, draft: Draft, resolved: Resolved, images: Mapping[str, str] | None) -> list[Finding]:
        services = self.leader.ask(partial(StackEngine.objects, kind="service"))
        draft.live = {name: raw["Spec"] for name, raw in services.items()}
        return [*run_steps(draft, resolved, images), *inherited_volumes(draft)]

    def _from_files(
        self,
        draft: Draft,
        findings: Sequence[Finding],
        before: StackState,
        history: StackHistory,
        with_registry_auth: bool,
    ) -> Candidate:
        try:
            files = replace(stack_files(draft), with_registry_auth=with_registry_auth)
        except InvalidFiles as error:
            self.approve(None, [*findings, *for_user(self.application, error.findings)])
            raise
        return replace(from_files(draft, files, before, history, self.output.event), findings=findings)

    def _find_target(self, number: int | None, state: StackState, history: StackHistory) -> Revision:
        if number is None:
            if (previous := previous_release(history.revisions, history.log, state)) is None:
                raise Failed(
                    f"{self.stack} has no earlier good release. `quorate history` lists its revisions"
                )
            number = previous.number
        if target := history.find(number):
            return target
        raise UsageError(f"{self.stack} has no revision {number}. `quorate history` lists its revisions")


def _variable_changes(stack: str, seen: StoredVariables, latest: StoredVariables) -> Finding:
    names = {name for name, _ in seen.values.items() ^ latest.values.items()} | (seen.unset ^ latest.unset)
    cause = f"stored variables were changed after this command had started: {', '.join(sorted(names)):.300}"
    return Finding("release-changed", stack, cause, "Deploy again, so that the build uses them too")
