"""Decide whether a run has taken too long, so that no job blocks its schedule forever."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from quorate.contract.labels import LABEL_JOB_TIMEOUT
from quorate.durations import format_duration
from quorate.swarm.state.job_runs import is_unfinished
from quorate.swarm.state.services import ServiceTask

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
    error = next((f" ({task.error})" for task in unfinished if task.error), "") if is_waiting else ""
    if timeout is not None and now - began > timeout:
        verb = "start" if is_waiting and len(unfinished) == len(tasks) else "finish"
        cause = f"it did not {verb} within its {LABEL_JOB_TIMEOUT} of {format_duration(timeout)}{error}"
        return ExceededLimit("timeout", cause)
    # A task may have been waiting for the resources of another, so it gets the full time once that has ended.
    waiting_since = max([began, *(task.changed for task in tasks if not is_unfinished(task))])
    if is_waiting and now - waiting_since > WITHDRAW_SECONDS:
        cause = f"it was withdrawn after waiting {format_duration(WITHDRAW_SECONDS)} to start{error}"
        return ExceededLimit("not-started", cause)
    return None
