"""Decide when to renew a service's ECR credentials. `renew_logins.py` applies the decisions.

Engines do not use credential helpers (moby#31063, moby#36126). A task pulls with the credentials in its
service spec, which can be written but not read back. The leader therefore tracks its own writes, and a new
leader renews all credentials.

Swarm keeps a running task if only its credentials or only its constraints change, but replaces it if both
differ (`IsTaskDirty` in SwarmKit's orchestrator/task.go). Tasks moved by a drain are affected, because they
still have the drain constraint.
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
from quorate.swarm.state.task_progress import completed_slots

PULLED = frozenset({"ready", "starting", "running"})
"""Task states after the image pull. New credentials make Swarm replace tasks in earlier states."""


@dataclass(frozen=True)
class GivenLogin:
    """The image for which this leader wrote credentials, and their renewal time (monotonic)."""

    image: str
    renew_at: float


class LoginStep(StrEnum):
    """The kind of service update to apply."""

    WRITE = "a new login"
    REPLACE = "a new login, and new tasks before those of former constraints stop"
    RESTORE = "its own settings back"


@dataclass(frozen=True)
class LoginWait:
    """The reason that a due renewal is postponed."""

    reason: str


def lies_in(image: str, registry: str) -> bool:
    """Return whether the image is pulled from this host."""
    return image.startswith(f"{registry}/")


def is_due(service: SwarmService, given: GivenLogin | None, now: float) -> bool:
    """Return whether the service needs to be checked for renewal."""
    return given is None or given.image != service.image or now >= given.renew_at or service.renews_login


def next_step(
    service: SwarmService, tasks: Sequence[ServiceTask], registry: str, *, expiring: bool
) -> LoginStep | LoginWait | None:
    """Return the next renewal step, or None while the service's tasks are being replaced.

    `expiring` means the credentials are unknown or past half their lifetime. Otherwise only the image
    changed.
    """
    pulled = [task for task in tasks if task.stays and task.state in PULLED]
    outdated = any(_container(task.template) != _container(service.template) for task in pulled)
    misplaced = any(task.template.get("Placement") != service.template.get("Placement") for task in pulled)
    if service.renews_login:
        return _while_replacing(service, tasks, misplaced=misplaced, outdated=outdated, expiring=expiring)
    if service.is_job or (completed_slots(service, tasks) and not any(task.stays for task in tasks)):
        what = "is a job" if service.is_job else "has finished"
        return LoginWait(f"it {what}, and an update would rerun it: deploy it with --with-registry-auth")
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
        # Any write resumes the update and overwrites the spec used for rollback.
        if outdated or _two_in_one_place(tasks) or not expiring:
            return LoginWait("its last update failed and is paused: roll it back, or deploy it again")
        return None
    # An unschedulable task keeps an update in progress indefinitely, even with nothing left to replace.
    stalled = expiring and not outdated and _has_pending(tasks)
    # Swarm sets the update status shortly after the spec changes.
    begins = outdated and not service.update
    if begins or _two_in_one_place(tasks) or (service.update in UPDATING and not stalled):
        return LoginWait("an update is in progress")
    return None


def _failed_to_enter(service: SwarmService, tasks: Sequence[ServiceTask], registry: str) -> bool:
    """Return whether an update from another registry to this one paused for lack of credentials.

    Writing credentials resumes it. This happens only once, because the previous spec then uses this registry.
    """
    return (
        service.update == "paused"
        and not lies_in(service.former_image, registry)
        and not _two_in_one_place(tasks)
        and any(task.state == "rejected" and image_of(task.template) == service.image for task in tasks)
    )


def _for_misplaced(service: SwarmService, tasks: Sequence[ServiceTask]) -> LoginStep | LoginWait:
    """Return the step for a service whose tasks Swarm would replace if its credentials changed."""
    if fate_on_drain(service)[0] is Leaving.MOVES:
        return LoginStep.REPLACE
    # Its tasks cannot overlap, so accept the downtime only if a task is already failing to start.
    if any(task.state == "rejected" for task in tasks):
        return LoginStep.WRITE
    return LoginWait(
        "its constraints have changed since its tasks started, so new credentials would restart them. "
        "Credentials are renewed when a task is rejected, or after `docker service update --force`"
    )


def _while_replacing(
    service: SwarmService, tasks: Sequence[ServiceTask], *, misplaced: bool, outdated: bool, expiring: bool
) -> LoginStep | LoginWait | None:
    if _two_in_one_place(tasks):
        return None
    if not (misplaced or outdated):
        return LoginStep.RESTORE
    if service.update in HALTED:
        # Restoring its settings would resume the update, which could stop healthy tasks one by one.
        return LoginWait("a replacement task failed, and the update is paused: deploy it again")
    # A completed update replaces no more tasks, and credentials still expire during a stalled one.
    stalled = service.update == "completed" or (expiring and _has_pending(tasks))
    return LoginStep.WRITE if stalled and not outdated else None


def _two_in_one_place(tasks: Sequence[ServiceTask]) -> bool:
    """Return whether a task overlaps with its replacement. Any update would stop the old one immediately.

    Global services have no slots, so their tasks are grouped by node.
    """
    places = Counter(task.slot or task.node for task in tasks if task.stays and task.node)
    return any(count > 1 for count in places.values())


def _has_pending(tasks: Sequence[ServiceTask]) -> bool:
    return any(task.stays and task.state == "pending" and not task.node for task in tasks)


def _container(template: Raw) -> Raw:
    """Return a template without placement or runtime. The engine reports the runtime only for services."""
    return {key: value for key, value in template.items() if key not in {"Placement", "Runtime"}}
