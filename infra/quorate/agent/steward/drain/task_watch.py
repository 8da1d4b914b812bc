"""Notices between passes that the tasks a drain waits for have stopped or started.

Swarm emits no task events, and each pass reads AWS and lists tasks. Inspecting one task at a time costs the
same in a swarm of any size. The watch only brings the next pass forward; that pass decides.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from quorate.agent.steward.drain.move_tasks import drain_until
from quorate.agent.steward.state.actions import Action, MoveService
from quorate.errors import Failed, Unknown
from quorate.swarm.state.services import ServiceTask
from quorate.swarm.state.snapshot import Snapshot

_RUNNING_SECONDS = 0.2  # interval between two inspections of a task that still awaits its replacement
_CHANGING_SECONDS = 0.05  # the same once it is stopping or starting


@dataclass
class TaskWatch:
    """Watches the tasks that a drain waits for, one at a time.

    `inspect` returns a task by its ID, or None if Swarm has deleted it.
    """

    inspect: Callable[[str], ServiceTask | None]
    _tasks: list[ServiceTask] = field(default_factory=list)
    _is_pending: Callable[[ServiceTask], bool] = lambda _task: True

    @property
    def interval(self) -> float:
        """The seconds until the next inspection is due, which is infinite if no task is watched."""
        if not self._tasks:
            return math.inf
        task = self._tasks[-1]
        return _RUNNING_SECONDS if task.wanted == task.state == "running" else _CHANGING_SECONDS

    def follow(self, snapshot: Snapshot, done: Iterable[Action]) -> None:
        """Watch the tasks that are leaving their nodes, or else the replacements that a drain waits for."""
        self._tasks = _leaving(snapshot, done)
        self._is_pending = lambda task: task.occupies
        if self._tasks or not snapshot.requests:
            return
        if progress := snapshot.requests.progress:
            tasks = (task for task in snapshot.workload.tasks if task.service in progress.counts)
            self._tasks = list(filter(_is_starting, tasks))
            self._is_pending = _is_starting

    def has_finished(self) -> bool:
        """Return True once, when the last task has stopped or started. A failed read ends the watch."""
        while self._tasks:
            try:
                task = self.inspect(self._tasks[-1].id)
            except (Unknown, Failed):
                self._tasks = []
                break
            if task is not None and self._is_pending(task):
                self._tasks[-1] = task
                break
            self._tasks.pop()
            if not self._tasks:
                return True
        return False


def _leaving(snapshot: Snapshot, done: Iterable[Action]) -> list[ServiceTask]:
    """Return the live tasks that a move is replacing or that a drained node is stopping."""
    paused = {node.id for node in snapshot.nodes if drain_until(node) is not None}
    drained = {node.id for node in snapshot.nodes if node.availability == "drain" and node.ready}
    if not paused and not drained:
        return []
    moving = {service.id: service.moving_from & paused for service in snapshot.workload.services}
    moving |= {move.service: frozenset(move.nodes) for move in done if isinstance(move, MoveService)}
    return [
        task
        for task in snapshot.workload.tasks
        if task.occupies and (task.node in drained or task.node in moving.get(task.service, ()))
    ]


def _is_starting(task: ServiceTask) -> bool:
    if task.stays and task.state != "running":
        return True
    return task.wanted == "ready" and task.occupies
