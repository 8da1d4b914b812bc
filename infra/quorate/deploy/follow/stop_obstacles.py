"""Find the services whose new tasks cannot delay their stop signal; see `app.routes.finish_requests`.

Only a running container shows whether its user may signal PID 1. If it may not, the probe says so and fails,
so the task gets no requests. The release then writes the service again, without the watcher.
"""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import dataclass, field

from quorate.deploy.follow.convergence import ServiceProgress
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import container_of
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.health_checks import UNHEALTHY
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState

FALLBACK_WARNING = (
    "warning: its user may not signal its PID 1, so it gets its stop signal without a wait for its open "
    "requests. The release continues with new tasks"
)
_REFUSAL = "the container's user may not signal its PID 1"
"""The start of the output of finish_requests.sh."""
_QUIET_SECONDS = 10.0
_INSPECT_SECONDS = 30.0
"""Each inspection can cost an SSH session."""


@dataclass
class StopObstacles:
    """Asks the nodes about the tasks with a watcher that start slowly or become unhealthy."""

    request: DeployRequest
    _due: dict[str, float] = field(default_factory=dict)
    """When to inspect each starting task, on the monotonic clock."""
    _failed: set[str] = field(default_factory=set)

    def fallback(self, planned: Raw, progress: ServiceProgress, state: StackState) -> Raw | None:
        """Return the spec to write instead of `planned`, or None if no task has met the obstacle."""
        without_watcher = self.request.rules.without_watcher if self.request.rules else None
        if without_watcher is None or container_of(planned).get("StopSignal") != "SIGSTOP":
            return None
        if self._has_failed_task(progress) or self._has_starting_task(progress, state):
            return without_watcher(planned)
        return None

    def _has_failed_task(self, progress: ServiceProgress) -> bool:
        task = progress.task
        if task is None or UNHEALTHY not in task.error or task.id in self._failed:
            return False
        self._failed.add(task.id)
        return self._is_obstructed(task.id, task.node)

    def _has_starting_task(self, progress: ServiceProgress, state: StackState) -> bool:
        service = state.service(progress.service)
        current = (
            [task for task in state.tasks_of(service) if task.id not in state.outdated] if service else []
        )
        starting = [task for task in current if task.state == "starting" and task.stays]
        # A task that has become ready shows that the others have no obstacle either.
        if not starting or any(task.state == "running" for task in current):
            return False
        task = min(starting, key=lambda task: task.created)
        now = time.monotonic()
        if now < self._due.setdefault(task.id, now + _QUIET_SECONDS):
            return False
        self._due[task.id] = now + _INSPECT_SECONDS
        return self._is_obstructed(task.id, state.hostnames.get(task.node, task.node))

    def _is_obstructed(self, task_id: str, hostname: str) -> bool:
        container: Raw = {}
        if inspect := self.request.readers.inspect_tasks:
            self.request.ask(StackEngine.renew_locks)
            with suppress(QuorateError):  # The task then fails like any other that does not become ready.
                container = inspect(hostname, [task_id])[task_id]
        probes = ((container.get("State") or {}).get("Health") or {}).get("Log") or ()
        # A probe that was killed along with its container has no output.
        outputs = [probe["Output"] for probe in probes if probe.get("Output")]
        return bool(outputs) and outputs[-1].startswith(_REFUSAL)
