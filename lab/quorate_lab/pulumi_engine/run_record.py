"""Emit a run's events, collect its changes and raise its first error at the end."""

from __future__ import annotations

import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate_lab.pulumi_engine.events import Action, Event, Listener, ResourceChange, Stage
from quorate_lab.pulumi_engine.registration import Registration
from quorate_lab.pulumi_engine.state import Resource

RECOVERY_HINT = "the state is kept; run again to resume"

SIGNAL_SECONDS = 0.05
"""The longest that a run's main thread waits at once. Python runs handlers of signals in that thread alone,
and a signal that Linux gives to another one does not wake it."""


class RunRecord:
    """The record of one run, shared by its threads."""

    def __init__(self, listener: Listener) -> None:
        self._listener = listener
        self._lock = threading.Lock()
        self._errors: list[tuple[str, QuorateError]] = []
        self._interrupted = False
        self.changes: list[ResourceChange] = []

    @property
    def halted(self) -> bool:
        """Whether nothing new may begin, because something failed or a person interrupted the run."""
        return self._interrupted or bool(self._errors)

    def note(self, text: str) -> None:
        """Emits a line that the program logged."""
        self._emit(Event(Action.NOTE, Stage.DONE, "", "", custom=False, error=text))

    def did(self, action: Action, what: Resource | Registration, properties: tuple[str, ...] = ()) -> None:
        """Records an action that took no time."""
        self._count(action, what, properties)
        self._emit(Event(action, Stage.DONE, what.urn, what.type, what.custom))

    @contextmanager
    def working(
        self,
        action: Action,
        what: Resource | Registration,
        properties: tuple[str, ...] = (),
        *,
        counted: bool = True,
    ) -> Iterator[None]:
        """Emits an event when the action in its block begins and one when it ends, and records the change."""
        began = time.monotonic()
        self._emit(Event(action, Stage.BEGUN, what.urn, what.type, what.custom))
        try:
            yield
        except QuorateError as error:
            took = time.monotonic() - began
            self._emit(Event(action, Stage.FAILED, what.urn, what.type, what.custom, took, str(error)))
            raise
        if counted:
            self._count(action, what, properties)
        took = time.monotonic() - began
        self._emit(Event(action, Stage.DONE, what.urn, what.type, what.custom, took))

    def failed(self, what: Resource | Registration | None, error: QuorateError) -> None:
        """Records an error. Nothing new begins after it."""
        name = f"{what.type} {what.urn.rpartition('::')[2]}: " if what else ""
        with self._lock:
            self._errors.append((name, error))

    def raise_failure(self) -> None:
        """Raises the run's first error in one line; returns when there was none."""
        if self._errors:
            name, error = self._errors[0]
            more = len(self._errors) - 1
            others = f" ({more} more failed as well)" if more else ""
            line = f"{name}{str(error).rstrip('.')}{others}; {RECOVERY_HINT}"
            if isinstance(error, UsageError):
                raise UsageError(f"{name}{error}{others}") from error
            raise (Unknown if isinstance(error, Unknown) else Failed)(line) from error
        if self._interrupted:
            raise Failed(f"interrupted: operations in progress have finished; {RECOVERY_HINT}")

    def _count(self, action: Action, what: Resource | Registration, properties: tuple[str, ...]) -> None:
        with self._lock:
            self.changes.append(ResourceChange(action, what.urn, what.type, what.custom, properties))

    def _emit(self, event: Event) -> None:
        with self._lock:
            self._listener(event)

    @contextmanager
    def interruptible(self, cancel_waits: Callable[[], None]) -> Iterator[None]:
        """Handles Ctrl-C: the first lets running actions end, the second also ends their waits."""
        if threading.current_thread() is not threading.main_thread():
            yield
            return

        def interrupt(number: int, frame: Any) -> None:
            if self._interrupted:
                cancel_waits()
            self._interrupted = True

        before = signal.signal(signal.SIGINT, interrupt)
        try:
            yield
        finally:
            signal.signal(signal.SIGINT, before)
