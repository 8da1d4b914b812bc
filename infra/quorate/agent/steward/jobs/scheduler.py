"""Start the runs that `run_rules.py` decides, stop overdue ones, and remove old ones.

The scheduler also runs between reconciliation passes. It polls when a service changes, when a job is due and
while a run is active. It needs AWS only for ECR credentials.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.jobs.run_rules import Job, JobStep, job_warnings, next_step, schedule_warnings
from quorate.contract.events import EventKind
from quorate.contract.labels import LABEL_JOB_NAME, LABEL_JOB_SCHEDULE
from quorate.contract.reports import ReportedWarning
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.job_store import JobStore
from quorate.swarm.docker.local_socket import ServiceEvents
from quorate.swarm.state.followed_pins import at_current_home
from quorate.swarm.state.job_runs import next_run_spec, run_spec, runs_of, schedule_of, why_not_runnable
from quorate.swarm.state.one_off import is_abandoned, one_off_of
from quorate.swarm.state.services import SwarmService

QUIET_SECONDS = 60.0  # fallback poll interval, in case an event is lost
BUSY_SECONDS = 5.0  # poll interval while a run is active or a write fails; Swarm emits no task events
WARN_SECONDS = 30.0  # how long a job's writes may fail before that is reported
_LEFTOVER_SECONDS = 30.0
"""How long a removed job's runs and record stay. `docker stack rm` fails if one is removed under it."""


@dataclass
class JobScheduler:
    """Runs jobs for one leader. `login` returns a job's `X-Registry-Auth` header.

    `warnings` is for `status`. `failed_jobs` counts their subjects, and is None while that is unknown.
    """

    engine: Engine
    store: JobStore
    events: ServiceEvents
    login: Callable[[SwarmService], str]
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    wall_clock: Callable[[], float] = time.time
    warnings: tuple[ReportedWarning, ...] = ()
    failed_jobs: int | None = None
    _poll_at: float = -math.inf
    _has_jobs: bool = False
    _failing_since: dict[str, float] = field(default_factory=dict)
    _removed_since: dict[str, float] = field(default_factory=dict)

    @property
    def next_step(self) -> float:
        """The number of seconds until the next poll is due."""
        return self._poll_at - self.clock()

    def step(self) -> None:
        """Poll and write if a service has changed or a timer has expired. Raises as `Engine` does."""
        if not self.events.wait(0.0) and self.next_step > 0:
            return
        self._poll_at = self.clock() + BUSY_SECONDS
        self.failed_jobs = None
        labels = (LABEL_JOB_SCHEDULE, LABEL_JOB_NAME)
        # A cluster without jobs is spared the list of all services.
        if self._has_jobs or any(self.engine.services(label=label) for label in labels):
            services = self.engine.services()
            pause = self._reconcile(services)
            for one_off in filter(one_off_of, services):
                self._serve_one_off(one_off, services)
                pause = min(pause, BUSY_SECONDS)
        else:
            pause = QUIET_SECONDS
        self.failed_jobs = len({warning.subject for warning in self.warnings})
        self._poll_at = self.clock() + pause

    def _reconcile(self, services: Sequence[SwarmService]) -> float:
        """Apply every job's next step, and return the seconds until the next poll."""
        jobs = self._read_jobs(services)
        now = self.wall_clock()
        warnings = list(schedule_warnings(services))
        self._has_jobs = bool(jobs or self._removed_since or warnings)
        poll_at = now + (BUSY_SECONDS if self._removed_since else QUIET_SECONDS)
        failing = self._failing_since
        self._failing_since = {}
        for job in jobs:
            name = job.service.name
            step = next_step(job, now)
            try:
                self._apply(job, step, services)
                warnings += job_warnings(replace(job, record=step.record), now)
            except Exception as error:  # noqa: BLE001 - usually a conflict or ECR; skips only this job
                message = f"cannot schedule job {name}: {describe_error(error)}"
                self.journal.warning(message, once=f"job {name}")
                self._failing_since[name] = failing.get(name, now)
                warnings += job_warnings(job, now)
                if now - self._failing_since[name] >= WARN_SECONDS:
                    warnings.append(ReportedWarning("job-not-started", name, f"{message}. It is retried"))
            if name in self._failing_since or job.busy or step.request or step.due:
                poll_at = min(poll_at, now + BUSY_SECONDS)
            if schedule := schedule_of(job.service):
                poll_at = min(poll_at, schedule.next(now) or math.inf)
        self.warnings = tuple(warnings)
        return poll_at - self.wall_clock()

    def _serve_one_off(self, service: SwarmService, services: Sequence[SwarmService]) -> None:
        """Start a one-off task with the credentials of its original, or remove one that has no client."""
        try:
            if is_abandoned(service, self.engine.task_history([service.id]), self.wall_clock()):
                apply.remove_run(self.store.engine, service)
            elif not service.replicas and not service.former_spec:
                # The credentials for another image may be those of another registry.
                name = one_off_of(service)
                originals = (
                    other for other in services if other.name == name and other.image == service.image
                )
                spec = {**service.spec, "Mode": {"Replicated": {"Replicas": 1}}}
                login = self.login(next(originals, service))
                apply.start_run(self.store.engine, spec, login, service)
                self.journal.info(f"started the one-off task {service.name}", service=service.id)
        except Exception as error:  # noqa: BLE001 - usually a conflict or ECR; the next poll retries
            self.journal.warning(f"cannot serve {service.name}: {describe_error(error)}", once="one-off")

    def _read_jobs(self, services: Sequence[SwarmService]) -> list[Job]:
        """Return the jobs that have a schedule or runs, and remove what other jobs have left behind."""
        names = {service.run_of for service in services if not one_off_of(service)}
        jobs = {
            service.name: service
            for service in services
            if schedule_of(service) or (service.name in names and not why_not_runnable(service))
        }
        records = self.store.load()
        now = self.clock()
        removed = {name for name in (*records, *names) if name and name not in jobs}
        self._removed_since = {name: self._removed_since.get(name, now) for name in removed}
        expired = {name for name, since in self._removed_since.items() if now - since >= _LEFTOVER_SECONDS}
        for name in records:
            if name in expired or (name in jobs and not schedule_of(jobs[name])):
                self.store.remove(name)
        for service in services:
            if service.run_of in expired:
                apply.remove_run(self.store.engine, service)
        ids = [service.id for service in services if service.name in jobs or service.run_of in jobs]
        tasks = self.engine.task_history(ids)
        return [
            Job(
                service,
                runs_of(name, services, tasks),
                [task for task in tasks if task.service == service.id],
                records.get(name),
            )
            for name, service in sorted(jobs.items())
        ]

    def _apply(self, job: Job, step: JobStep, services: Sequence[SwarmService]) -> None:
        service = at_current_home(job.service, services)
        engine = self.store.engine
        for overdue, stopped in step.stop:
            apply.stop_run(engine, overdue, stopped)
        for run in step.remove:
            apply.remove_run(engine, run.service)
        if step.request or step.due:
            if step.request:
                spec = run_spec(service, step.request.number)
                requested_run = step.request.service
            else:
                spec = next_run_spec(service, services, step.due)
                requested_run = None
            apply.start_run(engine, spec, self.login(service), requested_run)
            self.journal.info(f"job {service.name}: started {spec['Name']}", service=service.id)
        if step.record and step.record != job.record:
            self.store.save(service, step.record)
        self.journal.forget(f"job {service.name}")
        for action, reason, message in step.events:
            self.journal.event(EventKind.SERVICE, action, service.name, reason, message)
