"""Decide when the restored tasks have run long enough that Swarm is unlikely to restart them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from quorate.swarm.state.services import ServiceTask

STARTUP_SECONDS = 60.0  # how long other services may take to start, since a task may be waiting for them
STEADY_SECONDS = 20.0  # how long a task must then run without a restart
HOLD_SECONDS = 240.0  # when to stop waiting, because the cluster has one manager and no steward meanwhile


@dataclass
class Steadiness:
    """Observes tasks from the monotonic time `began`."""

    began: float
    _started: bool = False
    _running_since: dict[str, float] = field(default_factory=dict)

    def unsteady(self, tasks: Iterable[ServiceTask], now: float) -> set[str]:
        """Return the IDs of the services with a task that has not yet run steadily.

        `tasks` are all tasks that should be running. A completed task is not among them.
        """
        tasks = list(tasks)
        starting = any(task.node and task.state != "running" for task in tasks)
        self._started = self._started or not starting or now - self.began >= STARTUP_SECONDS
        self._running_since = {
            task.id: self._running_since.get(task.id, now)
            for task in tasks
            if self._started and task.state == "running"
        }
        return {
            task.service for task in tasks if now - self._running_since.get(task.id, now) < STEADY_SECONDS
        }

    def is_overdue(self, now: float) -> bool:
        return now - self.began >= HOLD_SECONDS
