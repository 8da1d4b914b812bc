"""When a service whose image lies in ECR is given a login, and when it is left alone. Pure.

Engines ask no credential helper (moby#31063, moby#36126): a task pulls with the login in its service's spec,
which the engine takes with an update and shows to nobody. So the leader goes by what it has written itself,
and a new leader writes once more.

An update that changes the login alone leaves a running task as it is, and so does one that changes
constraints alone. A task that differs from its service in both is replaced (SwarmKit's orchestrator/task.go,
`IsTaskDirty`), and those that a drain has moved still carry the drain's constraint.

`renew_logins.py` looks and writes.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from quorate.swarm.state.services import (
    HALTED,
    UPDATING,
    Leaving,
    Raw,
    ServiceTask,
    SwarmService,
    fate_on_drain,
    image_of,
)

PULLED = frozenset({"ready", "starting", "running"})
"""States of a task that has its image; Swarm replaces a task before these for a new login."""


@dataclass(frozen=True)
class GivenLogin:
    """The login that this leader has written: for which image, and when it is due again (monotonic clock)."""

    image: str
    renew_at: float


class LoginStep(StrEnum):
    """A write to a service, in the words of the journal."""

    WRITE = "a new login"
    REPLACE = "a new login, and new tasks before those of former constraints stop"
    RESTORE = "its own settings back"


@dataclass(frozen=True)
class LoginWait:
    """Why a service that is due gets no login now."""

    reason: str


def lies_in(image: str, registry: str) -> bool:
    """Say whether the image is pulled from this host."""
    return image.startswith(f"{registry}/")


def is_due(service: SwarmService, given: GivenLogin | None, now: float) -> bool:
    """Say whether the service's tasks have to be looked at."""
    return given is None or given.image != service.image or now >= given.renew_at or service.renews_login


def next_step(
    service: SwarmService, tasks: Sequence[ServiceTask], registry: str, *, expiring: bool
) -> LoginStep | LoginWait | None:
    """Return what is to be done about a service that is due; None while its tasks are being replaced.

    `expiring`: its login is half over or unknown; else it has only changed its image.
    """
    pulled = [task for task in tasks if task.stays and task.state in PULLED]
    outdated = any(_container(task.template) != _container(service.template) for task in pulled)
    misplaced = any(task.template.get("Placement") != service.template.get("Placement") for task in pulled)
    if service.renews_login:
        return _while_replacing(service, tasks, misplaced=misplaced, outdated=outdated, expiring=expiring)
    if service.is_job:
        return LoginWait("it is a job, and an update would rerun it: deploy it with --with-registry-auth")
    if service.touched:
        return LoginWait("its tasks are being moved")
    if _failed_to_enter(service, tasks, registry):
        return LoginStep.WRITE
    if wait := _update_in_the_way(service, tasks, outdated=outdated, expiring=expiring):
        return wait
    return _for_misplaced(service, tasks) if misplaced else LoginStep.WRITE


def _update_in_the_way(
    service: SwarmService, tasks: Sequence[ServiceTask], *, outdated: bool, expiring: bool
) -> LoginWait | None:
    if service.update in HALTED:
        # Any write resumes the update, and takes away the spec that a rollback returns to.
        if outdated or _two_in_one_place(tasks) or not expiring:
            return LoginWait("its last update failed and is paused: roll it back, or deploy it again")
        return None
    # A task that fits nowhere keeps an update open for ever, though nothing is left for it to replace.
    stalled = expiring and not outdated and _has_pending(tasks)
    # Swarm names an update a moment after its spec has changed.
    begins = outdated and not service.update
    if begins or _two_in_one_place(tasks) or (service.update in UPDATING and not stalled):
        return LoginWait("an update is in progress")
    return None


def _failed_to_enter(service: SwarmService, tasks: Sequence[ServiceTask], registry: str) -> bool:
    """Say whether an update to an image of the registry, from one elsewhere, is paused for want of a login.

    The write resumes it, and does so once: afterwards the former spec names the registry as well.
    """
    return (
        service.update == "paused"
        and not lies_in(service.former_image, registry)
        and not _two_in_one_place(tasks)
        and any(task.state == "rejected" and image_of(task.template) == service.image for task in tasks)
    )


def _for_misplaced(service: SwarmService, tasks: Sequence[ServiceTask]) -> LoginStep | LoginWait:
    """Return the step for a service that has tasks which Swarm will replace for any new login."""
    if fate_on_drain(service)[0] is Leaving.MOVES:
        return LoginStep.REPLACE
    # Two of its tasks may not run side by side, so a gap is worth it only where a task cannot start.
    if any(task.state == "rejected" for task in tasks):
        return LoginStep.WRITE
    return LoginWait(
        (
            "its constraints have changed since its tasks started, so new credentials would restart them. "
            "Credentials are renewed when a task is rejected, or after `docker service update --force`"
        )
    )


def _while_replacing(
    service: SwarmService, tasks: Sequence[ServiceTask], *, misplaced: bool, outdated: bool, expiring: bool
) -> LoginStep | LoginWait | None:
    if _two_in_one_place(tasks):
        return None
    if not (misplaced or outdated):
        return LoginStep.RESTORE
    if service.update in HALTED:
        # Its own settings would resume the update, and may stop each good task before the next one fails.
        return LoginWait("a replacement task failed, and the update is paused: deploy it again")
    # An update that is over replaces nothing more; while one finds no room, the login still ends.
    stalled = service.update == "completed" or (expiring and _has_pending(tasks))
    return LoginStep.WRITE if stalled and not outdated else None


def _two_in_one_place(tasks: Sequence[ServiceTask]) -> bool:
    """Say whether a task starts beside the one that it replaces: any write would end the old one at once.

    A global service has no slots, and one task on each node.
    """
    places = Counter(task.slot or task.node for task in tasks if task.stays and task.node)
    return any(count > 1 for count in places.values())


def _has_pending(tasks: Sequence[ServiceTask]) -> bool:
    return any(task.stays and task.state == "pending" and not task.node for task in tasks)


def _container(template: Raw) -> Raw:
    """Return a template without its placement. The engine names the runtime in a service and in no task."""
    return {key: value for key, value in template.items() if key not in {"Placement", "Runtime"}}
