"""Follow the services that may be unhealthy, and record when a crash loop begins and ends."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.service_warnings import desired_count
from quorate.contract.events import EventKind
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.service_state import (
    RECOVERY_SECONDS,
    Phase,
    ServiceState,
    is_periodic,
    service_state,
    slot_name,
)
from quorate.swarm.state.services import ServiceTask, SwarmService

MAX_FAILURES = 10  # remembered per slot
FORGOTTEN = "the task ended, and Swarm's task history is too short to keep its error"


@dataclass
class ServiceWatch:
    """Remembers failed tasks between reads, because Swarm may be configured to keep none."""

    journal: Journal
    _last: dict[str, tuple[int, ServiceState]] = field(default_factory=dict)
    """The version and state of each service that was last read, by ID."""

    def states(self, engine: Engine, demand: Demand, now: float) -> dict[str, ServiceState]:
        """Return the states of the services that `demand` does not show to be healthy, by ID.

        A job's runs have no state of their own: the latest one determines that of the job.
        """
        runs = [service for service in demand.services if service.run_of]
        services = [
            service
            for service in demand.services
            if not service.run_of and _needs_history(service, demand, now)
        ]
        tasks: dict[str, list[ServiceTask]] = defaultdict(list)
        if services:
            for task in engine.task_history([service.id for service in (*services, *runs)]):
                tasks[task.service].append(task)
        active = {node.id for node in demand.occupancy.nodes if node.ready and node.active}
        states = {}
        for service in services:
            history = tasks[service.id]
            if own_runs := [run for run in runs if run.run_of == service.name]:
                run_tasks = [task for run in own_runs for task in tasks[run.id]]
                history = history + run_tasks
            else:
                history = [*self._forgotten(service, history, active, now), *history]
            states[service.id] = service_state(service, history, now, own_runs)
        for service in demand.services:
            self._record(service, states.get(service.id))
        self._last = {service.id: (service.version, states[service.id]) for service in services}
        return states

    def _forgotten(
        self, service: SwarmService, tasks: Sequence[ServiceTask], active: Collection[str], now: float
    ) -> Iterator[ServiceTask]:
        """Yield the failed tasks of the service's present slots that Swarm no longer lists."""
        if service.id not in self._last:
            return
        version, before = self._last[service.id]
        listed = {task.id for task in tasks}
        present = {slot_name(service, task) for task in tasks}
        for slot in before.slots:
            if slot.name not in present:
                continue
            yield from (task for task in slot.failures[-MAX_FAILURES:] if task.id not in listed)
            # Unless the service or the node has changed, Swarm replaces a task only after it has ended.
            task = slot.task
            unchanged = version == service.version and task.node in active
            vanished = task.id not in listed and task not in slot.failures
            if vanished and unchanged and not is_periodic(service):
                yield replace(task, state="failed", wanted="shutdown", error=FORGOTTEN, changed=now)

    def _record(self, service: SwarmService, state: ServiceState | None) -> None:
        was_looping = False
        if service.id in self._last:
            _, before = self._last[service.id]
            was_looping = before.phase is Phase.CRASH_LOOPING
        if state and state.phase is Phase.CRASH_LOOPING:
            if not was_looping:
                self.journal.event(EventKind.SERVICE, "crash-loop", service.name, "task-failed", state.cause)
        elif was_looping:
            if state:
                phase = state.phase
            elif service.replicas == 0:
                phase = Phase.IDLE
            else:
                phase = Phase.RUNNING
            self.journal.event(
                EventKind.SERVICE, "end-crash-loop", service.name, phase, f"its state is {phase}"
            )


def _needs_history(service: SwarmService, demand: Demand, now: float) -> bool:
    """Return whether its live tasks leave its state open. A crash loop always has a recent task."""
    with suppress(TypeError, ValueError):  # `service_warnings` reports an unreadable spec.
        return (
            service.is_job
            or demand.running.get(service.id, 0) < desired_count(service, demand)
            or now - demand.newest.get(service.id, 0.0) <= RECOVERY_SECONDS + service.restart_delay
            # Swarm creates no new task for a node on which it has given up.
            or (service.is_global and service.may_give_up)
        )
    return False
