"""The result of a deployment, and the error that describes its failure."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.client.masking import SecretMask
from quorate.deploy.findings import Finding
from quorate.deploy.follow.convergence import ServiceProgress, progress_text
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.revisions.store import Revision
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw, ServiceTask


@dataclass
class DeployOutcome:
    """A deployment's result so far. Each step updates it, so that a failure can report its progress.

    `written` means that a service may have changed. `former` is the rollback revision. `added` is True if the
    stack may have services that `former` lacks, which a rollback must remove. `new_stack` means that the
    stack had no services. `not_updated` names the services that still wait for others, and `logs` has the
    last output of unconverged services. `findings` are those about the new tasks, in addition to the
    preview's. `mask` hides the stack's secrets in other output of its tasks.
    """

    preview: DeployPreview | None = None
    written: bool = False
    revision: int | None = None
    services: Sequence[ServiceProgress] = ()
    former: Revision | None = None
    added: bool = False
    new_stack: bool = False
    not_updated: Sequence[str] = ()
    logs: dict[str, list[str]] = field(default_factory=dict)
    mask: SecretMask = field(default_factory=SecretMask, repr=False)
    specs: Sequence[Mapping[str, Raw]] = field(default=(), repr=False)
    """The services before the deployment, and as planned. Swarm may roll back to the former."""
    findings: Sequence[Finding] = ()
    seen_tasks: Mapping[str, ServiceTask] = field(default_factory=dict, repr=False)
    """The last known state of each task by ID, including those that Swarm has since deleted."""

    @property
    def is_migrating(self) -> bool:
        """Whether a migration may still be running."""
        if self.preview is None:
            return False
        ended = {progress.service for progress in self.services if progress.state != "converging"}
        started = self.preview.migrations.keys() - set(self.not_updated)
        return bool(started - ended)


class NotConverged(Failed):
    """The failure of a deployment's `services`. `timeout` is 0 unless they only ran out of time."""

    def __init__(
        self, message: str, services: Sequence[ServiceProgress], timeout: float, advice: str
    ) -> None:
        super().__init__(message)
        self.services = services
        self.timeout = timeout
        self.advice = advice


def require_converged(
    outcome: DeployOutcome,
    timeout: float,
    where_to_look: Callable[[str, bool], str] = lambda service, _: f"See {suggest('logs', service)}",
) -> None:
    """Raise Failed unless all have converged. `where_to_look` takes a service and whether it migrates."""
    unconverged = [progress for progress in outcome.services if progress.state != "converged"]
    held = f"Not updated: {', '.join(outcome.not_updated)}. " if outcome.not_updated else ""
    if not unconverged and outcome.not_updated:
        raise Failed(f"timed out after {timeout:g} s. {held}Run the command again, or increase --timeout")
    if not unconverged:
        return
    migrations = outcome.preview.migrations if outcome.preview else {}
    # Describe a failure rather than a timeout, and among those a migration rather than a server.
    failed = [progress for progress in unconverged if progress.state == "failed"]
    candidates = failed or unconverged
    first = next((progress for progress in candidates if progress.service in migrations), candidates[0])
    result = "has failed" if first.state == "failed" else f"did not converge in {timeout:g} s"
    others = ", ".join(progress.service for progress in unconverged if progress is not first)
    subject = first.service
    advice = where_to_look(first.service, first.service in migrations)
    if first.service in migrations:
        fix = "Fix it and deploy again" if first.state == "failed" else "It continues; deploy again to finish"
        subject = f"migration {subject}"
        advice = f"{fix}. {advice}"
    also = f"Also not converged: {others}. " if others else ""
    message = f"{subject} {result}: {progress_text(first)}. {also}{held}{advice}"
    raise NotConverged(message, unconverged, 0 if failed else timeout, advice)
