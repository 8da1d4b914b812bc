"""Finds services that run fewer tasks than they should or have an invalid `quorate.*` label."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.agent.steward.autoscale.service_load import rule_of
from quorate.agent.steward.failures import skipped
from quorate.contract.labels import (
    LABEL_DRAIN_RULE,
    LABEL_MOVING,
    LABEL_PIN,
    LABEL_PREFIX,
    LABEL_REDUCED,
    LABEL_SCALE,
)
from quorate.contract.reports import ReportedWarning
from quorate.scaling.scale_labels import WrongLabel
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.drain_labels import invalid_labels
from quorate.swarm.state.reduced_count import intended_count
from quorate.swarm.state.services import SwarmService

BELOW_COUNT = "service-below-count"
CRASH_LOOP = "service-crash-loop"
INVALID_LABEL = "invalid-label"
VALIDATED_PREFIXES = (LABEL_DRAIN_RULE, LABEL_SCALE, f"{LABEL_PREFIX}volume")
"""Label families that have their own validation. data/warnings.py reports the volume labels."""


def service_warnings(demand: Demand) -> tuple[ReportedWarning, ...]:
    """Return the warnings for all services. An error in one service skips only that service."""
    warnings: list[ReportedWarning] = []
    reasons = {task.service: task.error for task in demand.pending if task.error}
    for service in demand.services:
        try:
            warnings += _below_count(service, demand, reasons.get(service.id, ""))
            warnings += [
                ReportedWarning(INVALID_LABEL, service.name, f"service {service.name}: {message}")
                for message in label_errors(service)
            ]
        except Exception as error:  # noqa: BLE001 - reported for this service
            warnings.append(skipped(f"service {service.name}", error))
    return tuple(warnings)


def _below_count(service: SwarmService, demand: Demand, reason: str) -> Iterator[ReportedWarning]:
    running = demand.running.get(service.id, 0)
    # A global service should run the tasks that Swarm has created for it.
    count = intended_count(service)
    desired = demand.desired.get(service.id, 0) if count is None else count
    if running + demand.completed.get(service.id, 0) < desired and not service.is_job:
        yield ReportedWarning(
            BELOW_COUNT,
            service.name,
            f"service {service.name} is running {running}/{desired} tasks{f': {reason}' if reason else ''}. "
            f"Run `docker service ps --no-trunc {service.name}` for details",
        )


def label_errors(service: SwarmService) -> Iterator[str]:
    """Describe the service's invalid `quorate.*` labels, except for volume labels."""
    yield from invalid_labels(service.labels)
    try:
        rule_of(service)
    except WrongLabel as error:
        yield f"invalid {error}"
    for key in sorted(service.labels.keys() - {LABEL_MOVING, LABEL_PIN, LABEL_REDUCED}):
        if key.startswith(LABEL_PREFIX) and not key.startswith(VALIDATED_PREFIXES):
            expected = "quorate.drain, quorate.drain.*, quorate.scale.* or quorate.volumes.*"
            yield f"invalid label {key!r:.60}: expected {expected}"
