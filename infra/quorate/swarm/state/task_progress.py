"""Determine the progress of a move, and identify stuck tasks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from quorate.swarm.state.service_state import service_state, task_error
from quorate.swarm.state.services import Leaving, ServiceTask, SwarmService, Workload, fate_on_drain
from quorate.swarm.state.snapshot import Node


def abortable_replacements(service: SwarmService, tasks: Sequence[ServiceTask]) -> list[ServiceTask]:
    """Return the tasks that a move has started next to tasks on the nodes it leaves.

    Returns none while a user's update is replacing tasks too, because an abort would disturb it.
    """
    placed = [task for task in tasks if task.stays and task.node]
    leaving = service.moving_from
    templates = [{**task.template, "Placement": None} for task in placed]
    if any(template != templates[0] for template in templates):
        return []
    slots = {task.slot for task in placed if task.node in leaving}
    return [task for task in placed if task.slot in slots and task.node not in leaving]


def with_finished_work(workload: Workload) -> Workload:
    """Set `has_finished_work` on the services. The workload must have all of their tasks."""
    tasks: dict[str, list[ServiceTask]] = defaultdict(list)
    for task in workload.tasks:
        tasks[task.service].append(task)
    services = (
        replace(service, has_finished_work=service_state(service, tasks[service.id]).has_finished_work)
        for service in workload.services
    )
    return replace(workload, services=tuple(services))


def served_slots(service: SwarmService, tasks: Sequence[ServiceTask]) -> int:
    """Count the healthy slots. If drains ignore the service, any new task counts."""
    ignored = fate_on_drain(service)[0] is Leaving.ENDS
    slots = service_state(service, tasks).slots
    return sum(slot.phase.healthy or (ignored and slot.task.stays) for slot in slots)


def describe_refusal(
    service: SwarmService, tasks: Sequence[ServiceTask], wanted: int, hostnames: Mapping[str, str], now: float
) -> str:
    """Describe a task that cannot start, if such tasks keep the service below `wanted` healthy slots."""
    state = service_state(service, tasks)
    stuck = [slot for slot in state.slots if slot.cannot_start(now) and slot.failures]
    if not stuck or state.desired - len(stuck) >= wanted or fate_on_drain(service)[0] is Leaving.ENDS:
        return ""
    return f"{service.name} cannot start: {describe_task(service, stuck[-1].evidence, hostnames)}"


def stuck_tasks(tasks: Sequence[ServiceTask], nodes: Collection[str]) -> list[ServiceTask]:
    """Return the tasks of one service that delay a drain: those yet to start, or else those yet to leave."""
    starting = [task for task in tasks if task.wanted in {"ready", "running"} and task.state != "running"]
    return starting or [task for task in tasks if task.occupies and task.node in nodes]


def describe_task(service: SwarmService, task: ServiceTask, hostnames: Mapping[str, str]) -> str:
    """Name a task as `docker service ps` does, with its state, node and error."""
    where = f" on {hostnames.get(task.node, task.node)}" if task.node else ""
    error = f" ({task_error(task, node='the node')})" if task.error or task.state == "new" else ""
    return f"task {service.name}.{task.slot or task.node} ({task.id}) is {task.state}{where}{error}"


def starting_services(
    services: Iterable[SwarmService], tasks: Iterable[ServiceTask], nodes: Iterable[Node]
) -> dict[str, str]:
    """Describe, by service name, a task that a ready node has accepted and that is not running yet."""
    hostnames = {node.id: node.hostname_or_id for node in nodes if node.ready}
    tasks = list(tasks)
    return {
        service.name: describe_task(service, slot.task, hostnames)
        for service in services
        for slot in service_state(service, tasks).slots
        if not slot.phase.healthy and slot.task.occupies and slot.task.node in hostnames
    }
