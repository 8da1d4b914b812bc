"""Check a release before its build, so that a refusal costs no build."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import TypeVar

from quorate.app.build.plan import image_sources
from quorate.app.deployed.serving import StackHistory
from quorate.app.draft import Draft
from quorate.app.prepare.steps import ignored_settings, stack_files
from quorate.app.release.running_release import older_checkout
from quorate.app.release.session import ReleaseSession
from quorate.app.release.state import ReleaseState
from quorate.app.session import AppSession
from quorate.app.variables.resolve import Resolved
from quorate.deploy.findings import Finding, InvalidFiles, RefusalPolicy
from quorate.deploy.read.specs import fingerprints_of
from quorate.deploy.stack_specs import Fingerprints
from quorate.errors import Failed, QuorateError
from quorate.swarm.docker.batching import listing

_Session = TypeVar("_Session", bound=ReleaseSession)
_IMAGE_INDEPENDENT = frozenset(
    {
        # Ports and networks
        *("port-in-use", "reserved-port", "alias-in-use", "invalid-network"),
        *("subnet-in-use", "subnet-overlaps-bridge"),
        # Logins
        *("login-partial", "login-removed"),
        # Roles
        *("role-unknown", "role-host-network", "role-variables", "role-overridden", "role-nodes-outdated"),
        # Capacity
        *("capacity", "constraint", "managers-not-schedulable", "missing-label", "node-size", "pool-limit"),
        # Volumes
        *("volume-replaced", "volume-shrink", "volume-options", "volume-name", "volume-zone"),
        *("volume-replicas", "volume-global", "volume-autoscaled", "volume-shared", "volume-repeated"),
        *("volume-start-first", "volumes-disabled", "unusable-mount"),
        # Definitions
        *("invalid-file", "invalid-name", "invalid-label", "invalid-schedule", "invalid-sysctl"),
        *("missing-config", "missing-network", "missing-secret", "name-in-use", "unsupported-key"),
    }
)
"""Any other finding may depend on an image, or on whether the build changes it."""


class _NoOutput:
    """The output of a trial run. The release itself shows its preview."""

    def event(self, *_arguments: object) -> None:
        """Show nothing."""

    preview = tasks = event

    def confirm(self, _question: str, /) -> bool:
        return False


@dataclass
class EarlyCheck:
    """The checks that need no image. `confirm` asks whether to release a diverged checkout."""

    session: ReleaseSession
    confirm: Callable[[str], bool] | None
    history: StackHistory = field(init=False)
    """The history when the build began."""
    older: Sequence[Finding] = ()

    def run(self, draft: Draft, resolved: Resolved) -> None:
        """Log in, fill the draft and check it. After a refusal, or for --check, run all checks."""
        session = self.session
        if image_sources(draft) and not session.check:
            session.pull_access.request_early()
            with suppress(QuorateError):
                session.table.caller()  # The table keeps it for the revision.
        with session.leader.snapshot(*StackHistory.listings(session.stack), listing("services")):
            self.history = session.history()
            findings = session.fill(draft, resolved, images=None, history=self.history)
        self.older = list(older_checkout(session.application, self.history, session.look))
        findings += self.older
        if session.check or self._is_refused(draft, findings):
            self._preview(session, draft, findings)
        if self.older and not session.check:
            session.say(session.stack, f"warning: {self.older[0].cause}")
            is_allowed = self.older[0].code in session.policy.allowed
            if self.confirm and not is_allowed and not self.confirm("Release this checkout anyway?"):
                raise Failed(
                    f"{session.stack} was not changed. Pull or merge the running commit, and deploy again"
                )

    def _is_refused(self, draft: Draft, findings: Sequence[Finding]) -> bool:
        """A plan takes many requests, so only new settings get one before their build."""
        session = self.session
        if any(map(session.policy.refuses, [*findings, *ignored_settings(draft)])):
            return True
        if not (session.options.builds and image_sources(draft) and _changes_settings(draft, self.history)):
            return False
        # A separate session caches nothing that the release must read under its lock.
        trial = trial_of(ReleaseSession, session, session.policy, session.delete_volumes)
        trial.options = session.options
        trial.pull_access = session.pull_access
        with suppress(QuorateError):  # The release repeats every check.
            self._preview(trial, draft, findings)
        refused = filter(session.policy.refuses, trial.state.findings)
        return any(finding.code in _IMAGE_INDEPENDENT for finding in refused)

    def _preview(self, session: ReleaseSession, draft: Draft, findings: Sequence[Finding]) -> None:
        before = session.look()
        session.review(session.candidate(draft, findings, before, self.history), before, self.history)


def trial_of(
    kind: type[_Session], session: AppSession, policy: RefusalPolicy, delete_volumes: Sequence[str]
) -> _Session:
    """Open a release that changes nothing and shows nothing, on the connections of `session`."""
    return kind(
        application=session.application,
        table=session.table,
        leader=session.leader,
        policy=policy,
        timeout=session.timeout,
        check=True,
        delete_volumes=delete_volumes,
        output=_NoOutput(),
        state=ReleaseState(),
    )


def _changes_settings(draft: Draft, history: StackHistory) -> bool:
    """Return whether more than images and variables differ from the last good release, without a request."""
    if history.last_good is None:
        return True
    try:
        wanted = fingerprints_of(stack_files(draft))
    except InvalidFiles:
        return True
    return _settings(wanted) != _settings(history.last_good.fingerprints)


def _settings(services: Mapping[str, Fingerprints]) -> set[tuple[str, str, str]]:
    return {
        (name, path, digest)
        for name, fingerprints in services.items()
        for path, digest in fingerprints.items()
        if not path.startswith(("image", "environment"))
    }
