"""Decide whether a run has to be stopped, so that no job blocks its schedule forever."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from quorate.contract.labels import LABEL_JOB_TIMEOUT
from quorate.durations import format_duration
from quorate.swarm.state.job_runs import JobRun, is_unfinished, run_spec
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService

WITHDRAW_SECONDS = 3600.0
"""How long a run may wait for a node, its image and its volumes."""
_WORKING = frozenset({"starting", "running"})  # A container is `starting` until its health check passes.


class ExceededLimit(NamedTuple):
    reason: str
    cause: str


def exceeded_limit(
    began: float, tasks: Sequence[ServiceTask], timeout: float | None, now: float
) -> ExceededLimit | None:
    """Return the limit that an unfinished run has exceeded. `began` and `now` are Unix times."""
    unfinished = [task for task in tasks if is_unfinished(task)]
    is_waiting = not any(task.state in _WORKING for task in unfinished)
    errors = [task.error for task in unfinished if task.error]
    error = f" ({errors[0]})" if is_waiting and errors else ""
    if timeout is not None and now - began > timeout:
        verb = "start" if is_waiting and len(unfinished) == len(tasks) else "finish"
        cause = f"it did not {verb} within its {LABEL_JOB_TIMEOUT} of {format_duration(timeout)}{error}"
        return ExceededLimit("timeout", cause)
    # A task may have been waiting for the resources of another, so it gets the full time once that has ended.
    progress_times = [task.created if is_unfinished(task) else task.changed for task in tasks]
    waiting_since = max([began, *progress_times])
    if is_waiting and now - waiting_since > WITHDRAW_SECONDS:
        cause = f"it was withdrawn after waiting {format_duration(WITHDRAW_SECONDS)} to start{error}"
        return ExceededLimit("not-started", cause)
    return None


def superseded(run: JobRun, job: SwarmService) -> ExceededLimit | None:
    """Return a cause if no task of the run has found a node, and its job now has other requirements.

    After any other change the run keeps waiting, because a node may be launching for it.
    """
    is_unplaced = bool(run.tasks) and all(task.error and not task.node for task in run.tasks)
    is_changed = job.updated > run.service.created
    if is_unplaced and is_changed and _requirements(run.service.spec) != _requirements(run_spec(job, 0)):
        cause = f"it found no node, and a deployment has changed what it needs ({run.tasks[0].error})"
        return ExceededLimit("superseded", cause)
    return None


def _requirements(spec: Raw) -> list[object]:
    """Return the parts of a run's spec that decide which nodes can run it."""
    template = spec.get("TaskTemplate") or {}
    parts = (
        template.get("Placement"),
        (template.get("Resources") or {}).get("Reservations"),
        (template.get("ContainerSpec") or {}).get("Mounts"),
        (spec.get("EndpointSpec") or {}).get("Ports"),
    )
    return [part or None for part in parts]  # An empty part equals a missing one.
