"""Format the state of a cluster's backups."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from quorate.cluster.backups import NOT_RUNNING, BackupState
from quorate.suggestions import suggest


def backup_lines(
    state: BackupState | None, error: str, now: float, duration: Callable[[float], str]
) -> Iterator[str]:
    """Yield the summary."""
    if error:
        yield f"unknown: {error}"
    if state is None:
        return
    if state.config is None:
        yield "disabled; see `quorate docs backup`"
    elif (age := state.age(now)) is None:
        yield f"none yet; run {suggest('cluster backup')}"
    else:
        yield f"last {duration(age)} ago ({state.status.last_id}), of Swarm's state only"


def backup_problem(state: BackupState, now: float, duration: Callable[[float], str]) -> str:
    """Describe a failed or overdue backup with its next step, or return an empty string."""
    if failure := state.status.failure:
        age = duration(max(0.0, now - state.status.failed_at))
        return f"a backup failed {age} ago: {failure.rstrip('.')}. See `quorate docs backup failures`"
    return f"the next backup is overdue. {NOT_RUNNING}" if state.is_overdue(now) else ""
