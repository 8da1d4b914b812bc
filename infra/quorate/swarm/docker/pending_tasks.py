"""Keep a service's pending tasks schedulable across an update that does not replace them.

After any service update, the scheduler stops retrying the tasks of earlier versions (`noSuitableNode` in
SwarmKit's scheduler.go). They stay pending even after a node joins.

Scaling in by those tasks and out again recreates them. If the restart policy can give up, a removed task
keeps its slot until Swarm has deleted it, and a count that is restored before then leaves that slot empty.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress

from quorate.errors import Failed, QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.reduced_count import intended_count, reduced_spec, unreduced_spec
from quorate.swarm.state.services import ServiceTask, SwarmService

# Swarm deletes removed tasks every quarter of a second. After ten seconds, the steward takes the count over.
_DELETION_SECONDS = 9.0


def _is_unschedulable(task: ServiceTask) -> bool:
    return task.state == "pending" and not task.node and bool(task.error)


def is_stranded(task: ServiceTask, service: SwarmService) -> bool:
    """Return whether the task has no node and predates the service's last update. It may have no error."""
    return task.state == "pending" and not task.node and task.created < service.updated


def scale_in_by_pending_tasks(engine: Engine, service: SwarmService) -> SwarmService:
    """Scale a service in by its unschedulable tasks, and return the version to update next.

    Swarm removes unassigned tasks first, and creates them again when the caller restores the count. Does
    nothing while Swarm is updating or scaling in the service, because a running task could be stopped.

    A label stores the count. The caller's update removes it; otherwise the steward restores the count.
    """
    if not service.replicas or service.update not in {"", "completed"}:
        return service
    tasks = engine.tasks(services=[service.id], wanted="running")
    pending = {task.id for task in tasks if _is_unschedulable(task) or is_stranded(task, service)}
    slots = {task.slot for task in tasks}
    if not pending or len(tasks) > min(len(slots), service.replicas):
        return service
    spec = reduced_spec(service, service.replicas - len(pending))
    engine.update_service(service, spec)
    # After another client's update, the outdated version makes the caller's update fail.
    return next(
        (other for other in engine.services() if other.id == service.id and other.spec == spec), service
    )


def awaits_deletion(engine: Engine, service: SwarmService) -> bool:
    """Return whether a reduced service has removed tasks that would keep their slots."""
    if not service.may_give_up or intended_count(service) == service.replicas:
        return False
    tasks = engine.tasks(services=[service.id])
    # Swarm marks the surplus tasks only shortly after the update.
    if len({task.slot for task in tasks if task.wanted == "running"}) > (service.replicas or 0):
        return True
    # A task with a node is from another scale-in, and stays for a day if that node is down.
    return any(task.wanted == "remove" and not task.node for task in tasks)


def remove_pending_tasks(engine: Engine, service: SwarmService) -> SwarmService:
    """Like `scale_in_by_pending_tasks`, but wait briefly until the count can be restored.

    This is for commands; the steward must not wait. A slow deletion must not keep a rollback from the
    stack's other services. The command's wait for convergence reports a slot that stays empty.
    """
    reduced = scale_in_by_pending_tasks(engine, service)
    for _ in Backoff(most=0.25).rounds(Deadline(_DELETION_SECONDS)):
        if not awaits_deletion(engine, reduced):
            break
    return reduced


@contextmanager
def restoring_count(engine: Engine, service: SwarmService) -> Iterator[None]:
    """Undo `remove_pending_tasks` if the block is rejected or interrupted, unless that is too early."""
    try:
        yield
    except (Failed, KeyboardInterrupt):
        with suppress(QuorateError):
            for found in engine.services():
                if (
                    found.id == service.id
                    and _is_reduced(found, service)
                    and not awaits_deletion(engine, found)
                ):
                    engine.update_service(found, unreduced_spec(found))
        raise


def _is_reduced(found: SwarmService, original: SwarmService) -> bool:
    """Return whether the reduction is the only change since `original`."""
    return found.spec == reduced_spec(original, found.replicas or 0)
