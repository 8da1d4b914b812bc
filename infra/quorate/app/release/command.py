"""Release an application. Read `ReleaseCommand.deploy`, and then `release`, from top to bottom.

The steps are: read, build, lock, record what is serving, check, write, follow, verify, and then finish or
restore. Each step is safe to repeat, so the next command completes an interrupted one.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from tempfile import mkdtemp

from quorate.app.application import describe_missing_rules
from quorate.app.build.images import build_images
from quorate.app.build.pruning import prune_images
from quorate.app.database.identity import database_risks
from quorate.app.database.rebase import rebased
from quorate.app.database.setup_runs import ONE_PASSWORD
from quorate.app.database.transition import Transition
from quorate.app.deployed.serving import (
    StackHistory,
    content_digest,
    find_serving,
    store_serving,
    unfinished_attempt,
)
from quorate.app.former_owners import forget_owner
from quorate.app.private_folder import private_folder
from quorate.app.release.automatic_rollback import restore
from quorate.app.release.candidate import Candidate
from quorate.app.release.early_check import EarlyCheck
from quorate.app.release.session import DeployOptions, ReleaseSession
from quorate.app.release.state import Ending, Outcome
from quorate.app.release.without_build import image_digests
from quorate.app.routes.inside import InsideClient
from quorate.app.routes.labels import routes_of
from quorate.app.routes.proxy_image import fresh_copy
from quorate.app.routes.publishing import present_routes
from quorate.app.routes.verdict import RouteVerdict
from quorate.app.routes.verification import verify_routes
from quorate.app.variables.build_inputs import build_inputs
from quorate.app.variables.resolve import resolve
from quorate.app.variables.store import StoredVariables, VariableStore
from quorate.client.peers import refuse_older_cluster
from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.repositories import HAPROXY, is_default_haproxy
from quorate.deploy.deploy_stack import StackDeploy
from quorate.deploy.deployment import Deployment
from quorate.deploy.findings import Finding
from quorate.deploy.read.specs import fingerprints_of
from quorate.deploy.revisions.revision import RevisionFacts
from quorate.deploy.revisions.store import Origin, Revision, mark_unverified, mark_verified
from quorate.errors import Failed, QuorateError, Refused, Unknown
from quorate.swarm.docker.batching import listing
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.paused_services import any_paused
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState

_DOTENV_CODES = frozenset({"image-has-dotenv", "image-overrides-variables"})


@dataclass(frozen=True)
class _CheckedRelease:
    """A candidate that has passed the checks against the stack as it was before the `transition`."""

    request: StackDeploy
    transition: Transition
    digest: str
    has_first_runs: bool
    follows_unverified: bool

    @property
    def specs(self) -> Mapping[str, Raw]:
        return self.transition.prepared.specs.services


@dataclass(frozen=True)
class _Fallback:
    """The revision to restore if a release fails, or None if nothing was serving."""

    revision: Revision | None
    is_inherited: bool
    """Whether an unfinished attempt at the same release has already chosen and stored it."""


class ReleaseCommand(ReleaseSession):
    """The steps of a release, which raise a QuorateError unless they succeed. A rollback runs them too."""

    def deploy(
        self,
        *,
        rerun: Sequence[str],
        roll_back: bool,
        with_registry_auth: bool,
        build: bool = True,
        renew_relays: bool = False,
        confirm: Callable[[str], bool] | None = None,
    ) -> None:
        """Release the repository's present state. `confirm` asks the user a question, if there is one."""
        self._require_supported()
        self.options = DeployOptions(rerun, with_registry_auth, build, renew_relays)
        early = EarlyCheck(self, confirm)
        store = VariableStore(self.table, self.application)
        with private_folder() as folder, ExitStack() as cleanup:
            stored = store.read()
            resolved = resolve(self.application, stored, folder)
            self.log_in_early()
            if renew_relays:
                self.options = replace(self.options, relay_image=self._fresh_relay_image())
            draft = self.draft(resolved, folder)
            check_draft = partial(early.run, draft, resolved)
            if self.check:
                check_draft()
                return
            images = {}
            if build:
                images = build_images(draft, self.say, self._approve_images, check_draft, cleanup)
                self.facts = RevisionFacts(
                    build_variables=build_inputs(self.application, resolved.values, stored.versions),
                    images=image_digests(self.application, images),
                )
            else:
                check_draft()

            with self.locked():
                self.data.refresh()
                history = self.history()
                changes = history.changes_since(early.history, self.stack)
                if (latest := store.read()) != stored:
                    changes.append(_variable_changes(self.stack, stored, latest))
                    resolved = resolve(self.application, latest, Path(mkdtemp(dir=folder)))
                before = self.wait_until_idle()
                draft = self.draft(resolved, folder)
                with self.leader.snapshot(listing("services"), listing("nodes")):
                    findings = [*self.fill(draft, resolved, images, history), *early.older, *changes]
                    candidate = self.candidate(draft, findings, before, history)
                self.release(candidate, before, history, roll_back=roll_back)
                prune_images(draft, self.say)
        self.request_urls()

    def _require_supported(self) -> None:
        """Refuse agents that are too old, and a project without the rules."""
        try:
            refuse_older_cluster(self.table)
        except Refused:
            # Only a release starts the services that a swarm restore has held.
            if not any(map(is_held, self.look().specs.values())):
                raise
        if self.application.has_rules:
            return
        refusal = describe_missing_rules(self.application.root)
        if not self.check:
            raise Failed(refusal)
        self.say(self.stack, f"warning: {refusal}")

    def _fresh_relay_image(self) -> str:
        """Return the image that renews the relays, or an empty string to keep theirs."""
        images = {relay.proven_image for relay in self.look().services if LABEL_DATABASE in relay.labels}
        if not any(is_default_haproxy(image, is_relay=True) for image in images):
            self.say(self.stack, "warning: nothing to renew: it has no database relay with Quorate's HAProxy")
            return ""
        if not ((plan := self.table.plan()) and plan.ecr_registry):
            self.say(self.stack, "warning: without `ecr: true`, `status` cannot see that a relay was renewed")
            return HAPROXY
        if self.check:
            return ""
        image = fresh_copy(self.leader, plan, self.say).name
        if images == {image}:
            self.say(self.stack, "the relays already run the latest HAProxy")
        return image

    def release(
        self, candidate: Candidate, before: StackState, history: StackHistory, *, roll_back: bool
    ) -> None:
        """Run the steps that need the lock."""
        with closing(InsideClient(self.table, self.leader)) as client:
            # The new release must respond as well as the present one.
            verdict = self.observe_routes(client, candidate, before, history)

            # Only the tasks show what is serving: an earlier release may have stopped halfway.
            observed = find_serving(before, history, time.time(), responds=verdict.was_responding)

            # A refused release must leave the stack as it was.
            release = self._check_release(candidate, before, history, verdict, observed)

            # Every task needs the assets of both releases before the first new one serves.
            self.assets.publish(release.transition.prepared, before, history)

            # A repeated command restores what its first attempt would have restored.
            fallback = _choose_fallback(observed, history, release.digest, time.time())

            # The fallback must outlive this command.
            serving = self._adopt_fallback(fallback, verdict)

            # Old routes stay until the new ones have responded.
            routes_change = self._add_routes(release, serving)

            # From here on, an interrupted command must tell its user how to roll back.
            self.state.outcome = _unfinished(serving, release.transition.wanted)
            try:
                self._roll_out(release, verdict, routes_change)
            except Unknown:
                raise  # The release may yet succeed.
            except QuorateError:
                self._restore_if_written(release, serving, verdict, roll_back=roll_back)
                raise
        self.state.outcome = replace(self.state.outcome, ending=Ending.RELEASED)

        # The services now name the stack's owner and its data.
        release.transition.finish()
        if history.last_good is None:
            self.leader.ask(partial(forget_owner, application=self.application))

    def observe_routes(
        self, client: InsideClient, candidate: Candidate, before: StackState, history: StackHistory
    ) -> RouteVerdict:
        verdict = RouteVerdict(
            client, self.stack, self.policy, self.say, is_stopped=any_paused(before.services)
        )
        succeeded_earlier = history.log[-1].strict if history.log else ()
        verdict.observe(before.specs, candidate.routes, succeeded_earlier)
        return verdict

    def _check_release(
        self,
        candidate: Candidate,
        before: StackState,
        history: StackHistory,
        verdict: RouteVerdict,
        observed: Revision | None,
    ) -> _CheckedRelease:
        rules = replace(candidate.rules, strict_addresses=verdict.strict)
        request, transition = self.review(replace(candidate, rules=rules), before, history, may_ask=True)
        verdict.is_stopped = self.state.is_stopped
        digest = content_digest(transition.prepared.specs.services, fingerprints_of(candidate.source))
        earlier = [*history.revisions, observed] if observed else history.revisions
        return _CheckedRelease(
            request,
            transition,
            digest,
            has_first_runs=bool(rules.first_runs),
            follows_unverified=any(revision.unverified for revision in earlier),
        )

    def _adopt_fallback(self, fallback: _Fallback, verdict: RouteVerdict) -> Revision | None:
        """Store the fallback's revision unless an earlier attempt has, and return the stored one."""
        if fallback.is_inherited:
            # The first attempt may have broken these routes, so a restore must verify them too.
            verdict.failing.clear()
            return fallback.revision
        if fallback.revision is None:
            return None
        serving = fallback.revision
        if not serving.origin.deployed_by:  # Another tool has deployed the stack.
            serving = replace(serving, origin=Origin(self.origin.deployed_by))
        return self.leader.ask(partial(store_serving, stack=self.stack, serving=serving))

    def _add_routes(self, release: _CheckedRelease, serving: Revision | None) -> bool:
        """Route to both releases, and return whether the routes change."""
        old_routes = routes_of(serving.specs) if serving else ()
        return self.set_routes(routes_of(release.specs), old_routes)

    def _roll_out(self, release: _CheckedRelease, verdict: RouteVerdict, routes_change: bool) -> None:
        """Write, follow and verify the services. Raises Failed unless all have converged."""
        before = release.transition.before
        serving = self.state.outcome.serving
        with release.request.begin(
            release.transition.rollout, before, content=release.digest, serving=serving
        ) as deployment:
            release.transition.switch()
            deployment.write()
            self._follow(deployment, release, verdict, routes_change)
            self._verify_logins(deployment, release.transition)
            self._verify_and_retire(deployment, verdict, release.specs, routes_change)
            if deployment.has_converged and self.state.is_stopped:
                self.leader.ask(partial(mark_unverified, stack=self.stack))
            elif deployment.has_converged and release.follows_unverified:
                self.leader.ask(partial(mark_verified, stack=self.stack))
            deployment.finish()
        self._record_responses(deployment, verdict)
        self.conclude(self.state.deployment)

    def _follow(
        self, deployment: Deployment, release: _CheckedRelease, verdict: RouteVerdict, routes_change: bool
    ) -> None:
        """Wait for the services. Where possible, request the public URLs during their period of stability."""
        if routes_change or release.has_first_runs:
            deployment.follow()
        else:
            responds = partial(verdict.responds, release.specs)
            deployment.follow(meanwhile=partial(self.request_urls, responds))

    def _verify_logins(self, deployment: Deployment, transition: Transition) -> None:
        if not deployment.has_converged:
            return
        for relay, lockout in transition.lockouts():
            reason = f"{relay.name} rejects the password that it uses. {ONE_PASSWORD}"
            deployment.reject(dict.fromkeys(lockout.services, reason))
            if lockout.needs_rerun:
                self.state.rerun_to_repair = self.application.short_name(relay.setup["Name"])

    def _verify_and_retire(
        self, deployment: Deployment, verdict: RouteVerdict, specs: Mapping[str, Raw], routes_change: bool
    ) -> None:
        """Verify again after each removal, because old routes and services can hide a fault."""

        def verify(*, has_old_routes: bool) -> bool:
            present = self.leader.ask(partial(present_routes, stack=self.stack)) if has_old_routes else []
            return self.verify(deployment, partial(verdict.failures, specs, beside=present))

        is_good = verify(has_old_routes=routes_change)
        if is_good and routes_change:
            self.set_routes(routes_of(specs))
            # A half-updated service keeps its route and its login until it is removed.
            is_good = verify(has_old_routes=deployment.has_retained)
        if is_good and self.retire(deployment, routes_of(specs)):
            verify(has_old_routes=False)  # A failure rejects the deployment.

    def _record_responses(self, deployment: Deployment, verdict: RouteVerdict) -> None:
        """Keep only the responses that still apply now that the deployment has ended."""
        state = self.state
        if deployment.has_converged:
            state.urls = verdict.confirmed(state.urls)
            state.broken_redirects = verdict.broken_redirects()
            state.deployment.findings = [*state.deployment.findings, *verdict.status_changes()]
        else:
            state.urls = [url for url in state.urls if url.state == "failed"]

    def _restore_if_written(
        self, release: _CheckedRelease, serving: Revision | None, verdict: RouteVerdict, *, roll_back: bool
    ) -> None:
        is_rollback_command = bool(self.state.target)
        if self.state.deployment.written and not is_rollback_command:
            wanted = routes_of(release.specs)
            restore(self, serving, verdict, content=release.digest, roll_back=roll_back, wanted=wanted)

    def request_urls(self, responds: Callable[[], bool] = lambda: True) -> None:
        """Find problems with DNS or a firewall, once. Requests to a failing site would delay its restore."""
        if not self.state.is_stopped and not self.state.urls and responds():
            self.state.urls = verify_routes(self.leader, self.stack, self.say, self.table)
        broken = {check.url: check for check in self.state.broken_redirects}
        self.state.urls = [broken.get(check.url, check) for check in self.state.urls]

    def _approve_images(self, findings: Sequence[Finding]) -> None:
        """Refuse images before they are pushed. Accepted findings appear in the preview."""
        if any(map(self.policy.refuses, findings)):
            self.approve(preview=None, findings=findings)
        for finding in findings:
            if finding.code in _DOTENV_CODES:  # A push publishes the file.
                self.say(finding.subject, f"warning: {finding.cause}")


def _choose_fallback(observed: Revision | None, history: StackHistory, digest: str, now: float) -> _Fallback:
    """Choose what the release with this digest restores if it fails. `observed` is serving now."""
    if attempt := unfinished_attempt(history, digest, now):
        original = history.find(attempt.serving)
        was_deleted = attempt.serving != 0 and original is None
        if not was_deleted:
            return _Fallback(original, is_inherited=True)
    return _Fallback(observed, is_inherited=False)


def _unfinished(serving: Revision | None, wanted: Mapping[str, Raw]) -> Outcome:
    if serving is None:
        return Outcome(Ending.UNFINISHED)
    allow = () if serving.converged else ("revision-not-converged",)
    hazards = {risk.code for risk in database_risks(wanted, rebased(serving, wanted).specs)}
    return Outcome(Ending.UNFINISHED, serving.number, allow=(*allow, *sorted(hazards)))


def _variable_changes(stack: str, seen: StoredVariables, latest: StoredVariables) -> Finding:
    changed_values = seen.values.items() ^ latest.values.items()
    names = {name for name, _ in changed_values}
    names |= seen.unset ^ latest.unset
    cause = f"stored variables were changed after this command had started: {', '.join(sorted(names)):.300}"
    return Finding("release-changed", stack, cause, "Deploy again, so that the build uses them too")
