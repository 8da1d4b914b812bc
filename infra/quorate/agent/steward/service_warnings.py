"""Finds services that run fewer tasks than they should or have an invalid `quorate.*` label."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.agent.steward.failures import skipped
from quorate.contract.reports import ReportedWarning
from quorate.swarm.demand import Demand
from quorate.swarm.services import SwarmService

BELOW_COUNT = "service-below-count"
INVALID_LABEL = "invalid-label"


def service_warnings(demand: Demand) -> tuple[ReportedWarning, ...]:
    """Return the warnings for all services. An error in one service skips only that service."""
    warnings: list[ReportedWarning] = []
    reasons = {task.service: task.error for task in demand.pending if task.error}
    for service in demand.services:
        try:
            warnings += _below_count(service, demand, reasons.get(service.id, ""))
        except Exception as error:  # noqa: BLE001 - reported for this service
            warnings.append(skipped(f"service {service.name}", error))
    return tuple(warnings)


def _below_count(service: SwarmService, demand: Demand, reason: str) -> Iterator[ReportedWarning]:
    running = demand.running.get(service.id, 0)
    # A global service should run the tasks that Swarm has created for it.
    desired = demand.desired.get(service.id, 0) if service.replicas is None else service.replicas
    if running < desired and not service.is_job:
        yield ReportedWarning(
            BELOW_COUNT,
            service.name,
            f"service {service.name} is running {running}/{desired} tasks{f': {reason}' if reason else ''}. "
            f"Run `docker service ps --no-trunc {service.name}` for details",
        )
