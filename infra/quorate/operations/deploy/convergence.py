"""Decides from looks at a stack when each service stands at its count, and when it has failed.

Swarm says neither. It starts a failing task again for ever, lets one wait for a node for ever, and has no
state for a service that is new. So tasks are counted. Everything here is plain values; times are in seconds.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Literal

from quorate.swarm.state.services import HALTED, UPDATING, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, container_settings

STABLE_SECONDS = 5.0
"""For which the same tasks have to run, unless the service's `update_config.monitor` says otherwise."""
ATTEMPTS = 3
"""Tasks that fail in one slot, before their service is given up."""
LOGIN_SECONDS = 15.0
"""For which tasks may be rejected, from the first: a service gets its login to ECR after it is written."""
PENDING_SECONDS = 30.0
"""For which a task may find no node: after an election all nodes are unknown for a moment."""


@dataclass(frozen=True)
class FailedTask:
    """A task that ended or finds no node. `name` is as in `docker service ps`; `node` is a host name."""

    id: str
    name: str
    node: str
    error: str


@dataclass(frozen=True)
class ServiceProgress:
    """The progress of one service. `ready` counts its present tasks that run, or of a job are complete.

    `task`: the last one that failed, unless the service has converged. `reason`: why it is given up.
    """

    service: str
    state: Literal["converging", "converged", "failed"]
    ready: int
    wanted: int
    task: FailedTask | None = None
    reason: str = ""


def _at_count(stack: StackState, service: SwarmService) -> bool:
    """Says whether the service has all its tasks at this moment, and none of a former spec."""
    ready, wanted = _count(stack, service)
    former = any(task.stays and task.id in stack.outdated for task in stack.tasks_of(service))
    return len(ready) == wanted and not former and service.update not in UPDATING | HALTED


def found_whole(stack: StackState) -> bool:
    """Says by one look whether a stack is fit to go back to; a task that crashes runs now and then, too."""
    return all(
        _at_count(stack, service)
        and not any(_has_failed(stack, service, task) for task in stack.tasks_of(service))
        for service in stack.services
    )


class Convergence:
    """Follows the services of these `names`, from the look `before` they were written and the one after."""

    def __init__(self, names: Sequence[str], before: StackState, written: StackState) -> None:
        self._names = sorted(names)
        self._earlier = {task.id for task in before.tasks if not task.stays}
        self._templates = {
            name: container_settings(spec.get("TaskTemplate")) for name, spec in written.specs.items()
        }
        self._failed: dict[str, ServiceTask] = {}  # Swarm itself forgets all but the last few of a slot
        self._excused: set[str] = set()
        self._converged: set[str] = set()
        self._stable: dict[str, tuple[frozenset[str], float]] = {}
        self._pending: dict[str, float] = {}
        self._first_rejection: dict[str, float] = {}

    def look(self, stack: StackState, now: float) -> list[ServiceProgress]:
        """Returns how far each service is. The deploy is over when none is converging."""
        waiting = (task for task in stack.tasks if task.state == "pending" and task.wanted != "shutdown")
        self._pending = {task.id: self._pending.get(task.id, now) for task in waiting if task.error}
        living = {service.name: service for service in stack.services}
        services = [living[name] for name in self._names if name in living]
        for service in services:
            new = (task for task in stack.tasks_of(service) if task.id not in self._earlier)
            self._failed |= {task.id: task for task in new if _has_failed(stack, service, task)}
        for task in self._failed.values():
            if task.state == "rejected":
                self._first_rejection.setdefault(task.service, now)
                if self._may_lack_login(task.service, now):
                    self._excused.add(task.id)
        converged = {service.name for service in services if self._is_stable(stack, service, now)}
        if converged - self._converged:
            # Swarm knows no order among services: what failed so far may only have missed this one.
            self._excused = set(self._failed)
            self._converged |= converged
        return [
            self._progress(stack, living[name], name in converged, now)
            if name in living
            else ServiceProgress(name, "failed", 0, 0, reason="another client removed the service")
            for name in self._names
        ]

    def _may_lack_login(self, service_id: str, now: float) -> bool:
        return service_id in self._first_rejection and now - self._first_rejection[service_id] < LOGIN_SECONDS

    def _is_stable(self, stack: StackState, service: SwarmService, now: float) -> bool:
        if not _at_count(stack, service):
            self._stable.pop(service.id, None)
            return False
        ready = _count(stack, service)[0]
        if service.id not in self._stable or self._stable[service.id][0] != ready:
            self._stable[service.id] = ready, now
        # Swarm has watched an update for that time itself, before it calls it completed.
        monitor = (
            0 if service.update == "completed" else (service.spec.get("UpdateConfig") or {}).get("Monitor", 0)
        )
        return now - self._stable[service.id][1] >= max(STABLE_SECONDS, monitor / 1e9)

    def _progress(
        self, stack: StackState, service: SwarmService, stable: bool, now: float
    ) -> ServiceProgress:
        ready, wanted = _count(stack, service)
        failed = [task for task in self._failed.values() if task.service == service.id]
        pending = [task for task in stack.tasks_of(service) if task.id in self._pending]
        last = next(iter(pending or failed[::-1]), None)
        progress = ServiceProgress(
            service.name, "converging", len(ready), wanted, _named(stack, service, last)
        )
        if reason := self._update_ended(service, now):
            return replace(progress, state="failed", reason=reason)
        if stable:
            return replace(progress, state="converged", task=None)
        if any(now - self._pending[task.id] >= PENDING_SECONDS for task in pending):
            return replace(
                progress, state="failed", reason=f"a task has been unschedulable for {PENDING_SECONDS:g} s"
            )
        served = {_slot(task) for task in stack.tasks if task.id in ready}
        for task in reversed(failed):
            if _slot(task) not in served and (reason := self._given_up(service, task, failed)):
                return replace(progress, state="failed", task=_named(stack, service, task), reason=reason)
        return progress

    def _update_ended(self, service: SwarmService, now: float) -> str:
        """Returns why Swarm no longer works towards what was written; empty while it does."""
        if service.update.startswith("rollback"):
            return "Swarm is rolling back the update, as the Compose file specifies"
        if container_settings(service.spec.get("TaskTemplate")) != self._templates.get(service.name):
            return "another client changed the service"
        # The write that brings a login also resumes the update.
        paused = service.update in HALTED and not self._may_lack_login(service.id, now)
        return "Swarm has paused the update" if paused else ""

    def _given_up(self, service: SwarmService, task: ServiceTask, failed: Sequence[ServiceTask]) -> str:
        """Returns why no further task in the slot of this one is waited for; empty while one is."""
        count = sum(_slot(other) == _slot(task) for other in failed)
        policy = (service.spec.get("TaskTemplate") or {}).get("RestartPolicy") or {}
        condition = policy.get("Condition", "any")
        restarts = condition == "any" or (condition == "on-failure" and task.state != "complete")
        if not restarts or 0 < policy.get("MaxAttempts", 0) < count:
            return "the restart policy allows no further attempts"
        return (
            f"{count} consecutive tasks have failed"
            if count >= ATTEMPTS and task.id not in self._excused
            else ""
        )


def _count(stack: StackState, service: SwarmService) -> tuple[frozenset[str], int]:
    """Returns the ids of the tasks that count, and how many there have to be."""
    tasks = [task for task in stack.tasks_of(service) if task.id not in stack.outdated]
    mode = service.spec.get("Mode") or {}
    if _is_job(service):
        ready = frozenset(task.id for task in tasks if task.state == "complete")
        job = mode.get("ReplicatedJob")
        nodes = {task.node for task in tasks}
        return ready, len(nodes) if job is None else job.get("TotalCompletions", job.get("MaxConcurrent", 1))
    # A task on a node that is down says for ever that it runs; Swarm no longer wants it to.
    ready = frozenset(task.id for task in tasks if task.state == "running" and task.stays)
    if service.replicas is not None:
        return ready, service.replicas
    given = (task for task in stack.tasks_of(service) if task.wanted in {"ready", "running"})
    ended = (task for task in tasks if task.state in {"failed", "rejected"} and not _restarts(service))
    return ready, len({task.node for task in (*given, *ended)})


def _restarts(service: SwarmService) -> bool:
    policy = (service.spec.get("TaskTemplate") or {}).get("RestartPolicy") or {}
    return policy.get("Condition") != "none" and not policy.get("MaxAttempts")


def _is_job(service: SwarmService) -> bool:
    return bool({"ReplicatedJob", "GlobalJob"} & set(service.spec.get("Mode") or {}))


def _has_failed(stack: StackState, service: SwarmService, task: ServiceTask) -> bool:
    """Says whether the task ended by itself. One of a former spec may fail as it is stopped."""
    if task.id in stack.outdated and not service.update.startswith("rollback"):
        return False
    return task.state in {"failed", "rejected"} or (task.state == "complete" and not _is_job(service))


def _slot(task: ServiceTask) -> str:
    """Returns what a task shares with its successor: its number, or in a global service its node."""
    return str(task.slot or task.node)


def _named(stack: StackState, service: SwarmService, task: ServiceTask | None) -> FailedTask | None:
    if task is None:
        return None
    error = " ".join(task.error.split()) or "the process exited with code 0"
    return FailedTask(
        task.id, f"{service.name}.{_slot(task)}", stack.hostnames.get(task.node, task.node), error
    )
