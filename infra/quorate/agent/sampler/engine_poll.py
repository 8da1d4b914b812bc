"""Poll the engine in a thread, because it is slowest under load, when samples matter most."""

from __future__ import annotations

from collections.abc import Callable
from threading import Lock, Thread

ENGINE_SECONDS = 30.0
"""The timeout of a background request to the engine."""


class EnginePoll:
    """Runs `look` on demand, one call at a time. A late result is available to the next caller."""

    def __init__(self, look: Callable[[], None]) -> None:
        self._look = look
        self._lock = Lock()
        self._thread: Thread | None = None

    def run(self, seconds: float) -> None:
        """Start a poll unless one is in progress, and wait up to `seconds` for it."""
        with self._lock:
            if self._thread is None or not self._thread.is_alive():
                self._thread = Thread(target=self._look, daemon=True)
                self._thread.start()
            thread = self._thread
        thread.join(seconds)
