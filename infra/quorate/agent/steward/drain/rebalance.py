"""Rebalance services by moving tasks onto new or reactivated nodes.

Each step adds a replica, waits until it is healthy, and scales back down. This moves at most one task, and
never reduces capacity. A label stores the original count, so a new leader can finish the step.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace

from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.state.actions import WidenService
from quorate.agent.steward.state.decision import Draft
from quorate.contract.forecasts import ServiceForecast
from quorate.errors import Refused
from quorate.placement.inputs import Occupancy
from quorate.placement.level import Rebalancer
from quorate.plurals import counted
from quorate.swarm.state.failed_pulls import explained_error
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.services import (
    HALTED,
    UPDATING,
    Leaving,
    SwarmService,
    Workload,
    fate_on_drain,
    in_flight,
)
from quorate.swarm.state.snapshot import Snapshot

MAX_AT_ONCE = 5  # services rebalanced concurrently; each needs capacity for an extra replica
STEP_SECONDS = 120.0  # timeout for the extra replica to start
_ATTEMPTS_PER_REPLICA = 2
_MIN_ATTEMPTS = 30
"""Swarm can start the extra replica in a zone that has its share, and then the attempt moves nothing."""
LEFT_ALONE = -1
"""A sentinel move count that marks a service as skipped."""


@dataclass
class RebalanceStep:
    """The result of one pass: messages and move counts by service, and whether all are done.

    `given_up` describes the services that this pass has left although they may be unbalanced.
    """

    moved: dict[str, int]
    texts: dict[str, str] = field(default_factory=dict)
    done: bool = True
    given_up: list[str] = field(default_factory=list)

    def leave_alone(self, service: SwarmService, text: str) -> None:
        self.moved[service.id] = LEFT_ALONE
        self.texts[service.name] = text

    def give_up(self, service: SwarmService, reason: str) -> None:
        self.leave_alone(service, f"skipped: {reason}")
        self.given_up.append(f"{service.name} ({reason})")


def services_to_rebalance(workload: Workload, names: Iterable[str]) -> list[SwarmService]:
    """Return the named services, or all eligible ones. Raise Refused for an unknown or ineligible one."""
    by_name = {service.name: service for service in workload.services}
    for name in names:
        if name not in by_name:
            raise Refused("service", f"{name!r:.80}", "no such service", "Nothing changed")
        fate, reason = fate_on_drain(by_name[name])
        if fate is not Leaving.MOVES and not by_name[name].has_finished_work:
            cause = f"its tasks cannot be moved without interruption: {reason}"
            raise Refused("service", name, cause, "Omit this service")
    wanted = set(names)
    if not wanted:
        for name, service in by_name.items():
            fate, _ = fate_on_drain(service)
            if fate is Leaving.MOVES:
                wanted.add(name)
    return [by_name[name] for name in sorted(wanted)]


def forecast_rebalance(
    workload: Workload, now: Occupancy, names: Iterable[str]
) -> tuple[ServiceForecast, ...]:
    """Return how many tasks a rebalance would move for each unbalanced service."""
    rebalancer = Rebalancer(now)
    services = (
        service for service in services_to_rebalance(workload, names) if not service.has_finished_work
    )
    planned = [(service.name, rebalancer.moves(service.id)) for service in services]
    return tuple(ServiceForecast(name, moves, Leaving.MOVES) for name, moves in planned if moves)


def next_step(snapshot: Snapshot, moved: Mapping[str, int], moves: Moves, draft: Draft) -> RebalanceStep:
    """Advance the rebalance of each service whose ID is in `moved`."""
    step = RebalanceStep(dict(moved))
    if snapshot.occupancy is None or not snapshot.workload_known:
        return replace(step, done=False)
    services = [service for service in snapshot.workload.services if service.id in moved]
    since = draft.remember(
        "widened_since", (service.id for service in services if service.own_count is not None)
    )
    free_slots = MAX_AT_ONCE - len(since)
    rebalancer = Rebalancer(snapshot.occupancy)
    for service in services:
        if moved[service.id] == LEFT_ALONE:
            continue
        with draft.isolated(f"service {service.name}") as attempt:
            if service_state(service, snapshot.workload.tasks).has_finished_work:
                step.leave_alone(service, "skipped: its tasks run to completion")
                continue
            if service.own_count is not None:
                _end_round(snapshot, service, draft.now - since[service.id], moves, step)
                continue
            reason = _reason_to_wait(snapshot.workload, service)
            if reason:
                step.texts[service.name] = f"waiting: {reason}"
                step.done = False
                continue
            count = moved[service.id]
            attempts = counted(count, "attempt")
            exhausted = count >= _attempt_limit(service, snapshot.occupancy)
            # Planning a move reserves capacity, so use a separate plan for a service that will be skipped.
            left = (Rebalancer(snapshot.occupancy) if exhausted else rebalancer).moves(service.id)
            if left == 0:
                step.texts[service.name] = f"balanced after {attempts}" if count else "already balanced"
                continue
            if exhausted:
                if Rebalancer(snapshot.occupancy, new_task_loses_ties=True).moves(service.id):
                    step.give_up(service, f"still unbalanced after {attempts}")
                else:
                    step.leave_alone(service, "no move improves its layout: Swarm removes each new task")
                continue
            step.done = False
            if free_slots > 0:
                free_slots -= 1
                step.moved[service.id] += 1
                step.texts[service.name] = f"{left} of its tasks left to move"
                draft.do(WidenService(service.id))
        if attempt.failed:
            step.give_up(service, "an error occurred: see `status`")
    return step


def _attempt_limit(service: SwarmService, now: Occupancy) -> int:
    """Allow more attempts only if a node has several tasks. Otherwise, Swarm can remove the new one."""
    nodes = [task.node for task in now.tasks if task.service == service.id]
    limit = _ATTEMPTS_PER_REPLICA * (service.replicas or 0)
    return max(limit, _MIN_ATTEMPTS) if len(set(nodes)) < len(nodes) else limit


def _end_round(
    snapshot: Snapshot, service: SwarmService, waited: float, moves: Moves, step: RebalanceStep
) -> None:
    """Check a service's extra replica. Unless it is kept here, `Moves` restores the original count."""
    tasks = [task for task in snapshot.workload.tasks if task.service == service.id]
    running = service_state(service, tasks).count(Phase.RUNNING)
    widened_count = (service.own_count or 0) + 1
    if service.replicas != widened_count:
        step.give_up(service, f"another client scaled it to {service.replicas}")
    elif running >= widened_count:
        step.done = False
    elif waited > STEP_SECONDS:
        errors = sorted({explained_error(task, tasks) for task in tasks if task.error})
        text = f": {errors[0]}" if errors else ""
        step.give_up(service, f"a new task did not start within {STEP_SECONDS:.0f} s{text}")
    else:
        moves.keep_widened(service)
        step.done = False


def _reason_to_wait(workload: Workload, service: SwarmService) -> str:
    """Return why the service cannot be updated or has not converged, or an empty string."""
    tasks = [task for task in workload.tasks if task.service == service.id and task.stays]
    running = service_state(service, tasks).count(Phase.RUNNING)
    if service.update in HALTED:
        return "its last update failed, and any change would resume it"
    if service.touched or service.update in UPDATING or in_flight(tasks):
        return "an update is in progress"
    if len(tasks) != service.replicas or running != service.replicas:
        return f"{running} of {counted(service.replicas or 0, 'task')} running"
    return ""
