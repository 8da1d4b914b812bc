"""Keep Swarm from replacing a serving task with one that is not ready. This module performs no I/O.

Each write restarts Swarm's updater. If a slot already has a task of the written spec, the updater adopts it,
ready or not, and stops the slot's other tasks at once (`useExistingTask` in SwarmKit's updater.go).
"""

from __future__ import annotations

from collections.abc import Mapping

from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.stack_specs import with_force_update
from quorate.swarm.state.service_state import slot_name
from quorate.swarm.state.services import START_FIRST, Raw, SwarmService
from quorate.swarm.state.stacks import StackState


def risks_adoption(spec: Raw, live: SwarmService, state: StackState, networks: Mapping[str, Raw]) -> bool:
    def matches(template: Raw) -> bool:
        return not replaces_tasks(spec, {**spec, "TaskTemplate": template}, networks)

    if (spec.get("UpdateConfig") or {}).get("Order") != START_FIRST:
        return False
    serving = state.serving_tasks(live)
    updated = {slot_name(live, task) for task in serving if matches(task.template)}
    if all(slot_name(live, task) in updated for task in serving):
        return False
    wanted = (task for task in state.tasks_of(live) if task.wanted in {"ready", "running"})
    unready = [task for task in wanted if task.state != "running"]
    # Swarm can create another task of the present spec at any moment.
    return matches(live.template) or any(matches(task.template) for task in unready)


def with_new_tasks(spec: Raw, live: SwarmService, state: StackState) -> Raw:
    """Return a spec that no existing task has. Tasks can have a higher counter than their service."""
    templates = (live.template, *(task.template for task in state.tasks_of(live)))
    return with_force_update(spec, max(template.get("ForceUpdate", 0) for template in templates) + 1)
