"""Recognize a migration that Swarm could start after its deployment, and withdraw it. This performs no I/O.

Swarm starts a pending task as soon as a node fits, retries a rejected one when its credentials change, and
forgets failed attempts at an election. A withdrawn migration has no replicas, so none of these starts it.
"""

from __future__ import annotations

from collections.abc import Sequence

from quorate.swarm.state.reruns import may_finish, was_rejected
from quorate.swarm.state.service_state import CRASH_LOOP_FAILURES, Phase, Slot, service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, constraints_of

# Older leaders report every service label with the prefix `quorate.` that they do not know as invalid.
LABEL_MIGRATION = "x-quorate.migration"
"""Set on each migration. The value records the volumes that its last run found, as JSON."""
LABEL_WITHDRAWN = "x-quorate.withdrawn"
"""Set to `true` on a migration that only another deployment may start."""
_NO_NODE = "node.id==quorate-withdrawn"


def is_migration(service: SwarmService) -> bool:
    """Return whether a deployment has marked the service as a migration. Earlier releases do not."""
    return LABEL_MIGRATION in service.labels and not service.run_of


def is_withdrawn(service: SwarmService) -> bool:
    return LABEL_WITHDRAWN in service.labels and not service_state(service, ()).desired


def is_under_way(service: SwarmService, tasks: Sequence[ServiceTask]) -> bool:
    """Return whether a migration is running, or about to."""
    return any(_is_under_way(service, slot) for slot in service_state(service, tasks).slots)


def is_stalled(service: SwarmService, tasks: Sequence[ServiceTask]) -> bool:
    """Return whether a migration is not under way, but Swarm could start it later."""
    if not may_finish(service):
        return False  # It is a server, whatever a Compose file expects of it.
    # A global service has no count that could be zero.
    if service.is_global or is_withdrawn(service) or is_under_way(service, tasks):
        return False
    # A failure is final only outside job mode, and if there are no attempts that Swarm could forget.
    is_final = service.restart_condition == "none" and not service.is_job
    return any(
        slot.phase is not Phase.FINISHED
        and not (is_final and slot.phase is Phase.FAILED and not was_rejected(slot.task))
        for slot in service_state(service, tasks).slots
    )


def withdrawn_spec(service: SwarmService) -> Raw:
    """Return the spec without tasks. Swarm then deletes the last task of a migration that is not a job."""
    spec = {**service.spec, "Labels": {**service.labels, LABEL_WITHDRAWN: "true"}}
    if service.is_global:  # It has no count, and Swarm refuses a change of mode.
        constraints = [*constraints_of(spec), _NO_NODE]
        placement = {**(service.template.get("Placement") or {}), "Constraints": constraints}
        return {**spec, "TaskTemplate": {**service.template, "Placement": placement}}
    job = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 0}}
    mode = job if service.is_job else {"Replicated": {"Replicas": 0}}
    return {**spec, "Mode": mode}


def _is_under_way(service: SwarmService, slot: Slot) -> bool:
    task = slot.task
    if task.wanted not in {"ready", "running", "complete"}:
        return False
    if task.state in {"starting", "running"}:
        return True
    # Earlier releases let a migration retry forever.
    loops = not service.may_give_up and len(slot.failures) >= CRASH_LOOP_FAILURES
    return not loops and (task.alive or (task.state in {"new", "pending"} and not task.error))
