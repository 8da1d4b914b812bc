"""Find valid schedules and timeouts that would not act as written, or that the leader cannot read."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from quorate.contract.labels import LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT, LABEL_SCALE
from quorate.contract.reports import Report
from quorate.operations.deploy.findings import Finding
from quorate.scaling.schedule import CronTimes, read_schedule
from quorate.scaling.schedule_review import (
    has_machine_zone,
    has_new_spelling,
    oversized_steps,
    portable_spelling,
)
from quorate.swarm.state.job_runs import schedule_of, timeout_of
from quorate.swarm.state.services import SwarmService

_UPGRADE = "publish a current image, and run `pulumi up` and `quorate cluster upgrade`"


def times_of(service: SwarmService) -> list[CronTimes]:
    """Return the times of a job's schedule, or of each entry of a scaling schedule."""
    if schedule := schedule_of(service):
        return [schedule.times]
    with suppress(ValueError):
        return [entry.times for entry in read_schedule(service.labels.get(f"{LABEL_SCALE}schedule", ""))]
    return []


def schedule_hazards(service: SwarmService, report: Report | None) -> Iterator[Finding]:
    """`report` is the leader's. Without one, the leader may be of any release."""
    name = service.name
    is_current = bool(report and report.limits_jobs)
    for times in times_of(service):
        for step in oversized_steps(times):
            remedy = "List the times, or use a step in the next larger field"
            yield Finding("schedule-step", name, f"{name}: {step}", remedy)
        if has_machine_zone(times):
            cause = f"{name}: the time zone {times.zone.key!r} may differ between this machine and the leader"
            yield Finding("schedule-zone", name, cause, "Use a name such as Europe/Berlin or UTC")
        if not is_current:
            yield from _unreadable_by_older_leader(service, times)
    if timeout_of(service) and not is_current:
        cause = f"{name} has {LABEL_JOB_TIMEOUT}, which the leader's node image ignores"
        yield Finding("leader-outdated", name, cause, f"To enforce it, {_UPGRADE}")
    yield from _unused_timeout(service)


def _unreadable_by_older_leader(service: SwarmService, times: CronTimes) -> Iterator[Finding]:
    name = service.name
    written = " ".join(times.words)
    portable = portable_spelling(times)
    remedy = f"Write '{portable}', or {_UPGRADE}"
    if has_new_spelling(times):
        # A job would never run, whereas a service runs without scaling.
        code = "schedule-unsupported" if service.is_job else "leader-outdated"
        yield Finding(code, name, f"{name}: the leader's node image cannot read '{written}'", remedy)
    elif portable != written:
        cause = f"{name}: the leader's node image may lack the time zone {times.zone.key}, as Debian 13 does"
        yield Finding("leader-outdated", name, cause, remedy)


def _unused_timeout(service: SwarmService) -> Iterator[Finding]:
    name = service.name
    mode = (service.spec.get("Mode") or {}).get("ReplicatedJob") or {}
    runs_now = LABEL_JOB_SCHEDULE not in service.labels and mode.get("TotalCompletions") != 0
    if timeout_of(service) and runs_now:
        cause = f"{name}: {LABEL_JOB_TIMEOUT} does not limit the run that this deployment starts"
        remedy = "Set `replicas: 0`, and start the job with `quorate cluster run`"
        yield Finding("ignored-setting", name, cause, remedy)
