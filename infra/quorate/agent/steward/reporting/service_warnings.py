"""Finds services that are stopped, run too few tasks, fail repeatedly or have an invalid label."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from quorate.agent.steward.failures import skipped
from quorate.contract.reports import ReportedWarning
from quorate.contract.verification import LABEL_VERIFY
from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.failed_pulls import has_failed_to_pull
from quorate.swarm.state.health_checks import UNHEALTHY, health_check_warning
from quorate.swarm.state.paused_services import is_paused
from quorate.swarm.state.replica_count import configured_count
from quorate.swarm.state.service_state import Phase, ServiceState, task_error
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

BELOW_COUNT = "service-below-count"
CRASH_LOOP = "service-crash-loop"
INVALID_LABEL = "invalid-label"


def service_warnings(
    demand: Demand, states: Mapping[str, ServiceState] | None = None
) -> tuple[ReportedWarning, ...]:
    """Return the warnings for all services. An error in one service skips only that service.

    `states` has the services whose task history was read, by ID. The others' task counts suffice.
    """
    warnings: list[ReportedWarning] = []
    stopped_stacks = set()
    hostnames = {node.id: node.hostname or node.id for node in demand.occupancy.nodes}
    reasons = {task.service: task.error for task in demand.pending if task.error}
    for service in demand.services:
        # A warning about a probe would outlive it.
        if service.run_of or LABEL_VERIFY in service.labels:
            continue
        try:
            if is_paused(service.spec):
                stopped_stacks.add(service.labels.get(LABEL_STACK, service.name))
            state = (states or {}).get(service.id)
            warnings += _below_count(service, demand, state, reasons.get(service.id, ""))
            if state and state.task:
                warnings += _failures(service, state, state.task, hostnames)
            warnings += [
                ReportedWarning(INVALID_LABEL, service.name, f"service {service.name}: {message}")
                for message in label_errors(service)
            ]
        except Exception as error:  # noqa: BLE001 - reported for this service
            warnings.append(skipped(f"service {service.name}", error))
    for stack in sorted(stopped_stacks):
        message = f"application {stack} is stopped. Run `quorate start` in its repository and environment"
        warnings.append(ReportedWarning("application-stopped", stack, message))
    return tuple(warnings)


def desired_count(service: SwarmService, demand: Demand) -> int:
    """Return how many tasks should run. For a global service, these are the ones Swarm has created."""
    count = configured_count(service)
    return demand.desired.get(service.id, 0) if count is None else count


def _below_count(
    service: SwarmService, demand: Demand, state: ServiceState | None, reason: str
) -> Iterator[ReportedWarning]:
    ready = demand.running.get(service.id, 0)
    desired = desired_count(service, demand)
    if state:
        ready = state.ready
        if service.is_global:
            # A failed task stays listed after its node has been drained.
            active = {node.id for node in demand.occupancy.nodes if node.ready and node.active}
            desired = sum(slot.phase is not Phase.FAILED or slot.name in active for slot in state.slots)
        reason = state.cause
        if state.task and state.phase is Phase.CRASH_LOOPING:
            reason = task_error(state.task, (slot.task for slot in state.slots))
    if ready < desired and not service.is_job:
        detail = f": {reason}" if reason else ""
        message = f"service {service.name} is running {ready}/{desired} tasks{detail}"
        step = _next_step(state, f"docker -- service ps --no-trunc {service.name}")
        yield ReportedWarning(BELOW_COUNT, service.name, message + step)


def _next_step(state: ServiceState | None, subcommand: str) -> str:
    """The cause of a failed pull has its own steps, and neither Swarm nor a log adds to it."""
    if state and state.task and has_failed_to_pull(state.task):
        return ""
    return f". Run `quorate cluster {subcommand}`"


def _failures(
    service: SwarmService, state: ServiceState, task: ServiceTask, hostnames: Mapping[str, str]
) -> Iterator[ReportedWarning]:
    if state.phase is Phase.CRASH_LOOPING:
        message = f"service {service.name} is crash-looping: {state.cause}"
        yield ReportedWarning(CRASH_LOOP, service.name, message + _next_step(state, f"logs {service.name}"))
    if UNHEALTHY in task.error:
        yield health_check_warning(service.name, task.id, hostnames.get(task.node, task.node))
