"""The one definition of a service's state, derived from its spec and its tasks.

Swarm reports no such state. It keeps a few tasks for each slot, which is a replica or, in the global modes, a
node. This module classifies each slot, and the service takes the phase of its worst slot. It performs no I/O.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import takewhile

from quorate.swarm.state.failed_pulls import explained_error
from quorate.swarm.state.job_runs import JobRun, RunPhase, is_unfinished, runs_of, schedule_of
from quorate.swarm.state.services import PERIODIC_SECONDS, ServiceTask, SwarmService
from quorate.swarm.state.stacks import container_settings

CRASH_LOOP_FAILURES = 3
RECOVERY_SECONDS = 600.0
"""How long a task must run before earlier failures in its slot are forgotten, as in Kubernetes."""
REJECTION_SECONDS = 10.0
"""How long a slot's tasks may be rejected, which gives the steward time to renew registry credentials."""
MAX_REJECTIONS = 4
"""Swarm keeps five tasks by default, which span less than REJECTION_SECONDS if the restart delay is short."""
EVICTED = "assigned node no longer meets constraints"
"""The error of a task that Swarm rejected because its node changed."""


class Phase(StrEnum):
    """The state of a service or slot, from worst to best."""

    CRASH_LOOPING = "crash-looping"
    """A slot has failed repeatedly, although its task may be running now. Applies only to services."""
    FAILED = "failed"
    """The task ended without success, and Swarm has not restarted it."""
    FAILING = "failing"
    """The last task failed, and its successor is not running yet."""
    UNSCHEDULABLE = "unschedulable"
    STARTING = "starting"
    RUNNING = "running"
    WAITING = "waiting"
    """The last task exited with code 0, and the next one runs after a long restart delay or on a schedule."""
    FINISHED = "finished"
    """The task exited with code 0, and Swarm does not restart it."""
    IDLE = "idle"
    """The service has no replicas, or no eligible node. Applies only to services."""

    @property
    def healthy(self) -> bool:
        return self in {Phase.RUNNING, Phase.WAITING, Phase.FINISHED, Phase.IDLE}


@dataclass(frozen=True)
class Slot:
    """A replica, or one node of a global service. `name` is its number or node ID.

    `task`: the task that determines the phase.
    `failures`: its failed tasks of the current spec, oldest first, since the last successful run.
    `last_exit`: the newest task that exited or was rejected.
    `rejections`: the tasks that nodes have rejected since any task last started, oldest first.
    """

    name: str
    phase: Phase
    task: ServiceTask
    failures: tuple[ServiceTask, ...] = ()
    last_exit: ServiceTask | None = None
    rejections: tuple[ServiceTask, ...] = ()

    @property
    def evidence(self) -> ServiceTask:
        """The task that best explains the phase."""
        return self.failures[-1] if self.phase is Phase.FAILING else self.task

    def cannot_start(self, now: float) -> bool:
        """Return whether Swarm has given up, or nodes keep rejecting its tasks. A crash may be transient."""
        if self.phase is not Phase.FAILING or not self.rejections:
            return self.phase is Phase.FAILED
        # While the newest task is still pulling its image, only the earlier attempts count.
        until = now if self.task.state == "rejected" else self.rejections[-1].changed
        return (
            until - self.rejections[0].changed >= REJECTION_SECONDS or len(self.rejections) >= MAX_REJECTIONS
        )

    @property
    def ended(self) -> bool:
        """Whether its work has ended, until its next run or for good.

        Replacing its task would run the work again.
        """
        return self.phase in {Phase.WAITING, Phase.FINISHED, Phase.FAILED}


@dataclass(frozen=True)
class ServiceState:
    """A service's phase, with the `cause` and the `task` that shows it unless the service is healthy.

    `desired`: the number of slots that should be healthy.
    `last_run`, `next_run`: the Unix times of the last run that has ended, and of the next scheduled start.
    """

    phase: Phase
    cause: str
    task: ServiceTask | None
    slots: tuple[Slot, ...]
    desired: int
    last_run: float | None
    next_run: float | None
    has_finished_work: bool = False
    """Whether its tasks have been seen to run to completion, so that no drain or rebalance may update it.

    A replica that has only used up its restart attempts does not count: the others must remain movable.
    """

    @property
    def healthy(self) -> bool:
        return self.phase.healthy

    @property
    def ready(self) -> int:
        """The number of healthy slots."""
        return sum(slot.phase.healthy for slot in self.slots)

    def count(self, *phases: Phase) -> int:
        """Count the slots in these phases."""
        return sum(slot.phase in phases for slot in self.slots)


def service_state(
    service: SwarmService,
    tasks: Iterable[ServiceTask],
    now: float | None = None,
    services: Iterable[SwarmService] = (),
) -> ServiceState:
    """Return the state of a service.

    `tasks` must include the service's finished tasks, and may include other services' tasks. `now` is the
    Unix time, which is needed to recognize a crash loop and to find a job's next run. A job's state follows
    its latest run if `services` and `tasks` include its runs.
    """
    if not service.is_job:
        return _own_state(service, tasks, now)
    tasks = list(tasks)
    state = _own_state(service, tasks, now)
    schedule = schedule_of(service)
    runs = [run for run in runs_of(service.name, services, tasks) if run.phase is not RunPhase.REQUESTED]
    # A deployment can start the job's own tasks after its latest run.
    if runs and all(slot.task.created < runs[-1].service.created for slot in state.slots):
        state = _run_state(runs[-1])
    times = [state.last_run, *(run.began for run in runs if run.ended)]
    state = replace(state, last_run=max(filter(None, times), default=None))
    if schedule is None:
        return state
    phase = Phase.WAITING if state.phase in {Phase.FINISHED, Phase.IDLE} else state.phase
    return replace(state, phase=phase, next_run=None if now is None else schedule.next(now))


def _run_state(run: JobRun) -> ServiceState:
    state = replace(_own_state(run.service, run.tasks, None), last_run=None, cause=run.cause)
    if run.phase is RunPhase.STARTING:
        task = next(filter(is_unfinished, run.tasks), None)
        unschedulable = task and task.state == "pending" and task.error
        return replace(state, phase=Phase.UNSCHEDULABLE if unschedulable else Phase.STARTING, task=task)
    if run.phase is RunPhase.FAILED:
        return replace(state, phase=Phase.FAILED, task=run.failed_task)
    return replace(state, phase=Phase.FINISHED if run.ended else Phase.RUNNING, task=None)


def _own_state(service: SwarmService, tasks: Iterable[ServiceTask], now: float | None) -> ServiceState:
    by_slot: dict[str, list[ServiceTask]] = defaultdict(list)
    for task in sorted((task for task in tasks if task.service == service.id), key=lambda task: task.created):
        if task.wanted != "remove" and task.iteration == service.iteration:
            by_slot[slot_name(service, task)].append(task)
    slots = tuple(filter(None, (_slot(service, name, history) for name, history in by_slot.items())))
    slots = _without_removed_replicas(service, slots)
    desired = _desired(service, slots)
    runs = [_run_time(service, slot.last_exit, by_slot[slot.name]) for slot in slots if slot.last_exit]
    waiting = [slot.task.created + service.restart_delay for slot in slots if slot.phase is Phase.WAITING]
    state = ServiceState(
        phase=Phase.IDLE,
        cause="",
        task=None,
        slots=slots,
        desired=desired,
        last_run=max(runs, default=None),
        next_run=min(waiting, default=None),
        has_finished_work=any(_has_finished_work(service, slot) for slot in slots),
    )
    current = [slot.task for slot in slots]
    for slot in slots:
        if now is not None and (count := _recent_failures(service, slot, now)) >= CRASH_LOOP_FAILURES:
            last = slot.failures[-1]
            error = task_error(last, current)
            cause = f"at least {count} consecutive tasks have failed, the last with: {error}"
            return replace(state, phase=Phase.CRASH_LOOPING, cause=cause, task=last)
    worst = min(slots, key=lambda slot: list(Phase).index(slot.phase), default=None)
    if worst and not worst.phase.healthy:
        shown = worst.evidence
        cause = _cause(service, worst.phase, shown, current)
        return replace(state, phase=worst.phase, cause=cause, task=shown)
    # A job runs only some of its slots at a time.
    if len(slots) < desired and not (service.is_job and state.count(Phase.RUNNING)):
        return replace(state, phase=Phase.STARTING, cause="Swarm has not created all of its tasks yet")
    return replace(state, phase=worst.phase) if worst else state


def _run_time(service: SwarmService, task: ServiceTask, history: Sequence[ServiceTask]) -> float:
    """Return when a finished task started. Its node may have reported its exit again since.

    A periodic service's task first waits for the restart delay, unless it has exited too early for that.
    Its successor cannot date it, because Swarm replaces one that is lost with its node.
    """
    due = task.created + service.restart_delay
    exited_by = min([task.changed, *(other.created for other in history if other.created > task.created)])
    return due if is_periodic(service) and due <= exited_by else task.created


def slot_name(service: SwarmService, task: ServiceTask) -> str:
    """Return the task's slot number or, in the global modes, its node ID."""
    return task.node if service.is_global else str(task.slot)


def is_periodic(service: SwarmService) -> bool:
    """Return whether the restart policy makes the service run on a schedule if it exits with code 0."""
    return (
        not service.is_job
        and service.restart_condition == "any"
        and service.restart_delay >= PERIODIC_SECONDS
    )


def is_outdated(service: SwarmService, task: ServiceTask) -> bool:
    """Return whether the task belongs to an earlier spec, or to an earlier run of a job."""
    return task.iteration != service.iteration or (
        container_settings(task.template) != container_settings(service.template)
    )


def has_succeeded(service: SwarmService, task: ServiceTask) -> bool:
    """Return whether the task exited with code 0, and its service is meant to."""
    return task.state == "complete" and (
        service.is_job or service.restart_condition != "any" or is_periodic(service)
    )


def has_failed(service: SwarmService, task: ServiceTask) -> bool:
    """Return whether the task could not start, or exited when it should not have."""
    if task.state == "complete":
        return not has_succeeded(service, task)
    return task.state in {"failed", "rejected"} and task.error != EVICTED


def exited_during_update(service: SwarmService, tasks: Iterable[ServiceTask]) -> bool:
    """Return whether Swarm paused an update because a task exited, although it was meant to."""
    return service.update == "paused" and any(
        has_succeeded(service, task) and task.id in service.update_says for task in tasks
    )


def task_error(task: ServiceTask, others: Iterable[ServiceTask] = (), node: str = "") -> str:
    """Return why a task failed or is pending, on one line. `explained_error` describes the arguments."""
    if task.state == "new":
        # Swarm stores no error for these, and only its address allocator moves a task out of this state.
        return "the task is waiting for a network address; `status` names any network that is full"
    fallback = "the process exited with code 0" if task.state == "complete" else f"the task is {task.state}"
    return " ".join(explained_error(task, others, node).split())[:500] or fallback


def _slot(service: SwarmService, name: str, history: Sequence[ServiceTask]) -> Slot | None:
    """Classify a slot from its tasks, oldest first. Return None for a node that the service has left."""
    exits = [task for task in history if has_succeeded(service, task) or has_failed(service, task)]
    failures: list[ServiceTask] = []
    for task in exits:
        if has_succeeded(service, task):
            failures.clear()
        elif not is_outdated(service, task):
            failures.append(task)
    # The desired state of a job's task is `complete` from the start.
    wanted = [task for task in history if task.wanted in {"ready", "running", "complete"}]
    # A task on a down node stays in the running state, so the desired state matters too.
    running = [task for task in wanted if task.state == "running"]
    task = (running or wanted or history)[-1]
    if running:
        phase = Phase.RUNNING
    elif has_succeeded(service, task):
        # Swarm creates the successor only shortly after the exit.
        phase = Phase.WAITING if wanted and is_periodic(service) else Phase.FINISHED
    elif wanted:
        phase = _phase_before_running(service, task, history, failures)
    elif service.is_global and not (has_failed(service, task) and service.may_give_up):
        return None
    else:
        phase = Phase.FAILED if service.may_give_up else Phase.STARTING
    earlier = history if has_failed(service, history[-1]) else history[:-1]
    rejections = [*takewhile(lambda task: task.state == "rejected" and task in failures, reversed(earlier))]
    return Slot(name, phase, task, tuple(failures), exits[-1] if exits else None, tuple(reversed(rejections)))


def _without_removed_replicas(service: SwarmService, slots: tuple[Slot, ...]) -> tuple[Slot, ...]:
    """Drop the slots that a scale-in has left behind. Swarm deletes only their newest tasks at first."""
    surplus = 0 if service.replicas is None else max(0, len(slots) - service.replicas)
    stopped = [slot for slot in slots if slot.task.wanted == "shutdown"]
    # A replica that has finished looks the same, so keep the slots that are the most likely to be one.
    stopped.sort(key=lambda slot: (slot.phase is Phase.FINISHED, slot.task.created))
    removed = {slot.name for slot in stopped[:surplus]}
    return tuple(slot for slot in slots if slot.name not in removed)


def _has_finished_work(service: SwarmService, slot: Slot) -> bool:
    if slot.phase is Phase.FAILED:
        return service.restart_condition == "none"
    return slot.ended or (
        is_periodic(service) and bool(slot.last_exit and slot.last_exit.state == "complete")
    )


def _phase_before_running(
    service: SwarmService, task: ServiceTask, history: Sequence[ServiceTask], failures: Sequence[ServiceTask]
) -> Phase:
    # A task that waited on a node that has since left never ran, so it does not count as a predecessor.
    earlier = [other for other in history if other is not task and other.state != "orphaned"]
    previous = earlier[-1] if earlier else None
    if failures and failures[-1] in (task, previous):
        return Phase.UNSCHEDULABLE if task.state == "pending" and task.error else Phase.FAILING
    if task.wanted == "ready" and is_periodic(service) and (not previous or previous.state == "complete"):
        return Phase.WAITING
    return Phase.UNSCHEDULABLE if task.state == "pending" and task.error else Phase.STARTING


def _desired(service: SwarmService, slots: Sequence[Slot]) -> int:
    if service.is_global:
        return len(slots)
    if (job := (service.spec.get("Mode") or {}).get("ReplicatedJob")) is not None:
        return int(job.get("TotalCompletions", job.get("MaxConcurrent", 1)))
    return service.replicas or 0


def _recent_failures(service: SwarmService, slot: Slot, now: float) -> int:
    """Count the slot's failures, going back until a task ran long enough to count as recovered."""
    count = 0
    later = now
    for task in reversed(slot.failures if slot.phase is not Phase.FAILED else ()):
        if later - task.changed > RECOVERY_SECONDS + service.restart_delay:
            break
        count = count + 1
        later = task.changed
    return count


def _cause(service: SwarmService, phase: Phase, task: ServiceTask, others: Sequence[ServiceTask]) -> str:
    if phase is Phase.FAILED:
        return f"{task_error(task, others)}, and the restart policy allows no further attempts"
    if phase is Phase.STARTING and task.wanted == "ready" and service.restart_delay >= PERIODIC_SECONDS:
        return f"a task is waiting for its restart delay of {service.restart_delay:g} s"
    if task.state == "ready" and not task.error:  # In Swarm, this state precedes `starting`.
        return "a task is waiting to start"
    return task_error(task, others)
