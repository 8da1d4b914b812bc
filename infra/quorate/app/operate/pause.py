"""Stop everything in an application but its databases, and start it again. Both are safe to repeat."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Sequence
from contextlib import AbstractContextManager, closing
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.app.deployed.record import StackData
from quorate.app.operate.pause_rules import (
    is_database,
    pausable_services,
    spec_to_stop,
    start_obstacle,
    stop_obstacle,
)
from quorate.app.operate.stack_change import StackChange
from quorate.app.routes.inside import InsideClient
from quorate.app.routes.verdict import RouteVerdict
from quorate.app.routes.verification import RouteCheck, verify_routes
from quorate.app.session import AppSession
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.deploy.outcome import DeployOutcome, NotConverged, require_converged
from quorate.deploy.plan.migrations import known_migrations
from quorate.deploy.progress_events import Step, StepResult
from quorate.deploy.revisions.store import mark_verified, read_revisions
from quorate.deploy.stack_access import StackAccess
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.held_services import held_reason, is_held
from quorate.swarm.state.job_runs import is_unfinished, runs_of, stopped_spec
from quorate.swarm.state.one_off import one_off_of
from quorate.swarm.state.paused_services import any_paused, is_paused, resumed_spec
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK, StackState, by_path

_SCHEDULER_SECONDS = 2.0
"""The time in which the steward starts a run that was due just before its schedule was removed."""


@dataclass
class Pause:
    """Stops and starts one stack. Call `stop` and `start` under its lock.

    `timeout` applies to each wait. `written` says whether a service may have been changed.
    """

    table: RequestTable
    leader: LeaderCalls
    stack: str
    data: StackData
    report: Callable[[str, str], None]
    timeout: float
    written: bool = field(default=False, init=False)

    @classmethod
    def of(cls, session: AppSession) -> Pause:
        return cls(session.table, session.leader, session.stack, session.data, session.say, session.timeout)

    def locked(self) -> AbstractContextManager[None]:
        return self._access().locked()

    def is_stopped(self) -> bool:
        """An interrupted stop or start counts too, so only `stop` proves that nothing writes."""
        return any_paused(self.leader.ask(self._all_services))

    def services(self) -> list[SwarmService]:
        """Return the services that are stopped, or that `stop` would stop."""
        state = self._look()
        return pausable_services(state, self._migrations(state))

    def databases(self) -> list[str]:
        """Name the services that `stop` leaves running."""
        state = self._look()
        databases = (service for service in state.services if is_database(service.spec))
        return sorted(own.name for own in databases if any(map(is_unfinished, state.tasks_of(own))))

    def hazards(self, delete_volumes: Sequence[str] = ()) -> Sequence[Finding]:
        """Report the data that stopping would delete, or that a new task might not find."""
        running = [service for service in self.services() if not is_paused(service.spec)]
        return StackChange.of(self._access(), self.table, delete_volumes).check_stop(running)

    def wait_until_stoppable(self) -> None:
        """Wait for one-off tasks and migrations while the site serves. Raises Failed on timeout."""
        migrations = self._migrations(self._access().wait_until_idle())
        self._wait(partial(self._stop_obstacle, migrations=migrations), "Nothing was stopped")

    def stop(self) -> None:
        """Return once only databases have tasks. Raises Failed on timeout."""
        self.wait_until_stoppable()
        state = self._look()
        migrations = self._migrations(state)
        stopping = replace(self, report=lambda subject, text: self.report(subject, Step(text)))
        stop_tasks = partial(self._stop_tasks, migrations=migrations)
        wait = partial(stopping._wait, stop_tasks, "It is partly stopped")
        wait()
        if any(job.is_job and not is_paused(job.spec) for job in pausable_services(state, migrations)):
            time.sleep(_SCHEDULER_SECONDS)
            wait()
        if pausable_services(state, migrations):
            self.report(self.stack, StepResult("stopped"))

    def forget_pending_start(self) -> None:
        """The user's own stop or start replaces the last step of an interrupted `quorate data`."""
        self.data.forget_start(self._look().specs)

    def check_start(self, env: str = "") -> None:
        """Raise Failed if the services would start on the wrong data."""
        for service in self.leader.ask(self._all_services):
            if is_held(service.spec):
                raise Failed(f"cannot start {service.name}: {held_reason(service.spec)}")
        self.data.require_consistent(self._look().specs, env)

    def start(self) -> Sequence[RouteCheck]:
        """Start the services, and return their public URLs. Raises Failed if a service or a route fails."""
        self.check_start()
        self._wait(self._start_obstacle, "Nothing was started")
        before = self._look()
        # A repeated command verifies the services that an interrupted one has started.
        names = [service.name for service in pausable_services(before, self._migrations(before))]
        self.leader.ask(self._resume)
        services = StackChange.of(self._access(), self.table).follow_start(names, before)
        try:
            require_converged(DeployOutcome(services=services), self.timeout)
        except NotConverged as error:
            raise self._failed_start(str(error)) from None
        with closing(InsideClient(self.table, self.leader)) as client:
            verdict = RouteVerdict(client, self.stack, RefusalPolicy(), self.report)
            for failure in verdict.failures(before.specs):
                raise self._failed_start(f"{failure.detail}. See {suggest('logs', failure.service)}")
        if verdict.has_requested(before.specs):
            self.leader.ask(partial(mark_verified, stack=self.stack))
        return verify_routes(self.leader, self.stack, self.report, self.table)

    def _stop_obstacle(self, engine: StackEngine, migrations: Collection[str]) -> str:
        return stop_obstacle(engine.stack(self.stack), self._all_services(engine), migrations)

    def _start_obstacle(self, engine: StackEngine) -> str:
        return start_obstacle(engine.stack(self.stack), self._all_services(engine))

    def _stop_tasks(self, engine: StackEngine, migrations: Collection[str]) -> str:
        """Stop whatever could start a task, and return what is left to wait for."""
        state = engine.stack(self.stack)
        # A node that is down never reports an exit.
        down = {node.id for node in engine.nodes() if node.down}
        stopping = set()
        for service in pausable_services(state, migrations):
            spec = spec_to_stop(service)
            if by_path(spec) != by_path(service.spec):
                self.written = True
                engine.write_service(service, spec, login="")
                stopping.add(service.name)
            if any(is_unfinished(task) and task.node not in down for task in state.tasks_of(service)):
                stopping.add(service.name)
        services = self._all_services(engine)
        stopping |= self._stop_runs(engine, services, down)
        if stopping:
            return f"the tasks of {', '.join(sorted(stopping))} to exit"
        return stop_obstacle(state, services, migrations)

    def _stop_runs(self, engine: StackEngine, services: Sequence[SwarmService], down: set[str]) -> set[str]:
        """Stop the unfinished runs of jobs, and name the jobs that may still have a task."""
        copies = [service for service in services if service.run_of and not one_off_of(service)]
        if not copies:
            return set()
        tasks = engine.task_history([service.id for service in copies])
        stopping = set()
        for job in {service.run_of for service in copies}:
            for run in runs_of(job, copies, tasks):
                if not run.ended and not run.stop_cause:
                    self.written = True
                    self.report(job, f"stopping run {run.number}, which then counts as failed")
                    spec = stopped_spec(run, "the application was stopped")
                    engine.write_service(run.service, spec, login="")
                    stopping.add(job)
                if any(is_unfinished(task) and task.node not in down for task in run.tasks):
                    stopping.add(job)
        return stopping

    def _resume(self, engine: StackEngine) -> None:
        for service in self._all_services(engine):
            if is_paused(service.spec) and not service.run_of:
                self.written = True
                engine.write_service(service, resumed_spec(service.spec), login="")

    def _failed_start(self, cause: str) -> Failed:
        message = f"{self.stack} was started, but {cause}"
        revisions = self.leader.ask(partial(read_revisions, stack=self.stack))
        if revisions and revisions[-1].unverified:
            message += f". This release has not run before. If it is at fault, run {suggest('rollback')}"
        return Failed(message)

    def _wait(self, find_obstacle: Callable[[StackEngine], str], consequence: str) -> None:
        self._access().wait(partial(self.leader.ask, find_obstacle), consequence)

    def _look(self) -> StackState:
        return self.leader.ask(partial(StackEngine.stack, name=self.stack))

    def _all_services(self, engine: StackEngine) -> Sequence[SwarmService]:
        """Unlike a `StackState`, the result includes one-off tasks and the runs of jobs."""
        return engine.services(f"{LABEL_STACK}={self.stack}")

    def _migrations(self, state: StackState) -> set[str]:
        return known_migrations(state, self.leader.ask(partial(read_revisions, stack=self.stack)))

    def _access(self) -> StackAccess:
        return StackAccess(self.leader, self.stack, Deadline(self.timeout), self.report)
