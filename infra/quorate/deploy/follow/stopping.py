"""Follow the tasks that a deployment has to wait for while they stop."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from quorate.deploy.stack_specs import container_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.service_state import slot_name
from quorate.swarm.state.services import START_FIRST, UPDATING, ServiceTask
from quorate.swarm.state.stacks import LABEL_STACK, StackState

_SLOW_SECONDS = 8.0
_DEFAULT_GRACE_NS = 10 * 10**9


def has_stopping_tasks(engine: StackEngine, stack: str) -> bool:
    """Return whether a responding node still runs a task of a removed service of the stack."""
    # Swarm marks the tasks of a removed service only a moment later, so their desired state does not tell.
    tasks = engine.tasks(wanted="running remove")
    ids = {service.id for service in engine.services(f"{LABEL_STACK}={stack}")}
    nodes = set()
    for task in tasks:
        if task.alive and task.service not in ids:
            labels = container_of({"TaskTemplate": task.template}).get("Labels") or {}
            if labels.get(LABEL_STACK) == stack:
                nodes.add(task.node)
    return bool(nodes) and any(node.ready and node.id in nodes for node in engine.nodes())


def shrinking_services(engine: StackEngine, stack: str) -> set[str]:
    """Name the services whose surplus tasks have not exited. A node that is down never reports an exit."""
    state = engine.stack(stack)
    # A task that an earlier update replaced may still be stopping, and is not marked for removal.
    stopped = {service.id for service in state.services if service.replicas == 0}
    alive = [task for task in state.tasks if task.alive]
    surplus = [task for task in alive if task.wanted == "remove" or task.service in stopped]
    if not surplus:
        return set()
    nodes = {node.id for node in engine.nodes() if not node.down}
    ids = {task.service for task in surplus if task.node in nodes}
    return {service.name for service in state.services if service.id in ids}


def awaited_stops(state: StackState) -> dict[str, ServiceTask]:
    """Return, by service, an old task whose successor waits for it. Another update would not wait."""
    awaited = {}
    for service in state.services:
        order = (service.spec.get("UpdateConfig") or {}).get("Order")
        if order == START_FIRST or service.update not in UPDATING:
            continue
        tasks = state.tasks_of(service)
        waiting = {slot_name(service, task) for task in tasks if task.wanted == "ready"}
        for task in tasks:
            is_stopping = task.state in {"starting", "running"} and task.wanted == "shutdown"
            if is_stopping and task.id in state.outdated and slot_name(service, task) in waiting:
                awaited[service.name] = task
    return awaited


@dataclass
class SlowStops:
    """Reports, once for each service, an old task that delays its successor."""

    report: Callable[[str, str], None]
    _since: dict[str, float] = field(default_factory=dict)
    _reported: set[str] = field(default_factory=set)

    def look(self, state: StackState, now: float) -> None:
        for name, task in awaited_stops(state).items():
            if name in self._reported:
                continue
            since = self._since.setdefault(task.id, now)
            if now - since >= _SLOW_SECONDS:
                self._reported.add(name)
                grace_ns = task.template["ContainerSpec"].get("StopGracePeriod") or _DEFAULT_GRACE_NS
                self.report(
                    name,
                    "the release is slow, because the old task has not exited after its stop signal. "
                    f"It is killed after {grace_ns / 1e9:g} s. If it ignores the signal, set `init: true`",
                )
