"""Check that the global services of departing nodes also run on their successors.

No drain waits for a global service, because its task ends with the node. If its image has left the registry,
the departing nodes may hold the last copies.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from quorate.contract.forecasts import GlobalHealth
from quorate.placement.filters import satisfies
from quorate.placement.inputs import NodeInfo
from quorate.swarm.state.service_state import Phase, Slot, service_state
from quorate.swarm.state.services import SwarmService, Workload, constraints_of
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.task_progress import describe_task

STABLE_SECONDS = 5.0  # how long a task must run on a new node
RECOVERED_SECONDS = 60.0  # the same after a failure, because a crash-looping task also runs intermittently


def global_health(
    workload: Workload, nodes: Sequence[Node], now: float, *, successors: Collection[str] = ()
) -> GlobalHealth:
    """Describe the global services on these nodes. `workload` must have all of them, with their tasks.

    A service is required on a successor if it is healthy on one of these nodes. If it has no task there, the
    other nodes decide, except for the node IDs in `successors`.
    """
    hostnames = {node.id: node.hostname_or_id for node in nodes}
    required = []
    waiting = {}
    failed = {}
    for service in workload.services:
        if not service.is_global or service.is_job:
            continue
        slots = {slot.name: slot for slot in service_state(service, workload.tasks).slots}
        evidence = [slot for name, slot in slots.items() if name in hostnames]
        evidence = evidence or [slot for name, slot in slots.items() if name not in successors]
        if not evidence or any(_is_stable(slot, now, 0.0) for slot in evidence):
            required.append(service.name)
        for node in nodes:
            slot = slots.get(node.id)
            if slot is None:
                if _surely_matches(service, node):
                    waiting[service.name] = f"{service.name} has no task on {node.hostname_or_id} yet"
            elif slot.cannot_start(now):
                failed[service.name] = describe_task(service, slot.evidence, hostnames)
            elif not _is_stable(slot, now, STABLE_SECONDS):
                text = describe_task(service, slot.evidence, hostnames)
                waiting[service.name] = f"{text}, but has only just started" if slot.phase.healthy else text
    return GlobalHealth(tuple(required), waiting, failed)


def _is_stable(slot: Slot, now: float, seconds: float) -> bool:
    if slot.phase is not Phase.RUNNING:
        return slot.phase.healthy
    return max(0.0, now - slot.task.changed) >= (RECOVERED_SECONDS if slot.failures else seconds)


def _surely_matches(service: SwarmService, node: Node) -> bool:
    """Return whether Swarm will create a task there. A `Node` lacks engine labels and the platform."""
    info = NodeInfo(node.id, node.hostname, node.address, node.role, labels=node.labels)
    return all(
        not constraint.strip().lower().startswith(("engine.", "node.platform."))
        and satisfies(info, constraint)
        for constraint in constraints_of(service.spec)
    )
