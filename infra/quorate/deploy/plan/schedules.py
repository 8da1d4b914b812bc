"""Deploy scheduled jobs without running them. See `quorate.swarm.state.job_runs`."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from dataclasses import KW_ONLY, dataclass, replace

from quorate.contract.labels import LABEL_JOB_NAME, LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT
from quorate.deploy.findings import Finding
from quorate.deploy.plan.schedule_hazards import schedule_hazards
from quorate.deploy.stack_specs import StackSpecs, container_of
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.job_runs import runs_of, schedule_error, schedule_of, template_spec, timeout_error
from quorate.swarm.state.services import SwarmService
from quorate.timestamps import format_timestamp

JOB_LABEL_PREFIXES = ("quorate.job", "quorate.schedule")


@dataclass(frozen=True)
class SchedulePlan:
    """The specs to deploy. `next_runs` has the next due time of each scheduled job, as a timestamp."""

    specs: StackSpecs
    _: KW_ONLY
    findings: Sequence[Finding] = ()
    next_runs: tuple[tuple[str, str], ...] = ()


def plan_schedules(engine: StackEngine, specs: StackSpecs) -> SchedulePlan:
    """Turn each scheduled job into a template. A stack without jobs causes no call."""
    services = [SwarmService(name, version=0, spec=spec) for name, spec in sorted(specs.services.items())]
    scheduled = {}
    for service in services:
        if schedule := schedule_of(service):
            scheduled[service.name] = service, schedule
    findings = [problem for service in services for problem in _label_problems(service)]
    findings += _overlaps(engine, [job for job in services if job.is_job and job.name not in scheduled])
    findings += (hazard for service in services for hazard in schedule_hazards(service))
    for name, (job, _) in scheduled.items():
        if job.template.get("RestartPolicy") and job.restart_condition != "none":
            cause = (
                f"{name}: restart_policy is ignored, because a failed run of a scheduled job is not retried"
            )
            findings.append(Finding("ignored-setting", name, cause, "Remove it"))
    templates = {name: template_spec(job) for name, (job, _) in scheduled.items()}
    return SchedulePlan(
        replace(specs, services={**specs.services, **templates}),
        findings=tuple(findings),
        next_runs=tuple(
            (name, format_timestamp(schedule.next(time.time()))) for name, (_, schedule) in scheduled.items()
        ),
    )


def _label_problems(service: SwarmService) -> Iterator[Finding]:
    """Refuse, because such a job would run now and never again, or be removed as a leftover run."""
    name = service.name
    known = (LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT)
    for error in (schedule_error(service), timeout_error(service)):
        if error:
            yield Finding("invalid-schedule", name, f"{name} has an {error}")
    for key in sorted(service.labels):
        if key.startswith(JOB_LABEL_PREFIXES) and key not in known:
            message = f"{name} has an invalid label {key!r:.60}: expected {' or '.join(known)}"
            yield Finding("invalid-schedule", name, message)
    misplaced = LABEL_JOB_SCHEDULE in (container_of(service.spec).get("Labels") or {})
    if misplaced and LABEL_JOB_SCHEDULE not in service.labels:
        cause = f"{name} has {LABEL_JOB_SCHEDULE} on its containers"
        yield Finding("invalid-schedule", name, cause, "Move it to `deploy: labels:`")


def _overlaps(engine: StackEngine, jobs: list[SwarmService]) -> Iterator[Finding]:
    """Refuse to start a job that has no schedule while one of its runs is active."""
    if not jobs:
        return
    names = {job.name for job in jobs}
    runs = [run for run in engine.services(LABEL_JOB_NAME) if run.run_of in names]
    tasks = engine.tasks(services=[run.id for run in runs]) if runs else []
    for name in sorted(names):
        active = [run.service.name for run in runs_of(name, runs, tasks) if not run.ended]
        for run in active:
            remedy = f"Wait for it, or stop it with {suggest('cluster docker -- service rm', run)}"
            cause = f"a deployment starts {name}, which is still running as {run}"
            yield Finding("job-running", name, cause, remedy)
