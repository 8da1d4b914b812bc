"""Ask the steward for a run of a job, and follow it to its end.

The request is the run's service without tasks. The steward starts it, because only a manager has the job's
registry credentials. See `quorate.swarm.state.job_runs`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from http import HTTPStatus

from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.logs.lines import LogLine
from quorate.client.logs.task_logs import OutputPoller, TaskLogs
from quorate.client.waiting import polls
from quorate.errors import Failed, Unknown, UsageError
from quorate.suggestions import suggest, suggest_services
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.held_services import held_reason, is_held
from quorate.swarm.state.job_runs import (
    REQUEST_SECONDS,
    JobRun,
    RunPhase,
    is_unfinished,
    next_run_spec,
    runs_of,
    why_not_runnable,
)
from quorate.swarm.state.paused_services import any_paused, paused_reason
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

_POLL_SECONDS = 0.5
_WITHDRAW_SECONDS = REQUEST_SECONDS + 15.0  # by then, no steward starts the request any more


@dataclass
class RunRequest:
    """One requested run of the job named `job`. `progress` receives a line whenever its state changes.

    `name` is the run's service name once it may exist, and `run` its last known state.
    """

    leader: LeaderCalls
    job: str
    progress: Callable[[str], None]
    name: str = ""
    run: JobRun | None = None

    def check(self) -> str:
        """Return the name that a run would get. Raises Failed or UsageError if none can start."""
        return str(self.leader.ask(lambda engine: self._next_spec(engine, engine.services()))["Name"])

    def submit(self) -> None:
        """Create the request. Raises like `check`."""
        self.leader.ask(self._create)

    def follow(self, timeout: float, output: Callable[[LogLine], None]) -> JobRun:
        """Pass on the run's output until it ends or `timeout` seconds pass, and return its last state."""
        poller = OutputPoller()
        shown = ""

        def poll(engine: StackEngine) -> tuple[JobRun, TaskLogs]:
            run = self._read(engine)
            return run, poller.poll(self.leader.docker_host, run.tasks)

        for elapsed in polls(_POLL_SECONDS, timeout):
            self.run, logs = self.leader.ask(poll)
            for line in logs.lines:
                output(line)
            if self.run.ended:
                if logs.unread:
                    self.progress("its output may be incomplete, because a node did not respond")
                break
            if self.run.phase is RunPhase.REQUESTED and elapsed > _WITHDRAW_SECONDS:
                self.leader.ask(lambda engine: engine.remove_service(self.name))
                raise Unknown(self._not_started)
            if (state := _describe(self.run)) not in {shown, ""}:
                self.progress(shown := state)
        assert self.run is not None
        return self.run

    @property
    def _not_started(self) -> str:
        return (
            f"the steward did not start {self.job} within {REQUEST_SECONDS:g} s, so the request was "
            f"withdrawn. See why with {suggest('cluster status')}"
        )

    def _create(self, engine: StackEngine) -> None:
        services = engine.services()
        # An earlier attempt may have succeeded although its response was lost.
        if any(run.service.name == self.name and not run.due for run in runs_of(self.job, services, ())):
            return
        spec = self._next_spec(engine, services)
        self.name = spec["Name"]
        try:
            engine.create_service(spec)
        except EngineRefused as refusal:
            if refusal.status != HTTPStatus.CONFLICT:
                raise
            raise Failed(_already_running(self.job, self.name)) from None

    def _next_spec(self, engine: StackEngine, services: Sequence[SwarmService]) -> Raw:
        job = _find_job(services, self.job)
        self.job = job.name
        related = [service.id for service in services if job.name in {service.name, service.run_of}]
        tasks = engine.task_history(related)
        if active := next((run for run in runs_of(job.name, services, tasks) if not run.ended), None):
            raise Failed(_already_running(job.name, active.service.name))
        if any(task.service == job.id and is_unfinished(task) for task in tasks):
            raise Failed(
                f"{job.name} is already running, because it was deployed. Wait for it, and watch it with "
                f"{suggest('cluster logs', job.name, '--follow')}"
            )
        return next_run_spec(job, services, None)

    def _read(self, engine: StackEngine) -> JobRun:
        service = engine.service(self.name)
        if service is not None:
            return JobRun(service, tuple(engine.tasks(services=[service.id])))
        if self.run is None or self.run.phase is RunPhase.REQUESTED:
            raise Failed(
                f"the request {self.name} was removed. Check {suggest('cluster status')}, and try again"
            )
        raise Failed(f"{self.name} was removed before it had finished")


def _find_job(services: Sequence[SwarmService], name: str) -> SwarmService:
    service = next((service for service in services if name in {service.name, service.id}), None)
    if service is None:
        jobs = sorted(service.name for service in services if service.is_job)
        close = [job for job in jobs if job.endswith(f"_{name}")] or get_close_matches(name, jobs, n=1)
        near = f" (did you mean {close[0]!r}?)" if close else ""
        raise UsageError(f"service {name!r:.80} not found{near}. List them with {suggest_services()}")
    if service.run_of:
        raise UsageError(f"{service.name} is a run of a job. Pass the job's name, {service.run_of:.80}")
    if is_held(service.spec):
        raise Failed(f"cannot run {service.name}: {held_reason(service.spec)}")
    stack = service.labels.get(LABEL_STACK)
    if any_paused(other for other in services if other.labels.get(LABEL_STACK) == stack):
        raise Failed(f"cannot run {service.name}: {paused_reason()}")
    if reason := why_not_runnable(service):
        raise Failed(f"cannot run {service.name}: {reason}")
    return service


def _already_running(job: str, run: str) -> str:
    return (
        f"{job} is already running as {run}. Watch it with {suggest('cluster logs', job, '--follow')}, or "
        f"stop it with {suggest('cluster docker -- service rm', run)}"
    )


def _describe(run: JobRun) -> str:
    """Describe the states worth a line. The steps of a normal start pass within seconds."""
    if run.phase is RunPhase.RUNNING:
        return "running"
    return f"waiting: {run.cause}" if any(task.error for task in run.tasks) and run.cause else ""
