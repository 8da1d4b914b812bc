"""Asks the engine in a thread. An engine is slowest under load, when samples are wanted most."""

from __future__ import annotations

from collections.abc import Callable
from threading import Lock, Thread

ENGINE_SECONDS = 30.0
"""For one answer of the engine; nobody waits for as long."""


class EngineLook:
    """Runs `look` again and again, one run at a time. A run that is late still serves whoever comes next."""

    def __init__(self, look: Callable[[], None]) -> None:
        self._look = look
        self._lock = Lock()
        self._thread: Thread | None = None

    def run(self, seconds: float) -> None:
        """Begin a run unless one is under way, and wait for it for so long at most."""
        with self._lock:
            if self._thread is None or not self._thread.is_alive():
                self._thread = Thread(target=self._look, daemon=True)
                self._thread.start()
            thread = self._thread
        thread.join(seconds)
