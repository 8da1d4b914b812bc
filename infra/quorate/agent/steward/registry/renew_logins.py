"""Keep valid credentials in the spec of every service that pulls from the account's ECR registry.

Renewal runs between reconciliation passes, and makes no calls unless the plan specifies a registry. Each
update goes through Raft with the version that was read. `login_rules.py` decides which updates to make.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import assert_never

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.registry.login_rules import (
    LONG_RUN_SECONDS,
    PULLED,
    AppliedLogin,
    LoginStep,
    LoginWait,
    RenewalContext,
    is_due,
    is_in_registry,
    next_step,
)
from quorate.agent.steward.state.decision import Note, Tone
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.local_socket import ServiceEvents
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.registry_login import RegistryLogin
from quorate.swarm.state.reruns import finished_slots, was_rejected
from quorate.swarm.state.service_state import service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.start_first import replacing_spec, restored_spec

QUIET_SECONDS = 60.0  # fallback poll interval, in case an event is lost
WAIT_SECONDS = 5.0  # poll interval while a renewal is postponed; Swarm emits no task events
RETRY_SECONDS = 10.0  # delay after an AWS or engine error, regardless of events
ROLLBACK_SECONDS = 30.0  # how long a rollback status stays visible before a renewal clears it
MAX_WRITES = 20  # per poll, to avoid delaying reconciliation
_MESSAGES = {
    LoginStep.WRITE: "renewed ECR credentials",
    LoginStep.REPLACE: "renewed ECR credentials, replacing tasks with outdated constraints start-first",
    LoginStep.RESTORE: "restored its update settings",
}


@dataclass
class LoginRenewal:
    """Tracks the credentials that this leader wrote. `notes` explains postponed renewals."""

    engine: Engine
    aws: Aws
    events: ServiceEvents
    journal: Journal
    registry: str = ""
    """The ECR host from the latest plan, or an empty string."""
    clock: Callable[[], float] = time.monotonic
    notes: tuple[Note, ...] = ()
    _given: dict[str, AppliedLogin] = field(default_factory=dict)
    _look_at: float = float("-inf")
    _retry_at: float = float("-inf")
    wall_clock: Callable[[], float] = time.time
    _on_demand: set[str] = field(default_factory=set)
    _long_run_seconds: float = LONG_RUN_SECONDS

    def renew(self) -> None:
        """Renew due credentials. No calls are made unless a service changed or a timer expired."""
        if not self.registry:
            self.notes = ()
            return
        if self.clock() < self._retry_at:
            return
        changed = self.events.wait(0.0)
        if not changed and self.clock() < self._look_at:
            return
        try:
            self._poll()
        except (Unknown, Failed) as error:
            self.notes = (
                Note("logins", Tone.UNKNOWN, f"cannot renew credentials for {self.registry}: {error}"),
            )
            self._look_at = self._retry_at = self.clock() + RETRY_SECONDS

    def _poll(self) -> None:
        now = self.clock()
        services = [
            service
            for service in self.engine.services()
            # Each run of a job gets its own credentials when it starts.
            if is_in_registry(service.image, self.registry) and not (service.run_of or schedule_of(service))
        ]
        self._given = {
            service.id: self._after_rollback(service, now)
            for service in services
            if service.id in self._given
        }
        due = [service for service in services if is_due(service, self._given.get(service.id), now)]
        self._on_demand &= {service.id for service in due}
        steps, notes = self._decide(due, now)
        notes += self._execute(steps[:MAX_WRITES])
        self.notes = tuple(notes)
        if len(steps) > MAX_WRITES:
            pause = 0.0
        elif due:
            pause = WAIT_SECONDS
        else:
            pause = QUIET_SECONDS
        renewals = [login.renew_at for login in self._given.values() if login.renew_at > now]
        self._look_at = min([now + pause, *renewals])

    def _after_rollback(self, service: SwarmService, now: float) -> AppliedLogin:
        """Bring the renewal forward after a rollback, which restores older credentials or none."""
        applied = self._given[service.id]
        if service.update != "rollback_completed":
            return applied
        return replace(applied, renew_at=min(applied.renew_at, now + ROLLBACK_SECONDS))

    def _decide(
        self, due: Sequence[SwarmService], now: float
    ) -> tuple[list[tuple[SwarmService, LoginStep]], list[Note]]:
        # A job is never renewed, and its history grows with every run.
        renewable = [service.id for service in due if not service.is_job]
        tasks = self.engine.tasks(services=renewable) if renewable else []
        steps = []
        notes = []
        for service in due:
            applied = self._given.get(service.id)
            service_tasks = [task for task in tasks if task.service == service.id]
            expiring = applied is None or now >= applied.renew_at
            context = RenewalContext(self.wall_clock(), self._long_run_seconds, service.id in self._on_demand)
            try:
                step = next_step(service, service_tasks, self.registry, expiring=expiring, context=context)
                is_reported = not is_migration(service) or _lacks_image(service, service_tasks)
            except Exception as error:  # noqa: BLE001 - skips only this service
                notes.append(self._note(service, Tone.UNKNOWN, describe_error(error)))
                continue
            if isinstance(step, LoginWait):
                if is_reported:
                    notes.append(self._note(service, Tone.WAITS, step.reason))
                if step.on_demand:
                    self._on_demand.add(service.id)
            elif step is not None:
                steps.append((service, step))
        return steps, notes

    def _execute(self, steps: Sequence[tuple[SwarmService, LoginStep]]) -> list[Note]:
        """Apply the updates with one new token, and return a note for each rejected update."""
        login: RegistryLogin | None = None
        carried: RegistryLogin | None
        notes = []
        for service, step in steps:
            # An update without credentials keeps the existing ones.
            carried = None
            if step is not LoginStep.RESTORE:
                if login is None:
                    login = self.aws.registry_login(self.registry)
                carried = login
            try:
                apply.update_service(self.engine, service, _spec_for(service, step), carried)
            except Unknown:
                raise
            except Exception as error:  # noqa: BLE001 - usually a version conflict; skips only this service
                notes.append(self._note(service, Tone.UNKNOWN, describe_error(error)))
                continue
            if carried is not None:
                half_lifetime = carried.seconds / 2
                self._given[service.id] = AppliedLogin(service.image, self.clock() + half_lifetime)
                self._long_run_seconds = min(LONG_RUN_SECONDS, half_lifetime)
                self._on_demand.discard(service.id)
            self.journal.info(f"service {service.name}: {_MESSAGES[step]}", service=service.id)
        return notes

    def _note(self, service: SwarmService, tone: Tone, reason: str) -> Note:
        return Note(
            f"login {service.id}", tone, f"cannot renew ECR credentials for service {service.name}: {reason}"
        )


def _lacks_image(migration: SwarmService, tasks: Sequence[ServiceTask]) -> bool:
    """A migration pulls once, with its deployment's credentials, so they matter only after a rejection."""
    finished = finished_slots(migration, tasks)
    return any(
        slot.task.state not in PULLED and slot not in finished and any(map(was_rejected, slot.failures))
        for slot in service_state(migration, tasks).slots
    )


def _spec_for(service: SwarmService, step: LoginStep) -> Raw:
    match step:
        case LoginStep.WRITE:
            return service.spec
        case LoginStep.REPLACE:
            return replacing_spec(service)
        case LoginStep.RESTORE:
            return restored_spec(service)
        case _:
            assert_never(step)
