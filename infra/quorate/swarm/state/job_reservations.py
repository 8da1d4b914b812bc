"""Finished job tasks keep their reservations in Swarm's constraint enforcer (moby#52652).

The scheduler gives that capacity to other tasks. At the node's next update, the enforcer finds too much
reserved and rejects arbitrary tasks: running ones restart, and a finished job runs again. Other finished
tasks are not counted, because their desired state becomes `shutdown`.
"""

from __future__ import annotations

from collections.abc import Iterable

from quorate.contract.engines import engine_release
from quorate.swarm.state.services import Raw, ServiceTask
from quorate.swarm.state.snapshot import Node

_FIXED_RELEASE = (29, 6)
_COUNTED = ("NanoCPUs", "MemoryBytes")


def counts_finished_jobs(nodes: Iterable[Node]) -> bool:
    """Return whether any manager, and so a possible leader, has an affected or unknown engine."""
    return any(engine_release(node.engine) < _FIXED_RELEASE for node in nodes if node.role == "manager")


def has_reservations(template: Raw) -> bool:
    reservations = (template.get("Resources") or {}).get("Reservations") or {}
    return any(reservations.get(key) for key in _COUNTED)


def holds_reservations(task: ServiceTask) -> bool:
    """Return whether a job's task counts against its node, and will for as long as its service exists."""
    return task.wanted == "complete" and task.state != "orphaned" and has_reservations(task.template)


def without_reservations(spec: Raw) -> Raw:
    """Return a service spec that reserves no CPU or memory. Its limits stay."""
    template = spec["TaskTemplate"]
    kept = {key: value for key, value in template["Resources"]["Reservations"].items() if key not in _COUNTED}
    resources = {**template["Resources"], "Reservations": kept}
    return {**spec, "TaskTemplate": {**template, "Resources": resources}}
