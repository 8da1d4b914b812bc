"""Find valid schedules and timeouts that would not act as written."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from quorate.contract.labels import LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT, LABEL_SCALE
from quorate.deploy.findings import Finding
from quorate.scaling.schedule import CronTimes, read_schedule
from quorate.scaling.schedule_review import has_machine_zone, oversized_steps
from quorate.suggestions import suggest
from quorate.swarm.state.job_runs import schedule_of, timeout_of
from quorate.swarm.state.services import SwarmService


def _times_of(service: SwarmService) -> list[CronTimes]:
    """Return the times of a job's schedule, or of each entry of a scaling schedule."""
    if schedule := schedule_of(service):
        return [schedule.times]
    with suppress(ValueError):
        return [entry.times for entry in read_schedule(service.labels.get(f"{LABEL_SCALE}schedule", ""))]
    return []


def schedule_hazards(service: SwarmService) -> Iterator[Finding]:
    name = service.name
    for times in _times_of(service):
        for step in oversized_steps(times):
            remedy = "List the times, or use a step in the next larger field"
            yield Finding("schedule-step", name, f"{name}: {step}", remedy)
        if has_machine_zone(times):
            cause = f"{name}: the time zone {times.zone.key!r} may differ between this machine and the leader"
            yield Finding("schedule-zone", name, cause, "Use a name such as Europe/Berlin or UTC")
    yield from _unused_timeout(service)


def _unused_timeout(service: SwarmService) -> Iterator[Finding]:
    name = service.name
    mode = (service.spec.get("Mode") or {}).get("ReplicatedJob") or {}
    runs_now = LABEL_JOB_SCHEDULE not in service.labels and mode.get("TotalCompletions") != 0
    if timeout_of(service) and runs_now:
        cause = f"{name}: {LABEL_JOB_TIMEOUT} does not limit the run that this deployment starts"
        remedy = f"Set `replicas: 0`, and start the job with {suggest('cluster run')}"
        yield Finding("ignored-setting", name, cause, remedy)
