"""Removes the older tasks of a finished slot before Swarm can mistake one of them for the newest.

Swarm decides from a slot's most recently reported task whether the slot has finished. A node reports all its
tasks again, in any order, whenever it reconnects, as it does after an election. If an earlier attempt or run
comes last, the service's next update or the next election runs the work again (`UpdatableTasksInSlot` in
SwarmKit's restart.go).
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.reruns import finished_slots
from quorate.swarm.state.service_state import Phase, slot_name
from quorate.swarm.state.services import ServiceTask, SwarmService

_QUIET_SECONDS = 30.0
_BUSY_SECONDS = 2.0  # poll interval while nodes may be reconnecting to a new leader
_RECONNECT_SECONDS = 120.0


def misleading_tasks(
    service: SwarmService, tasks: Sequence[ServiceTask], updated: Mapping[str, float]
) -> Iterator[ServiceTask]:
    """Yield the older tasks that a finished slot must lose. `updated` has Unix times by task ID.

    Swarm can act on a report before the steward sees it, so a migration loses them at once. Any other service
    may be a server with data in anonymous volumes, and keeps them until one is updated last.
    """
    for slot in finished_slots(service, tasks):
        older = [
            task
            for task in tasks
            if task.service == service.id
            and slot_name(service, task) == slot.name
            and task.created < slot.task.created
            and task.wanted == "shutdown"
            and not task.alive
        ]
        is_out_of_order = any(updated[task.id] > updated[slot.task.id] for task in older)
        # A new leader counts a failed slot's attempts from its tasks.
        counts_attempts = slot.phase is Phase.FAILED and service.restart_condition != "none"
        if is_out_of_order or (is_migration(service) and not counts_attempts):
            yield from older


@dataclass
class TaskHistory:
    """Watches the one-shot services for the leader at `address`. `root` is the swarm's CA certificate."""

    engine: Engine
    reader: StackEngine
    address: str
    root: Path
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _poll_at: float = -math.inf
    _busy_until: float = -math.inf

    def note_election(self) -> None:
        self._poll_at = -math.inf
        self._busy_until = self.clock() + _RECONNECT_SECONDS

    def step(self) -> None:
        """Poll if it is due, and remove the misleading tasks. Raises as `Engine` does."""
        if self.clock() < self._poll_at:
            return
        one_shot = {
            service.id: service
            for service in self.engine.services()
            if not (service.is_job or service.run_of) and service.restart_condition != "any"
        }
        updated = self.reader.tasks_of_stopped_services(one_shot) if one_shot else {}
        tasks = list(updated)
        times = {task.id: at for task, at in updated.items()}
        for service_id in {task.service for task in tasks}:
            service = one_shot[service_id]
            for task in misleading_tasks(service, tasks, times):
                apply.remove_task(self.address, self.root, task.id)
                self.journal.info(f"service {service.name}: removed the superseded task {task.id}")
        busy = bool(tasks) and self.clock() < self._busy_until
        self._poll_at = self.clock() + (_BUSY_SECONDS if busy else _QUIET_SECONDS)
