"""A bounded queue that a background thread sends in batches."""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from typing import Generic, TypeVar

T = TypeVar("T")

CAPACITY = 2000
BATCH_SIZE = 100
PAUSE_SECONDS = 1.0
MAX_PAUSE_SECONDS = 60.0


class Outbox(Generic[T]):
    """Retries failed batches with backoff, and drops the oldest waiting entries when it is full.

    `connect` returns the function that sends a batch, and must not use the network. The first `put` calls it,
    because importing botocore in two threads at once can fail. An empty outbox uses no CPU.
    """

    def __init__(
        self, connect: Callable[[], Callable[[Sequence[T]], None]], on_error: Callable[[Exception], None]
    ) -> None:
        self._connect = connect
        self._on_error = on_error
        self._waiting: deque[T] = deque(maxlen=CAPACITY)
        self._started = threading.Lock()
        self._filled = threading.Event()
        self._hurry = threading.Event()
        self._sending = False

    def put(self, entry: T) -> None:
        """Queue an entry. Never raises or waits for the network."""
        self._waiting.append(entry)
        self._filled.set()
        if self._started.acquire(blocking=False):
            try:
                threading.Thread(target=self._run, args=(self._connect(),), daemon=True).start()
            except Exception as error:  # noqa: BLE001 - the caller's work is more important
                self._on_error(error)
                self._started.release()

    def flush(self, seconds: float) -> bool:
        """Wait at most `seconds`, and return whether everything has been sent."""
        end = time.monotonic() + seconds
        self._hurry.set()
        while self._waiting or self._sending:
            if time.monotonic() >= end:
                return False
            time.sleep(0.02)
        return True

    def _run(self, send: Callable[[Sequence[T]], None]) -> None:
        while self._filled.wait():
            self._filled.clear()
            self._sending = True
            while self._waiting:
                count = min(BATCH_SIZE, len(self._waiting))
                self._deliver(send, [self._waiting.popleft() for _ in range(count)])
            self._sending = False
            self._pause(PAUSE_SECONDS)

    def _deliver(self, send: Callable[[Sequence[T]], None], batch: Sequence[T]) -> None:
        pause = PAUSE_SECONDS
        while True:
            try:
                return send(batch)
            except Exception as error:  # noqa: BLE001 - the thread must survive any failure
                if pause == PAUSE_SECONDS:
                    self._on_error(error)
            self._pause(pause)
            pause = min(2 * pause, MAX_PAUSE_SECONDS)

    def _pause(self, seconds: float) -> None:
        if self._hurry.wait(seconds):
            self._hurry.clear()
