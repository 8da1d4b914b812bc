"""Obtain a container's credentials when it starts, and renew them in the background until it exits.

They are also kept in a file on tmpfs, so that the endpoint can restart while no manager responds.
"""

from __future__ import annotations

import random
import select
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from threading import Event

import msgspec

from quorate.agent.journal import Journal
from quorate.agent.roles.protocol import Credentials, Outcome
from quorate.atomic_write import write_atomically
from quorate.swarm.retry import Backoff

_RETRIES = Backoff(first=0.25, most=30.0, factor=2.0)


@dataclass
class Session:
    """One container's credentials. `ready` is set once it has them or has been refused."""

    task: str
    file: Path
    request: Callable[[str], Outcome]
    renewal_seconds: float
    journal: Journal
    ready: Event = field(default_factory=Event)

    def stored(self) -> Outcome:
        """Return the credentials that an earlier process obtained, if any."""
        try:
            return Outcome(msgspec.json.decode(self.file.read_bytes(), type=Credentials))
        except (OSError, ValueError):
            return Outcome(reason="waiting for a manager to issue credentials")

    def run(self, process: int, publish: Callable[[Outcome], None]) -> None:
        """Publish each outcome until the process with this pidfd exits, and then delete the credentials."""
        exited = select.poll()
        exited.register(process, select.POLLIN)
        credentials = self.stored().credentials
        retries = _RETRIES.pauses()
        pause = self._until_renewal(credentials) if credentials else 0.0
        if credentials:
            self.ready.set()
        while not exited.poll(pause * 1000):
            outcome = self.request(self.task)
            if outcome.credentials:
                credentials = outcome.credentials
                retries = _RETRIES.pauses()
                # The minimum prevents a busy loop if the manager's clock is behind.
                pause = max(self._until_renewal(credentials), self.renewal_seconds / 100)
                self._store(credentials)
                self.journal.info("serving credentials", once=self.task, task=self.task)
            else:
                pause = min(next(retries), self.renewal_seconds)
                self.journal.warning(
                    f"cannot obtain credentials: {outcome.reason}", once=self.task, task=self.task
                )
            # Even a refusal keeps the credentials: a task that was told to stop may need them to finish.
            publish(replace(outcome, credentials=credentials))
            if outcome.final:
                self.ready.set()
        self.journal.forget(self.task)
        self.file.unlink(missing_ok=True)

    def _until_renewal(self, credentials: Credentials) -> float:
        """Renew slightly early at random, so that tasks that started together do not renew together."""
        age = max(0.0, time.time() - credentials.issued)
        interval = self.renewal_seconds * random.uniform(0.8, 1.0)  # noqa: S311
        return max(0.0, interval - age)

    def _store(self, credentials: Credentials) -> None:
        with suppress(OSError):  # A full tmpfs must not stop the task from receiving them.
            write_atomically(self.file, msgspec.json.encode(credentials))
