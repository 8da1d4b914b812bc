"""Keep a stack's jobs from evicting other tasks. See `quorate.swarm.state.job_reservations`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import ServiceChange
from quorate.deploy.stack_specs import StackSpecs
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.completion import run_to_completion
from quorate.swarm.state.job_reservations import (
    counts_finished_jobs,
    has_reservations,
    holds_reservations,
    without_reservations,
)
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import StackState, by_path


@dataclass(frozen=True)
class JobPlan:
    """The specs to deploy, and the IDs of the jobs to remove before they are written."""

    specs: StackSpecs
    recreated: tuple[str, ...] = ()
    findings: Sequence[Finding] = field(default=(), kw_only=True)

    def describe(self, change: ServiceChange, before: StackState, *, rollback: bool) -> ServiceChange:
        """Correct a change that was found by comparing specs: an unchanged job still gets new tasks."""
        live = before.service(change.service)
        if live is None or change.action != "unchanged":
            return change
        if live.id in self.recreated:
            return ServiceChange(change.service, "update", ("it is recreated",))
        runs = live.is_job and not schedule_of(live) and not rollback
        return replace(change, details=("it is a job, so it runs again",)) if runs else change


def plan_jobs(engine: StackEngine, specs: StackSpecs, before: StackState, *, rollback: bool) -> JobPlan:
    """Drop the jobs' reservations, and recreate each job whose earlier runs still hold some."""
    arriving = (SwarmService(name, version=0, spec=spec) for name, spec in sorted(specs.services.items()))
    jobs = [service for service in arriving if service.is_job]
    # The runs of a scheduled job are not in job mode, so neither defect applies to them.
    unscheduled = [job.name for job in jobs if not schedule_of(job)]
    findings = []
    if unscheduled and engine.count_job_orchestrators() > 1:
        cause = (
            "jobs will run more than once, because the leader's engine has been elected a second time "
            "without a restart"
        )
        remedy = f"To prevent that, first run {suggest('cluster replace')} for the leader"
        findings.append(Finding("job-duplicated", unscheduled[0], cause, remedy))
    if not jobs or not counts_finished_jobs(engine.nodes()):
        return JobPlan(specs, findings=tuple(findings))
    services = dict(specs.services)
    recreated = []
    for job in jobs:
        live = before.service(job.name)
        if rollback and live and by_path(live.spec) == by_path(job.spec):
            continue  # Dropping the reservations of an unchanged job would run it again.
        if has_reservations(job.template) and job.name in unscheduled:
            services[job.name] = without_reservations(job.spec)
            cause = (
                f"{job.name} is deployed without its reservations: this Docker Engine counts them after a "
                "job has finished, and then evicts running tasks"
            )
            findings.append(Finding("job-reservations", job.name, cause))
        # Swarm itself removes the earlier runs of a global job.
        if live is None or live.is_global or not any(map(holds_reservations, before.tasks_of(live))):
            continue
        if rollback and by_path(live.spec) == by_path(services[job.name]):
            continue  # A rollback does not run an unchanged job.
        # A new service does not inherit the stored registry credentials.
        if specs.logins.get(job.name) or engine.digest(job.image):
            recreated.append(live.id)
            cause = (
                f"{job.name} is recreated, which deletes the logs of its earlier runs: their reservations "
                "can evict running tasks"
            )
            findings.append(Finding("job-recreated", job.name, cause))
        else:
            cause = f"earlier runs of {job.name} hold reservations that can evict running tasks"
            remedy = "To remove them, deploy with --with-registry-auth"
            findings.append(Finding("job-evicts", job.name, cause, remedy))
    return JobPlan(replace(specs, services=services), tuple(recreated), findings=tuple(findings))


def protect_jobs(specs: StackSpecs, before: StackState, *, rollback: bool) -> StackSpecs:
    """Keep health checks from stopping jobs. A rollback leaves an unchanged job, which would run again."""
    current = before.specs
    protected = {}
    for name, spec in specs.services.items():
        if not SwarmService(name, version=0, spec=spec).is_job:
            continue
        if rollback and by_path(spec) == by_path(current.get(name, {})):
            continue
        protected[name] = {**spec, "TaskTemplate": run_to_completion(spec["TaskTemplate"])}
    return replace(specs, services={**specs.services, **protected})
