"""Conditions that block a change to a service's replica count.

Any service update resumes a paused rollout, stops the old task in a slot that has two, and overwrites the
spec used for rollback.
"""

from __future__ import annotations

from collections.abc import Sequence

from quorate.contract.labels import LABEL_REDUCED
from quorate.swarm.state.services import ServiceTask, SwarmService, in_flight
from quorate.swarm.state.stacks import container_settings

UPDATE_STATES = {
    "updating": "an update is in progress",
    "paused": "its update is paused: roll it back, or deploy it again",
    "rollback_started": "its update is being rolled back",
    "rollback_paused": "the rollback of its update is paused: deploy it again",
    "rollback_completed": "its update was rolled back: deploy it again, or run `docker service update {}`",
}


def reason_to_leave(service: SwarmService, tasks: Sequence[ServiceTask]) -> str:
    """Return why the service cannot be scaled now, or an empty string."""
    if service.renews_login:
        return "its tasks are being replaced to renew registry credentials"
    if service.touched:
        return "its tasks are being moved" if service.own_count is None else "it is being rebalanced"
    if service.update in UPDATE_STATES:
        return UPDATE_STATES[service.update].format(service.name)
    if LABEL_REDUCED in service.labels or in_flight(tasks):
        return "a task is being replaced"
    present = container_settings(service.template)
    # Swarm sets the update status shortly after the spec changes.
    if not service.update and any(
        container_settings(task.template) != present for task in tasks if task.stays
    ):
        return UPDATE_STATES["updating"]
    return ""
