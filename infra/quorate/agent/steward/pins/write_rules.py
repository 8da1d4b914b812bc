"""Decide when a service's spec may be updated to add, change or remove its pin.

Such an update keeps a task that is on the right node, unless the service's registry credentials have also
changed since the task started (see `registry/login_rules.py`). The task then restarts once, on that node.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from quorate.swarm.state.pins import pin_of, with_pin
from quorate.swarm.state.reruns import finished_slots
from quorate.swarm.state.services import HALTED, START_FIRST, UPDATING, ServiceTask, SwarmService, in_flight
from quorate.swarm.state.stacks import by_path, container_settings


def may_run_again(service: SwarmService, tasks: Sequence[ServiceTask]) -> bool:
    """Return whether an update could repeat work that is meant to run once."""
    return service.is_job or service.restart_condition == "none" or bool(finished_slots(service, tasks))


def rollback_undoes_pin(service: SwarmService) -> bool:
    """Return whether Swarm would respond to a failing task by reverting nothing but the pin.

    The steward would then restore the pin, and so on without end. Writing the same spec again prevents this.
    """
    former = service.former_spec
    pin = pin_of(service.spec)
    return (
        (service.spec.get("UpdateConfig") or {}).get("FailureAction") == "rollback"
        and pin_of(former) != pin
        and by_path(with_pin(former, pin)) == by_path(service.spec)
    )


def reason_to_wait(service: SwarmService, tasks: Sequence[ServiceTask], at_home: Collection[str]) -> str:
    """Return why the update has to wait, or an empty string. `at_home` has the pin's responsive node IDs."""
    if service.touched:
        return "its tasks are being moved"
    if service.replicas and not tasks:
        return "it has no task yet"
    settings = container_settings(service.template)
    live = [task for task in tasks if task.wanted in {"ready", "running"}]
    current = [task for task in live if container_settings(task.template) == settings]
    # Under start-first, the previous task stops only once its replacement runs: never, or on an empty volume.
    overlaps = (service.spec.get("UpdateConfig") or {}).get("Order") == START_FIRST
    astray = overlaps and any(task.node not in at_home for task in current)
    # A second update does not wait for the task that the first one stops, so both would use the data.
    has_previous = any(task.alive and task.node in at_home and task not in current for task in tasks)
    if has_previous and not astray:
        return "its previous task has not stopped"
    if not live or any(task.node not in at_home for task in live):
        return ""
    # An update now would end the overlap of two tasks, or replace the spec that Swarm rolls back to.
    halted = service.update in HALTED and not any(task.state == "running" for task in live)
    unfinished = in_flight(tasks) or service.update in UPDATING or halted
    return "its update has not finished" if unfinished else ""
