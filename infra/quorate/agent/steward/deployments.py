"""Follows the stacks' deployments: records them as events, and stops what an interrupted one has left."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from quorate.agent.journal import Journal, redact
from quorate.agent.steward import apply
from quorate.contract.events import MAX_TEXT_LENGTH, Event, EventKind
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.deployments import (
    LABEL_LOCK_OF,
    LABEL_LOG,
    LABEL_LOG_ENTRIES,
    LOCK_SECONDS,
    LogEntry,
    read_entries,
)
from quorate.swarm.state.first_runs import clean_exit, done_spec, watched_until
from quorate.swarm.state.migrations import is_migration, is_stalled, is_withdrawn, withdrawn_spec
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

_POLL_SECONDS = 15.0


def _event(stack: str, entry: LogEntry) -> Event:
    """Describe an entry. The ID is the entry's, so the history ignores it when a new leader repeats it."""
    subject = f"rollback to revision {entry.restores}" if entry.restores else "deployment"
    if entry.deployed_by:
        subject += f" by {entry.deployed_by}"
    if entry.commit:
        subject += f" of {entry.commit}"
    result = entry.stage.replace("-", " ")
    if entry.revision:
        result += f" (revision {entry.revision})"
    key = _sanitize(entry.id)
    stage = _sanitize(entry.stage)
    message = _sanitize(f"{subject}: {result}")
    action = "rollback" if entry.restores else "deploy"
    return Event(key, entry.at, EventKind.DEPLOYMENT, action, _sanitize(stack), stage, message)


def _sanitize(text: str) -> str:
    return redact(text)[:MAX_TEXT_LENGTH]


@dataclass
class DeploymentWatch:
    """Watches the stacks for one leader."""

    engine: Engine
    reader: StackEngine
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    wall_clock: Callable[[], float] = time.time
    _poll_at: float = -math.inf
    _recorded: set[str] = field(default_factory=set)

    def step(self) -> None:
        """Poll if it is due. Raises as `Engine` does."""
        if self.clock() < self._poll_at:
            return
        self._poll_at = self.clock() + _POLL_SECONDS
        if services := self.engine.services(LABEL_STACK):
            self._record_events()
            self._withdraw(
                [service for service in services if is_migration(service) and not is_withdrawn(service)]
            )
            self._stop_first_runs(
                [service for service in services if self.wall_clock() < watched_until(service)]
            )

    def _record_events(self) -> None:
        events = [
            _event(config.labels.get(LABEL_STACK, ""), entry)
            for config in self.reader.configs(LABEL_LOG, "true")
            for entry in read_entries(config.labels.get(LABEL_LOG_ENTRIES, ""))
        ]
        for event in sorted(events, key=lambda event: event.at):
            if event.id not in self._recorded and self.journal.on_event:
                self.journal.on_event(event)
        self._recorded = {event.id for event in events}

    def _withdraw(self, migrations: Sequence[SwarmService]) -> None:
        """Do what a deployment does before it ends, in case it was killed or its migration stalled later."""
        tasks = self.engine.task_history([service.id for service in migrations])
        for service in migrations:
            if is_stalled(service, tasks) and not self.is_being_deployed(service.labels[LABEL_STACK]):
                apply.stop_run(self.reader, service, withdrawn_spec(service))
                self.journal.info(
                    f"service {service.name}: withdrew the migration, whose deployment has ended"
                )

    def _stop_first_runs(self, services: Sequence[SwarmService]) -> None:
        tasks = self.engine.task_history([service.id for service in services]) if services else ()
        for service in services:
            if clean_exit(service, tasks):
                apply.stop_run(self.reader, service, done_spec(service.spec))
                self.journal.info(f"service {service.name}: exited with 0 in its first release, and is done")

    def is_being_deployed(self, stack: str) -> bool:
        locks = self.reader.configs(LABEL_LOCK_OF, stack)
        return any(self.wall_clock() - lock.updated < LOCK_SECONDS for lock in locks)
