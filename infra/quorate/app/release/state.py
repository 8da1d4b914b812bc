"""What a release tells its caller while it runs, and when it has ended."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Protocol

from quorate.app.release.relay_renewal import RelayState
from quorate.app.routes.verification import RouteCheck
from quorate.client.masking import SecretMask
from quorate.deploy.findings import Finding
from quorate.deploy.outcome import DeployOutcome
from quorate.deploy.plan.preview import DeployPreview


class Ending(StrEnum):
    """How far a release has come."""

    NOT_STARTED = "not-started"
    """No service was written."""
    UNFINISHED = "unfinished"
    RELEASED = "released"
    UNCHANGED = "unchanged"
    """The release failed before it changed what was serving."""
    RESTORING = "restoring"
    RESTORED = "restored"
    NOT_RESTORED = "not-restored"


@dataclass(frozen=True)
class Outcome:
    """How a release has ended, or would end if it were interrupted now.

    `serving` is the revision that the release began with, or 0.
    `reason` says why that was not restored, and `allow` has the hazards that a rollback to it must accept.
    """

    ending: Ending = Ending.NOT_STARTED
    serving: int = 0
    reason: str = ""
    allow: tuple[str, ...] = ()


@dataclass
class ReleaseState:
    """The progress of a release.

    It is updated at each step, so that a failure or an interruption can report what it has left.
    """

    outcome: Outcome = Outcome()
    deployment: DeployOutcome = field(default_factory=DeployOutcome)
    findings: Sequence[Finding] = ()
    urls: Sequence[RouteCheck] = ()
    target: int = 0
    """The revision that the user has asked to restore."""
    masks: list[SecretMask] = field(default_factory=list, repr=False)
    broken_redirects: Sequence[RouteCheck] = ()
    """These were seen inside the cluster, so they apply even if this machine cannot reach the site."""
    has_switched: bool = False
    """Whether a failed release has left the stack on its new database."""
    restored_setups: set[str] = field(default_factory=set)
    """The setup services that have restored a login after a failed release."""
    rerun_to_repair: str = ""
    """The setup service that can give a database the password which it has rejected."""
    relays: Mapping[str, RelayState] | None = None
    """The result of `--renew-relays --check`."""
    is_stopped: bool = False
    """Whether the application stays stopped, so that only its databases and migrations run."""

    def mask(self, text: str) -> str:
        """Hide the values of every release that the command has read, in any text that comes from a task."""
        return SecretMask.of_all(self.masks)(text)

    @property
    def migrated(self) -> list[str]:
        """The migrations that this release has completed."""
        planned = self.deployment.preview.migrations if self.deployment.preview else {}
        completed = (
            progress.service for progress in self.deployment.services if progress.state == "converged"
        )
        return [name for name in completed if planned.get(name) == "run"]


class ReleaseOutput(Protocol):
    """Shows a release to its user. It decides nothing."""

    def event(self, subject: str, message: str, /) -> None: ...

    def preview(self, preview: DeployPreview | None, findings: Sequence[Finding], /) -> None: ...

    def confirm(self, question: str, /) -> bool: ...

    def tasks(self, deployment: DeployOutcome, /) -> None:
        """Show what the new tasks have revealed, and the logs of those that failed."""
