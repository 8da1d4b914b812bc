"""Renew a pool roll's table item while its command runs. See `quorate.contract.pool_rolls`."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from threading import Event, Thread

from quorate.client.request_table import RequestTable
from quorate.contract.pool_rolls import ABANDONED_SECONDS, is_abandoned
from quorate.contract.requests import Request
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest

HEARTBEAT_SECONDS = 60.0


class RollLost(Failed):
    """The roll no longer excludes other work, so its command must not change the pool or the record."""


class RollHeartbeat:
    """The heartbeat of one roll. `record` has just been written to the table."""

    def __init__(self, table: RequestTable, record: Request) -> None:
        self._table = table
        self._record = record
        self._ended = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """Send heartbeats from a thread, because a drain or a maintenance window can block for hours."""
        stopped = Event()

        def run() -> None:
            while not stopped.wait(HEARTBEAT_SECONDS):
                self.send()

        Thread(target=run, name="roll heartbeat", daemon=True).start()
        try:
            yield
        finally:
            stopped.set()

    def send(self) -> None:
        """Renew the record. An abandoned roll is not revived, because other work may have begun."""
        now = time.time()
        if self._ended or is_abandoned(self._record, now):
            return
        renewed = replace(self._record, renewed=now)
        with suppress(Unknown):  # The next heartbeat may succeed.
            self._ended = not self._table.renew_roll(renewed)
            self._record = renewed

    def require_held(self) -> None:
        """Raise RollLost if the roll was abandoned, as on a suspended laptop, or ended by another command."""
        roll = self._record
        if self._ended:
            raise RollLost(
                f"another command has ended or resumed the {roll.subject}. Check {suggest('cluster status')}"
            )
        if is_abandoned(roll, time.time()):
            raise RollLost(
                f"the {roll.subject} stopped, because this command could not reach the cluster for "
                f"{ABANDONED_SECONDS / 60:.0f} minutes. Continue with "
                f"{suggest('cluster roll', roll.nodes[0], '--resume')}"
            )
