"""Keep a service's pending tasks schedulable across an update that does not replace them.

After any service update, the scheduler stops retrying the tasks of earlier versions (`noSuitableNode` in
SwarmKit's scheduler.go). They stay pending even after a node joins.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

from quorate.errors import Failed, QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.reduced_count import reduced_spec, unreduced_spec
from quorate.swarm.state.services import ServiceTask, SwarmService

_DELETION_SECONDS = 3.0  # Swarm deletes removed tasks in batches, every quarter of a second


def count_unschedulable(tasks: Sequence[ServiceTask]) -> int:
    return sum(map(_is_unschedulable, tasks))


def _is_unschedulable(task: ServiceTask) -> bool:
    return task.state == "pending" and not task.node and bool(task.error)


def is_stranded(task: ServiceTask, service: SwarmService) -> bool:
    """Return whether the task has no node and predates the service's last update. It may have no error."""
    return task.state == "pending" and not task.node and task.created < service.updated


def remove_pending_tasks(engine: Engine, service: SwarmService) -> SwarmService:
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
    if service.may_give_up:
        _await_deletion(engine, service, pending)
    # After another client's update, the outdated version makes the caller's update fail.
    return next(
        (other for other in engine.services() if other.id == service.id and other.spec == spec), service
    )


def _await_deletion(engine: Engine, service: SwarmService, task_ids: set[str]) -> None:
    """Wait for Swarm to delete removed tasks. Until then, one that it would not restart keeps its slot."""
    for _ in Backoff(most=0.25).rounds(Deadline(_DELETION_SECONDS)):
        if task_ids.isdisjoint(task.id for task in engine.tasks(services=[service.id])):
            return


@contextmanager
def restoring_count(engine: Engine, service: SwarmService) -> Iterator[None]:
    """Undo `remove_pending_tasks` at once if the block is rejected or interrupted."""
    try:
        yield
    except (Failed, KeyboardInterrupt):
        with suppress(QuorateError):
            for found in engine.services():
                if found.id == service.id and _is_reduced(found, service):
                    engine.update_service(found, unreduced_spec(found))
        raise


def _is_reduced(found: SwarmService, original: SwarmService) -> bool:
    """Return whether the reduction is the only change since `original`."""
    return found.spec == reduced_spec(original, found.replicas or 0)
