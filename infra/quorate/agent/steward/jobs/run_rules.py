"""Decide when a job runs, and which of its runs to stop or remove. `scheduler.py` applies the decisions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from quorate.agent.steward.jobs.limits import exceeded_limit, superseded
from quorate.contract.job_records import JobRecord
from quorate.contract.reports import ReportedWarning
from quorate.scaling.job_schedule import JobSchedule
from quorate.swarm.state.job_runs import (
    REQUEST_SECONDS,
    JobRun,
    RunPhase,
    is_unfinished,
    schedule_error,
    schedule_of,
    stopped_spec,
    template_spec,
    timeout_of,
)
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.timestamps import format_timestamp

MAKE_UP_SECONDS = 3600.0
"""How late a run may start. Only the latest due time is made up."""
LATE_SECONDS = 60.0  # a run that starts later than this is recorded as a make-up run
START_SECONDS = 600.0  # how long a run may wait for a node and its image before that counts as a failure
KEPT_RUNS = 3
_REMOVE = "quorate cluster docker -- service rm"


class JobEvent(NamedTuple):
    action: str
    reason: str
    message: str


@dataclass(frozen=True)
class Job:
    """A job with its runs, oldest first. `tasks` are its own, which Docker starts at a plain deployment."""

    service: SwarmService
    runs: Sequence[JobRun] = ()
    tasks: Sequence[ServiceTask] = ()
    record: JobRecord | None = None

    @property
    def active(self) -> JobRun | None:
        """The run that has started and not ended."""
        return next((run for run in self.runs if run.phase in {RunPhase.STARTING, RunPhase.RUNNING}), None)

    @property
    def busy(self) -> bool:
        return self.active is not None or any(map(is_unfinished, self.tasks))

    @property
    def ended(self) -> list[JobRun]:
        return [run for run in self.runs if run.ended]


@dataclass
class JobStep:
    """The writes for one job, in order: `stop`, `remove`, start a `request` or a run for `due`, `record`.

    `stop` has each service whose tasks are overdue, with the spec that ends them.
    `events` are published once the record is stored, so that the next leader does not repeat them.
    """

    remove: list[JobRun]
    request: JobRun | None = None
    due: float | None = None
    record: JobRecord | None = None
    events: list[JobEvent] = field(default_factory=list)
    stop: list[tuple[SwarmService, Raw]] = field(default_factory=list)


def next_step(job: Job, now: float) -> JobStep:
    """Return the writes that a job needs at the Unix time `now`."""
    step = JobStep(remove=job.ended[:-KEPT_RUNS])
    _stop_overdue_run(job, now, step)
    for run in job.runs:
        if run.phase is not RunPhase.REQUESTED:
            continue
        if job.busy or step.request or now - run.service.created > REQUEST_SECONDS:
            step.remove.append(run)
        else:
            step.request = run
            step.events.append(JobEvent("run-job", "requested", f"started {run.service.name} on request"))
    if schedule := schedule_of(job.service):
        record = _with_result(job, _current_record(job, schedule), step)
        record = _with_own_tasks_stopped(job, record, now, step)
        # A due time waits for the next poll, which sees whether that run has started or stopped.
        if not step.request and not step.stop:
            record = _with_due_time(job, record, schedule.last(now), now, step)
        step.record = record
    return step


def _stop_overdue_run(job: Job, now: float, step: JobStep) -> None:
    run = job.active
    if run is None or run.stop_cause:
        return
    exceeded = exceeded_limit(run.service.created, run.tasks, timeout_of(job.service), now)
    if limit := superseded(run, job.service) or exceeded:
        step.stop.append((run.service, stopped_spec(run, limit.cause)))
        step.events.append(JobEvent("stop-job", limit.reason, f"stopped {run.service.name}: {limit.cause}"))


def _with_own_tasks_stopped(job: Job, record: JobRecord, now: float, step: JobStep) -> JobRecord:
    """Apply the same limits to the tasks that `docker stack deploy` starts, which also block the schedule."""
    service = job.service
    tasks = [task for task in job.tasks if task.iteration == service.iteration]
    # Every update starts an iteration. Its tasks can be much younger, because Swarm restarts those that fail.
    began = service.updated
    timeout = timeout_of(service)
    if not any(map(is_unfinished, tasks)):
        return record
    limit = exceeded_limit(began, tasks, timeout, now)
    if limit is None:
        return record
    step.stop.append((service, template_spec(service)))
    step.events.append(JobEvent("stop-job", limit.reason, f"stopped {service.name}: {limit.cause}"))
    return replace(record, missed=began)


def _current_record(job: Job, schedule: JobSchedule) -> JobRecord:
    """Account for a new job or schedule, and for a run whose leader failed before it stored the record."""
    service = job.service
    record = job.record or JobRecord(job.service.name)
    if record.schedule != schedule.text:
        handled = max(record.handled, service.updated)
        record = replace(record, schedule=schedule.text, handled=handled, missed=0.0)
    due_times = [run.due for run in job.runs]
    return replace(record, handled=max(record.handled, service.created, *due_times))


def _with_result(job: Job, record: JobRecord, step: JobStep) -> JobRecord:
    ended = job.ended
    if not ended or ended[-1].service.created <= record.reported:
        return record
    run = ended[-1]
    previous_failed = len(ended) > 1 and ended[-2].phase is RunPhase.FAILED
    if run.phase is RunPhase.FAILED:
        step.events.append(JobEvent("fail-job", "task-failed", f"{run.service.name} failed: {run.cause}"))
    elif record.missed or previous_failed:
        step.events.append(JobEvent("recover-job", "succeeded", f"{run.service.name} succeeded"))
    return replace(record, reported=run.service.created, missed=0.0)


def _with_due_time(job: Job, record: JobRecord, due: float | None, now: float, step: JobStep) -> JobRecord:
    if due is None or due <= record.handled:
        return record
    name = f"the run due at {format_timestamp(due)}"
    if job.busy:
        step.events.append(JobEvent("skip-job", "overlap", f"skipped {name}: the job was still running"))
    elif now - due > MAKE_UP_SECONDS:
        message = f"skipped {name}: it could not start within {MAKE_UP_SECONDS / 60:g} minutes"
        step.events.append(JobEvent("skip-job", "too-late", message))
    else:
        step.due = due
        if now - due > LATE_SECONDS:
            step.events.append(JobEvent("run-job", "make-up", f"started {name}, {now - due:.0f} s late"))
        return replace(record, handled=due)
    return replace(record, handled=due, missed=due)


def schedule_warnings(services: Sequence[SwarmService]) -> Iterator[ReportedWarning]:
    """Describe each schedule that starts no runs because it cannot be read. Each one raises the alarm."""
    for service in services:
        if error := schedule_error(service):
            message = f"job {service.name} never runs, because it has an {error}"
            yield ReportedWarning("job-unscheduled", service.name, message)


def job_warnings(job: Job, now: float) -> Iterator[ReportedWarning]:
    """Describe what is wrong with a scheduled job. Each warning raises the alarm."""
    if job.record is None:
        return
    name = job.service.name
    active = job.active
    missed = job.record.missed
    ended = job.ended
    if ended and ended[-1].phase is RunPhase.FAILED:
        last = ended[-1]
        advice = "Fix the cause, then run" if last.stop_cause else f"Run `quorate cluster logs {name}`, then"
        yield ReportedWarning(
            "job-failed",
            name,
            f"job {name} failed in its run of {format_timestamp(last.began)}: {last.cause}. {advice} "
            f"`quorate cluster run {name}`",
        )
    if active and active.phase is RunPhase.STARTING and now - active.service.created > START_SECONDS:
        yield ReportedWarning(
            "job-not-started",
            name,
            f"job {name} has been waiting to start since {format_timestamp(active.service.created)}: "
            f"{active.cause}. To cancel the run, use `{_REMOVE} {active.service.name}`",
        )
    elif missed:
        advice = f". Run `quorate cluster run {name}`"
        if active:
            run = active.service.name
            advice = f", and {run} is still running. To stop it, use `{_REMOVE} {run}`"
        message = f"job {name} missed its run at {format_timestamp(missed)}{advice}"
        yield ReportedWarning("job-missed", name, message)
