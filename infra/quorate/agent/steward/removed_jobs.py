"""Frees the reservations of removed jobs on Engine 20.10.

That engine keeps a removed job's tasks until the next election, and they evict running tasks meanwhile. See
`quorate.swarm.state.job_reservations`.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.contract.engines import is_older
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.job_reservations import holds_reservations
from quorate.swarm.state.services import ServiceTask
from quorate.swarm.state.snapshot import Node

_FIXED_ENGINE = "24.0.0"
"""SwarmKit has had the fix since January 2023. Every release of Engine 23 counts as affected."""
_POLL_SECONDS = 30.0
_BATCH_SECONDS = 1.0
"""Limits the removals in one pass. Each is a Raft write, and a job can leave thousands of tasks."""
_BACKLOG_SECONDS = 5.0  # pause between batches


@dataclass
class RemovedJobs:
    """The cleaner of removed jobs' tasks.

    `address` is the leader's address, and `root` is the swarm's CA certificate.
    """

    engine: Engine
    address: str
    root: Path
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _poll_at: float = -math.inf

    def step(self, nodes: Sequence[Node]) -> None:
        """Poll if it is due, and remove those tasks that have stopped. Raises as `Engine` does."""
        affected = any(node.leader and is_older(node.engine, _FIXED_ENGINE) for node in nodes)
        if not affected or self.clock() < self._poll_at:
            return
        tasks = self.engine.tasks(wanted="complete")
        stopped = [task for task in tasks if holds_reservations(task) and not task.alive]
        # The services are read last, so that a job created in between does not appear to be removed.
        existing = {service.id for service in self.engine.services()} if stopped else set()
        finished = self._remove_batch([task for task in stopped if task.service not in existing])
        self._poll_at = self.clock() + (_POLL_SECONDS if finished else _BACKLOG_SECONDS)

    def _remove_batch(self, tasks: Sequence[ServiceTask]) -> bool:
        """Remove tasks for up to `_BATCH_SECONDS`. Return whether all of them were removed."""
        deadline = self.clock() + _BATCH_SECONDS
        for task in tasks:
            if self.clock() >= deadline:
                return False
            apply.remove_task(self.address, self.root, task.id)
            self.journal.info(f"removed the task {task.id} of the removed job {task.service}")
        return True
