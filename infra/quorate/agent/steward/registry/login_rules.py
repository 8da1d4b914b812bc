"""Decide when to renew a service's ECR credentials. `renew_logins.py` applies the decisions.

Engines do not use credential helpers (moby#31063, moby#36126). A task pulls with the credentials in its
service spec, which can be written but not read back. The leader therefore tracks its own writes, and a new
leader renews all credentials.

Swarm keeps a running task if only its credentials or only its constraints change, but replaces it if both
differ (`IsTaskDirty` in SwarmKit's orchestrator/task.go). Tasks moved by a drain are affected, because they
still have the drain constraint.

A task that finishes with outdated credentials runs again at the next update or leader change. A service that
may finish is therefore renewed only when none of its tasks can be affected, or when one cannot pull.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from quorate.contract.labels import LABEL_APP_PREFIX
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.reruns import finished_slots, may_finish, rerun_reason, was_rejected
from quorate.swarm.state.service_state import Phase, ServiceState, is_outdated, is_periodic, service_state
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
"""Task states after the image pull. New credentials make Swarm replace tasks in earlier states."""
LONG_RUN_SECONDS = 3600.0
"""How long a task must run before its service counts as a server, although its policy lets it finish."""
_PULL_SECONDS = 600.0
_RETRY_SECONDS = 60.0
"""How long after its rejection new credentials may start work that runs once. Nobody waits for it later."""


@dataclass(frozen=True)
class AppliedLogin:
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
    """The reason that a due renewal is postponed. `on_demand` means until a task cannot pull its image."""

    reason: str
    on_demand: bool = False


@dataclass(frozen=True)
class RenewalContext:
    """What the renewal of a service that may finish depends on, apart from its tasks.

    `utc` is the Unix time. `on_demand` means that this leader has postponed the renewal until it is needed.
    """

    utc: float = 0.0
    long_run_seconds: float = LONG_RUN_SECONDS
    on_demand: bool = False


def is_in_registry(image: str, registry: str) -> bool:
    """Return whether the image is pulled from this host."""
    return image.startswith(f"{registry}/")


def is_due(service: SwarmService, given: AppliedLogin | None, now: float) -> bool:
    """Return whether the service needs to be checked for renewal."""
    return given is None or given.image != service.image or now >= given.renew_at or service.renews_login


def next_step(
    service: SwarmService,
    tasks: Sequence[ServiceTask],
    registry: str,
    *,
    expiring: bool,
    context: RenewalContext = RenewalContext(),
) -> LoginStep | LoginWait | None:
    """Return the next renewal step, or None if there is nothing to do or report yet.

    `expiring` means the credentials are unknown or past half their lifetime. Otherwise only the image
    changed.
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
    if reason := _rerun_risk(service, tasks, context):
        outlook = "They are renewed when a task needs them"
        if service.replicas != 1 and finished_slots(service, tasks):
            outlook = "If its other tasks cannot pull, deploy it with --with-registry-auth"
        return LoginWait(f"{reason}. {outlook}", on_demand=True) if expiring else None
    if _paused_without_login(service, tasks, registry, on_demand=context.on_demand):
        return LoginStep.WRITE
    write = None if _pulls_with_own_token(service, tasks, context.utc) else LoginStep.WRITE
    step = _for_misplaced(service, tasks) if misplaced else write
    # Swarm also pauses an update when a new task exits as intended, which is no reason to wait.
    expiring = expiring or service_state(service, tasks).phase is Phase.WAITING
    return _update_in_the_way(service, tasks, outdated=outdated, expiring=expiring) or step


def _pulls_with_own_token(service: SwarmService, tasks: Sequence[ServiceTask], utc: float) -> bool:
    """`quorate deploy` supplies a token. Another one would replace a task in the middle of its pull."""
    recent = [task for task in tasks if utc - task.created < _PULL_SECONDS]
    return (
        any(label.startswith(LABEL_APP_PREFIX) for label in service.labels)
        and any(task.stays and task.state not in PULLED for task in recent)
        and not any(task.state == "rejected" for task in recent)
    )


def _rerun_risk(service: SwarmService, tasks: Sequence[ServiceTask], context: RenewalContext) -> str:
    """Return why new credentials could repeat work, now or after a task finishes, or an empty string."""
    reason = rerun_reason(service, tasks, service.spec, new_login=True)
    if reason or not may_finish(service) or service.replicas == 0:
        return reason
    state = service_state(service, tasks)
    completed = [task for task in tasks if task.state == "complete"]
    is_server = not completed and any(
        _run_seconds(task, context.utc) >= context.long_run_seconds
        for task in tasks
        if task.state in {"running", "shutdown"}
    )
    if _cannot_pull(state, since=context.utc - context.long_run_seconds):
        rejected = max(slot.failures[-1].changed for slot in state.slots if slot.failures)
        runs_once = service.restart_condition == "none" or is_migration(service)
        if runs_once and context.utc - rejected > _RETRY_SECONDS:
            return "its task was rejected, and an update would start it unattended"
        runs = [task.changed for task in completed if not is_outdated(service, task)]
        if is_periodic(service) and runs and context.utc < max(runs) + service.restart_delay:
            return "an update would start its next run early"
        # With other policies, the running tasks are more likely the replicas of a server.
        safe = is_server or service.restart_condition != "none" or not state.count(Phase.RUNNING)
    else:
        waiting = bool(state.slots) and state.count(Phase.WAITING) == len(state.slots)
        # Swarm never replaces a task whose restart condition is none, so it needs no credentials.
        safe = waiting or (is_server and service.restart_condition != "none")
    return "" if safe else "a task that finishes after an update could run again"


def _run_seconds(task: ServiceTask, utc: float) -> float:
    end = utc if task.stays else task.changed
    return end - task.created


def _cannot_pull(state: ServiceState, since: float) -> bool:
    """Return whether a slot's last attempt was rejected, and no later task has the image.

    A failed start-first move leaves the older task running. Its rejection counts if it is after `since`.
    """
    for slot in state.slots:
        if not slot.failures:
            continue
        last_failure = slot.failures[-1]
        if not was_rejected(last_failure):
            continue
        if slot.task.state not in PULLED or last_failure.created > max(slot.task.created, since):
            return True
    return False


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
    progressing = service.update in UPDATING and not stalled
    if begins or _two_in_one_place(tasks) or progressing:
        return LoginWait("an update is in progress")
    return None


def _paused_without_login(
    service: SwarmService, tasks: Sequence[ServiceTask], registry: str, *, on_demand: bool
) -> bool:
    """Return whether an update paused because the service is new to this registry, or was not renewed.

    Writing credentials resumes it. This happens only once, because the write ends both conditions.
    """
    return (
        service.update == "paused"
        and (on_demand or not is_in_registry(service.former_image, registry))
        and not _two_in_one_place(tasks)
        and any(task.state == "rejected" and image_of(task.template) == service.image for task in tasks)
    )


def _for_misplaced(service: SwarmService, tasks: Sequence[ServiceTask]) -> LoginStep | LoginWait:
    """Return the step for a service whose tasks Swarm would replace if its credentials changed."""
    fate, _ = fate_on_drain(service)
    if fate is Leaving.MOVES:
        return LoginStep.REPLACE
    # Its tasks cannot overlap, so accept the downtime only if a task is already failing to start.
    if any(task.state == "rejected" for task in tasks):
        return LoginStep.WRITE
    return LoginWait(
        "its constraints have changed since its tasks started, so new credentials would restart them. "
        "Credentials are renewed when a task is rejected, or after `quorate cluster restart SERVICE`"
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
