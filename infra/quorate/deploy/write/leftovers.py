"""Stop the unready tasks that an unfinished start-first update has left beside the serving ones.

If such a leftover fails during the next update, Swarm replaces it with a second task of the new spec. After
the update, Swarm keeps either of the two, ready or not. No call stops a single task, but a write of the
serving spec makes the updater adopt the serving tasks and stop the others. See adoption.py.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial

from quorate.client.access.leader_calls import Ask
from quorate.client.waiting import eager_polls
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.revisions.store import read_revisions
from quorate.deploy.stack_specs import container_of
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.service_state import service_state, slot_name
from quorate.swarm.state.services import START_FIRST, Raw, ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.stacks import LABEL_STACK, StackState, container_settings

_POLL_SECONDS = 1.0
_WAIT_SECONDS = 30.0


def stop_leftovers(
    ask: Ask, spec: Raw, live: SwarmService, state: StackState, networks: Mapping[str, Raw]
) -> bool:
    """Prepare a service for the write of `spec`. Return whether its leftovers were stopped."""
    if (spec.get("UpdateConfig") or {}).get("Order") != START_FIRST or not _leftovers(live, state):
        return False
    revisions = ask(partial(read_revisions, stack=live.labels[LABEL_STACK]))
    released = [revision.specs[live.name] for revision in revisions if live.name in revision.specs]
    read = partial(StackEngine.part_of_stack, service_ids=[live.id])
    was_sent = False

    def restore(engine: StackEngine) -> None:
        nonlocal was_sent
        latest = read(engine)
        for service in latest.services:
            serving = _serving_spec(service, latest, released)
            if serving and replaces_tasks(spec, serving, networks):
                was_sent = True
                engine.write_service(service, serving, login="")

    try:
        ask(restore)
    except EngineRefused:
        return False  # A secret of the serving tasks may be gone, which must not block their replacement.
    if not was_sent:
        return False
    return any(not _leftovers(live, ask(read)) for _ in eager_polls(_POLL_SECONDS, _WAIT_SECONDS))


def _leftovers(service: SwarmService, state: StackState) -> list[ServiceTask]:
    served = {slot_name(service, task) for task in state.serving_tasks(service)}
    wanted = (task for task in state.tasks_of(service) if task.wanted in {"ready", "running"})
    return [task for task in wanted if task.state != "running" and slot_name(service, task) in served]


def _serving_spec(service: SwarmService, state: StackState, released: Sequence[Raw]) -> Raw | None:
    """Return the spec that stops the leftovers, or None if its write could start or stop another task."""
    leftovers = _leftovers(service, state)
    serving = state.serving_tasks(service)
    served = {slot_name(service, task) for task in serving}
    if not leftovers or len(served) != service_state(service, state.tasks).desired:
        return None
    template = serving[0].template
    if any(task.template != template for task in serving):
        return None
    unready = [service.template, *(task.template for task in leftovers)]
    if container_settings(template) in map(container_settings, unready):
        return None  # Swarm could adopt a leftover.

    # Swarm also compares a task's ports, which only its release shows.
    origins = [spec for spec in released if container_of(spec) == template.get("ContainerSpec")]
    if not origins or any(spec.get("EndpointSpec") != origins[-1].get("EndpointSpec") for spec in origins):
        return None
    kept = {key: service.spec.get(key) for key in ("Mode", "UpdateConfig")}
    restored = {**origins[-1], **kept, "TaskTemplate": template}
    # An interruption must neither lose a pin nor leave the constraint of a past drain.
    if constraints_of(restored) == constraints_of(origins[-1]) == constraints_of(service.spec):
        return restored
    return None
