"""Decide whether a service update would run finished work again. This module performs no I/O.

Any update restarts a job. In other modes, Swarm replaces a slot's newest task if it differs from the spec,
even if that task has finished or is waiting for its next run (`UpdatableTasksInSlot` in SwarmKit's
restart.go). Registry credentials count as a difference, and the API does not show them.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.contract.labels import LABEL_REDUCED
from quorate.swarm.state.reduced_count import unreduced_spec
from quorate.swarm.state.service_state import EVICTED, Phase, Slot, is_outdated, is_periodic, service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.start_first import is_aborted, restored_spec


def may_finish(service: SwarmService) -> bool:
    """Return whether the service's mode or restart policy lets a task exit with code 0 on purpose."""
    return service.is_job or service.restart_condition != "any" or is_periodic(service)


def was_rejected(task: ServiceTask) -> bool:
    """Return whether the task never started, usually because its image could not be pulled."""
    return task.state == "rejected" and task.error != EVICTED


def finished_slots(service: SwarmService, tasks: Sequence[ServiceTask]) -> list[Slot]:
    """Return the slots whose task has run, successfully or not, and that Swarm does not restart.

    A replica that has used up its restart attempts while others keep running is an outage, not finished work.
    """
    state = service_state(service, tasks)
    serving = state.count(Phase.RUNNING) > 0 and service.restart_condition != "none"
    phases = {Phase.FINISHED} if serving else {Phase.FINISHED, Phase.FAILED}
    return [slot for slot in state.slots if slot.phase in phases and not was_rejected(slot.task)]


def rerun_reason(
    service: SwarmService, tasks: Sequence[ServiceTask], spec: Raw, *, new_login: bool = False
) -> str:
    """Return why writing `spec` could repeat work, or an empty string. `tasks` includes finished tasks."""
    if service.is_job or service.run_of:
        return "it is a job, and an update would rerun it"
    updated = replace(service, spec=spec)
    # Scaling to zero starts nothing. An abort must be possible, because it protects running tasks.
    harmless = updated.replicas == 0 or is_aborted(updated) or _undoes_temporary_change(service, spec)
    if harmless and not new_login:
        return ""
    if finished_slots(service, tasks):
        return "it has finished a task, and an update would rerun it"
    for slot in service_state(service, tasks).slots:
        if slot.phase is Phase.WAITING and _replaces_waiting_task(updated, slot.task, new_login=new_login):
            return "it is waiting for its next run, which an update would start early"
    return ""


def _undoes_temporary_change(service: SwarmService, spec: Raw) -> bool:
    """Return whether `spec` is the user's own. It restores counts and constraints, but changes no task."""
    if service.touched:
        return spec == restored_spec(service)
    return LABEL_REDUCED in service.labels and spec == unreduced_spec(service)


def _replaces_waiting_task(updated: SwarmService, task: ServiceTask, *, new_login: bool) -> bool:
    """Swarm tolerates new credentials or new constraints, but not both, once the task has its image."""
    new_placement = (task.template.get("Placement") or {}) != (updated.template.get("Placement") or {})
    tolerated = 1 if task.state == "ready" else 0
    displaced = is_outdated(updated, task) or task.node in updated.moving_from
    return displaced or new_login + new_placement > tolerated
