"""Decide from successive polls whether each service has converged or failed.

Swarm reports neither: it restarts failing tasks and keeps tasks pending indefinitely, and a new service has
no update status. This module therefore follows `service_state` over time. It performs no I/O, and times are
in seconds.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from quorate.deploy.follow.lost_tasks import LostTasks
from quorate.plurals import counted
from quorate.swarm.state.health_checks import MAX_PROBES, UNHEALTHY
from quorate.swarm.state.reruns import was_rejected
from quorate.swarm.state.service_state import (
    CRASH_LOOP_FAILURES,
    Phase,
    exited_during_update,
    has_failed,
    is_periodic,
    service_state,
    slot_name,
    task_error,
)
from quorate.swarm.state.services import HALTED, UPDATING, Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, container_settings

STABLE_SECONDS = 5.0
"""How long the same tasks must keep running, unless the service sets `update_config.monitor`."""
ATTEMPTS = CRASH_LOOP_FAILURES
"""The number of task failures in one slot after which the service counts as failed."""
LOGIN_SECONDS = 15.0
"""Grace period after the first rejected task: a service gets its ECR credentials after it is written."""
PENDING_SECONDS = 30.0
"""Grace period for unschedulable tasks: all nodes are briefly unknown after an election."""
UPDATE_PAUSED = "Swarm has paused the update"


@dataclass(frozen=True)
class FailedTask:
    """A failed or unschedulable task. `name` is as in `docker service ps`, and `node` is a hostname."""

    id: str
    name: str
    node: str
    error: str


@dataclass(frozen=True)
class ServiceProgress:
    """A service's progress. `ready` counts up-to-date slots that are healthy.

    `task` is the last failed task, unless the service has converged. `reason` explains a failure.
    """

    service: str
    state: Literal["converging", "converged", "failed"]
    ready: int
    wanted: int
    task: FailedTask | None = None
    reason: str = ""


def progress_text(progress: ServiceProgress) -> str:
    """Describe a service's progress, including any failed task and its error."""
    parts = [f"{progress.ready} of {counted(progress.wanted, 'task')}"]
    if progress.state == "converged":
        parts.append("converged")
    if task := progress.task:
        place = f" on {task.node}" if task.node else ""
        parts.append(f"task {task.name} ({task.id:.12}){place}: {task.error}")
    if progress.reason:
        parts.append(progress.reason)
    return "; ".join(parts)


def ready_text(progress: ServiceProgress) -> str:
    return f"{progress.ready} of {counted(progress.wanted, 'task')} ready"


def with_masked_error(progress: ServiceProgress, mask: Callable[[str], str]) -> ServiceProgress:
    """Hide values in a task's error, which can quote its command. Keep what `with_probe_output` looks for."""
    if progress.task is None:
        return progress
    parts = progress.task.error.split(UNHEALTHY)
    error = UNHEALTHY.join(mask(part) for part in parts)
    return replace(progress, task=replace(progress.task, error=error))


def with_probe_output(
    services: Sequence[ServiceProgress], describe: Callable[[str, str], str]
) -> list[ServiceProgress]:
    """Append `describe(task ID, hostname)` to the errors of the first tasks that failed a health check."""
    result = list(services)
    unhealthy = [
        (index, progress.task)
        for index, progress in enumerate(result)
        if progress.task and UNHEALTHY in progress.task.error
    ]
    for index, task in unhealthy[:MAX_PROBES]:
        error = f"{task.error}; {describe(task.id, task.node)}"
        result[index] = replace(result[index], task=replace(task, error=error))
    return result


def is_settled(stack: StackState, service: SwarmService) -> bool:
    """Return whether the service has all of its tasks, and none from a previous spec."""
    return service.update not in UPDATING and is_ready(stack, service)


def is_ready(stack: StackState, service: SwarmService) -> bool:
    """Like `is_settled`, but Swarm may still be monitoring the update."""
    ready, wanted = _count(stack, service)
    former = any(task.stays and task.id in stack.outdated for task in stack.tasks_of(service))
    return len(ready) == wanted and not former and not _halted(stack, service)


def _halted(stack: StackState, service: SwarmService) -> bool:
    """Return whether a paused update has failed or has left tasks on the previous spec."""
    if exited_during_update(service, stack.tasks_of(service)):
        return any(task.id in stack.outdated for task in _latest(stack, service))
    return service.update in HALTED


def _latest(stack: StackState, service: SwarmService) -> list[ServiceTask]:
    """Return the current task of each slot."""
    return [slot.task for slot in service_state(service, stack.tasks).slots]


def monitor_seconds(spec: Raw) -> float:
    """Return a service's `update_config.monitor`, or 0."""
    nanoseconds = (spec.get("UpdateConfig") or {}).get("Monitor") or 0
    return float(nanoseconds) / 1e9


def has_converged(stack: StackState) -> bool:
    """Return whether a stack is a healthy rollback target, based on one poll.

    Counting running tasks is not enough, because a crash-looping task also runs intermittently.
    """
    return all(
        is_settled(stack, service)
        and not any(_has_failed(stack, service, task) for task in stack.tasks_of(service))
        for service in stack.services
    )


class Convergence:
    """Tracks the services in `names`, starting from snapshots taken before and after the update.

    Tasks of the services in `awaiting_nodes` may stay pending, because a pool is growing. Those of
    `migrations` are ready only when they have completed. `lost` has the tasks whose nodes went down.
    """

    def __init__(
        self,
        names: Sequence[str],
        before: StackState,
        written: StackState,
        awaiting_nodes: Collection[str] = (),
        migrations: Collection[str] = (),
    ) -> None:
        self.lost = LostTasks(before)
        self._awaiting_nodes = awaiting_nodes
        self._migrations = migrations
        self._names: list[str] = []
        self._earlier = {task.id for task in before.tasks if not task.stays}
        self._started: dict[str, float] = {}
        self._templates: dict[str, object] = {}
        self._failed: dict[str, ServiceTask] = {}  # Swarm keeps only the last few tasks of a slot.
        self._excused: set[str] = set()
        self._converged: set[str] = set()
        self._stable_tasks: dict[str, frozenset[str]] = {}
        self._stable_since: dict[str, float] = {}
        self._stable_at: dict[str, float] = {}
        self._pending: dict[str, float] = {}
        self._first_rejection: dict[str, float] = {}
        self._watched: dict[str, float] = {}
        self.add(names, written)

    def add(self, names: Collection[str], written: StackState) -> None:
        """Track these services from now on, given a snapshot taken after their update."""
        ids = {service.id for service in written.services if service.name in names}
        self._failed = {key: task for key, task in self._failed.items() if task.service not in ids}
        self._names = sorted({*self._names, *names})
        self._templates |= {
            name: container_settings(spec.get("TaskTemplate"))
            for name, spec in written.specs.items()
            if name in names
        }

    def watch(self, name: str, seconds: float) -> None:
        """Require this period of stability from the moment that a service is ready."""
        self._watched[name] = seconds

    def look(self, stack: StackState, now: float) -> list[ServiceProgress]:
        """Return each service's progress. The deployment is finished when none is converging."""
        self._started = {name: self._started.get(name, now) for name in self._names}
        waiting = (task for task in stack.tasks if task.state == "pending" and task.wanted != "shutdown")
        self.lost.look(stack)
        # A global service does without a node that does not respond.
        waiting = (task for task in waiting if not task.node or _is_responding(stack, task))
        self._pending = {task.id: self._pending.get(task.id, now) for task in waiting if task.error}
        live = {service.name: service for service in stack.services}
        services = [live[name] for name in self._names if name in live]
        for service in services:
            new = [task for task in stack.tasks_of(service) if task.id not in self._earlier]
            if service.restart_condition == "none" and now - self._started[service.name] >= STABLE_SECONDS:
                # An unchanged service does not run again, so its earlier failure is final.
                new += _latest(stack, service)
            self._failed |= {task.id: task for task in new if _has_failed(stack, service, task)}
        for task in self._failed.values():
            if task.state == "rejected":
                self._first_rejection.setdefault(task.service, now)
                if self._may_lack_login(task.service, now):
                    self._excused.add(task.id)
        converged = {service.name for service in services if self._is_stable(stack, service, now)}
        if converged - self._converged:
            # Swarm does not order services, so earlier failures may have been waiting for this one.
            self._excused = set(self._failed)
            self._converged |= converged
        progress = []
        for name in self._names:
            if name in live:
                own = self._progress(stack, live[name], stable=name in converged, now=now)
                progress.append(self._with_lost_nodes(own, live[name]))
            else:
                reason = "another client removed the service"
                progress.append(ServiceProgress(name, "failed", ready=0, wanted=0, reason=reason))
        return progress

    def becomes_stable(self, after: float, until: float) -> bool:
        """Return whether a service completes its period of stability in this interval, if nothing changes."""
        return any(after < at <= until for at in self._stable_at.values())

    def _count(self, stack: StackState, service: SwarmService) -> tuple[dict[str, str], int]:
        return _count(stack, service, must_finish=service.name in self._migrations)

    def _with_lost_nodes(self, progress: ServiceProgress, service: SwarmService) -> ServiceProgress:
        lost = self.lost.recent(service)
        if not lost or progress.state == "converged" or progress.reason == UPDATE_PAUSED:
            return progress
        return replace(progress, reason="; ".join(filter(None, [progress.reason, self.lost.describe(lost)])))

    def _has_lost_its_last_node(self, stack: StackState, service: SwarmService) -> bool:
        """Without a node, a global service wants no task, and so would count as converged."""
        return service.is_global and bool(self.lost.recent(service)) and not self._count(stack, service)[1]

    def _may_lack_login(self, service_id: str, now: float) -> bool:
        return service_id in self._first_rejection and now - self._first_rejection[service_id] < LOGIN_SECONDS

    def _is_stable(self, stack: StackState, service: SwarmService, now: float) -> bool:
        slots, wanted = self._count(stack, service)
        has_its_tasks = is_ready if service.name in self._watched else is_settled
        if not has_its_tasks(stack, service) or len(slots) != wanted:
            self._stable_tasks.pop(service.id, None)
            return False
        if slots and service.name in self._migrations:
            return True  # A completed task cannot fail later.
        # A periodic service gets a new task after every run.
        ready = frozenset(slots.keys() if is_periodic(service) else slots.values())
        if self._stable_tasks.get(service.id) != ready:
            self._stable_tasks[service.id] = ready
            self._stable_since[service.id] = now
        self._stable_at[service.id] = self._stable_since[service.id] + self._stable_seconds(stack, service)
        return now >= self._stable_at[service.id]

    def _stable_seconds(self, stack: StackState, service: SwarmService) -> float:
        if (seconds := self._watched.get(service.name)) is None:
            if service.update == "completed":
                return STABLE_SECONDS  # Swarm has already monitored the update.
            return max(STABLE_SECONDS, monitor_seconds(service.spec))
        states = {task.state for task in stack.tasks_of(service) if task.id not in stack.outdated}
        # A longer period only serves to notice a late crash.
        if "running" in states and "complete" not in states:
            return seconds
        return min(seconds, STABLE_SECONDS)

    def _progress(
        self, stack: StackState, service: SwarmService, stable: bool, now: float
    ) -> ServiceProgress:
        ready, wanted = self._count(stack, service)
        failed = [task for task in self._failed.values() if task.service == service.id]
        pending = [task for task in stack.tasks_of(service) if task.id in self._pending]
        last = failed[-1] if failed else None
        if pending:
            last = pending[0]
        last_failure = _failed_task(stack, service, last)
        progress = ServiceProgress(service.name, "converging", len(ready), wanted, last_failure)
        if reason := self._update_ended(stack, service, stable, now):
            return replace(progress, state="failed", reason=reason)
        if stable:
            return replace(progress, state="converged", task=None)
        overdue = any(now - self._pending[task.id] >= PENDING_SECONDS for task in pending)
        if overdue and service.name not in self._awaiting_nodes:
            reason = f"a task has been unschedulable for {PENDING_SECONDS:g} s"
            return replace(progress, state="failed", reason=reason)
        latest = _latest(stack, service)
        runs_once = service.restart_condition == "none" and not service.is_job
        stopped = [task for task in latest if runs_once and _was_stopped(stack, task)]
        reason = "its task was stopped before it completed, by a drain or the loss of its node"
        if not (stopped and service.name in self._migrations):
            stopped = _lost_for_good(stack, service)
            reason = "the restart policy does not replace a task that was lost with its node"
        if stopped:
            culprit = _failed_task(stack, service, stopped[0])
            return replace(progress, state="failed", task=culprit, reason=reason)
        has_one_attempt = runs_once or service.name in self._migrations
        for task in reversed(failed):
            # The steward's credentials make Swarm replace a rejected task, whatever the restart policy.
            retried = self._may_lack_login(service.id, now) or all(task.id != other.id for other in latest)
            if has_one_attempt and was_rejected(task) and retried:
                continue
            if slot_name(service, task) in ready:
                continue
            if reason := self._given_up(service, task, failed):
                culprit = _failed_task(stack, service, task)
                return replace(progress, state="failed", task=culprit, reason=reason)
        return progress

    def _update_ended(self, stack: StackState, service: SwarmService, stable: bool, now: float) -> str:
        """Return the reason that Swarm stopped applying the update, or an empty string."""
        if _halted(stack, service) and exited_during_update(service, stack.tasks_of(service)):
            return (
                "Swarm paused the update when a task exited. Set `update_config.failure_action` to continue"
            )
        if service.update.startswith("rollback"):
            return "Swarm is rolling back the update, as the Compose file specifies"
        if container_settings(service.spec.get("TaskTemplate")) != self._templates.get(service.name):
            return "another client changed the service"
        # Right after the write, Swarm may not have created the tasks on other nodes yet.
        if stable and self._has_lost_its_last_node(stack, service):
            return "no other node can run it"
        # Adding the registry credentials also resumes the update.
        paused = _halted(stack, service) and not self._may_lack_login(service.id, now)
        return UPDATE_PAUSED if paused and not self.lost.blamed(service) else ""

    def _given_up(self, service: SwarmService, task: ServiceTask, failed: Sequence[ServiceTask]) -> str:
        """Return the reason to stop waiting for this task's slot, or an empty string."""
        slot = slot_name(service, task)
        count = len([other for other in failed if slot_name(service, other) == slot])
        policy = (service.spec.get("TaskTemplate") or {}).get("RestartPolicy") or {}
        max_attempts = policy.get("MaxAttempts", 0)  # 0 means no limit.
        if service.restart_condition == "none" or 0 < max_attempts < count:
            return "the restart policy allows no further attempts"
        if count >= ATTEMPTS and task.id not in self._excused:
            return f"{count} consecutive tasks have failed"
        return ""


def _is_responding(stack: StackState, task: ServiceTask) -> bool:
    return not stack.is_lost(task) and stack.node_states.get(task.node) != "unknown"


def _lost_for_good(stack: StackState, service: SwarmService) -> list[ServiceTask]:
    """Return the lost tasks of the current spec that Swarm does not replace."""
    ended = (slot.task for slot in service_state(service, stack.tasks).slots if slot.phase is Phase.FAILED)
    return [task for task in ended if stack.is_lost(task) and task.id not in stack.outdated]


def _was_stopped(stack: StackState, task: ServiceTask) -> bool:
    """Return whether Swarm ended a task of the current spec before it could exit by itself."""
    exited = task.state in {"complete", "failed"} or was_rejected(task)
    return task.wanted == "shutdown" and not exited and task.id not in stack.outdated


def _count(
    stack: StackState, service: SwarmService, *, must_finish: bool = False
) -> tuple[dict[str, str], int]:
    """Return the task IDs of the ready slots by slot name, and the desired number of slots."""
    state = service_state(service, stack.tasks)
    current = [slot for slot in state.slots if slot.task.id not in stack.outdated]
    if service.is_job or must_finish:
        ready = {slot.name: slot.task.id for slot in current if slot.phase is Phase.FINISHED}
    else:
        ready = {slot.name: slot.task.id for slot in current if slot.phase.healthy}
    if not service.is_global:
        return ready, state.desired
    # Swarm never updates an ended task on a node that a global service has left.
    ended = (slot.task for slot in state.slots if slot.ended)
    abandoned = [task for task in ended if task.wanted == "shutdown" and task.id in stack.outdated]
    return ready, state.desired - len(abandoned)


def _has_failed(stack: StackState, service: SwarmService, task: ServiceTask) -> bool:
    """Return whether the task stopped unexpectedly. Outdated tasks may fail during shutdown."""
    if task.id in stack.outdated and not service.update.startswith("rollback"):
        return False
    return has_failed(service, task)


def _failed_task(stack: StackState, service: SwarmService, task: ServiceTask | None) -> FailedTask | None:
    if task is None:
        return None
    name = f"{service.name}.{slot_name(service, task)}"
    error = task_error(task, stack.tasks, "the node")
    return FailedTask(task.id, name, stack.hostnames.get(task.node, task.node), error)
