"""Emit a Pulumi deployment's progress events, collect its changes and raise its first error at the end."""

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
"""The longest that a run's main thread blocks at a time.

Python runs signal handlers only in the main thread, which is not woken by a signal that Linux delivers to
another thread.
"""


class RunRecord:
    """Collects the progress events, resource changes and errors of one Pulumi deployment. Thread-safe."""

    def __init__(self, listener: Listener) -> None:
        self._listener = listener
        self._lock = threading.Lock()
        self._errors: list[tuple[str, QuorateError]] = []
        self._interrupted = False
        self.changes: list[ResourceChange] = []

    @property
    def halted(self) -> bool:
        """Whether the deployment has failed or was interrupted, so that no new operation may start."""
        return self._interrupted or bool(self._errors)

    def note(self, text: str, *, is_warning: bool) -> None:
        """Emit a progress event for a message that the Pulumi program logged."""
        self._emit(Event(Action.NOTE, Stage.DONE, "", "", custom=False, error=text, is_warning=is_warning))

    def did(self, action: Action, what: Resource | Registration, properties: tuple[str, ...] = ()) -> None:
        """Record a resource operation that completed immediately, and emit its progress event."""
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
        """Emit progress events around the resource operation in the block, and record its change."""
        start = time.monotonic()
        self._emit(Event(action, Stage.BEGUN, what.urn, what.type, what.custom))
        try:
            yield
        except QuorateError as error:
            elapsed = time.monotonic() - start
            self._emit(Event(action, Stage.FAILED, what.urn, what.type, what.custom, elapsed, str(error)))
            raise
        if counted:
            self._count(action, what, properties)
        elapsed = time.monotonic() - start
        self._emit(Event(action, Stage.DONE, what.urn, what.type, what.custom, elapsed))

    def failed(self, what: Resource | Registration | None, error: QuorateError) -> None:
        """Record an error, which stops the deployment from starting further resource operations."""
        name = f"{what.type} {what.urn.rpartition('::')[2]}: " if what else ""
        with self._lock:
            self._errors.append((name, error))

    def raise_failure(self) -> None:
        """Raise the deployment's first error as a one-line message, or Failed if it was interrupted."""
        if self._errors:
            name, error = self._errors[0]
            remaining = len(self._errors) - 1
            others = f" ({remaining} more failed as well)" if remaining else ""
            line = f"{name}{str(error).rstrip('.')}{others}; {RECOVERY_HINT}"
            if isinstance(error, UsageError):
                raise UsageError(f"{name}{error}{others}") from error
            raise (Unknown if isinstance(error, Unknown) else Failed)(line) from error
        if self._interrupted:
            raise Failed(f"interrupted: operations in progress have finished; {RECOVERY_HINT}")

    def _count(self, action: Action, resource: Resource | Registration, properties: tuple[str, ...]) -> None:
        with self._lock:
            self.changes.append(
                ResourceChange(action, resource.urn, resource.type, resource.custom, properties)
            )

    def _emit(self, event: Event) -> None:
        with self._lock:
            self._listener(event)

    @contextmanager
    def interruptible(self, cancel_waits: Callable[[], None]) -> Iterator[None]:
        """Handle Ctrl-C in a deployment.

        The first lets running operations finish; the second cancels their waits.
        """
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
