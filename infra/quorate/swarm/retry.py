"""Deadlines and exponential backoff. Jitter keeps nodes that boot together from retrying in lockstep."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

HEARTBEAT_SECONDS = 45.0  # lifecycle hook heartbeat interval, far below the hook timeout


@dataclass
class Deadline:
    """A deadline on the monotonic clock, unaffected by wall-clock changes."""

    seconds: float
    clock: Callable[[], float] = time.monotonic
    _end: float = field(init=False)

    def __post_init__(self) -> None:
        self._end = self.clock() + self.seconds

    @property
    def left(self) -> float:
        """Return the seconds left, never negative."""
        return max(0.0, self._end - self.clock())

    @property
    def passed(self) -> bool:
        return self.left <= 0.0


@dataclass(frozen=True)
class Backoff:
    """Delays that grow from `first` to `most` seconds, each jittered to 50-100% of its nominal value."""

    first: float = 0.25
    most: float = 5.0
    factor: float = 1.5
    sleep: Callable[[float], None] = time.sleep
    draw: Callable[[float, float], float] = random.uniform

    def pauses(self) -> Iterator[float]:
        """Yield delays in seconds indefinitely."""
        limit = self.first
        while True:
            yield self.draw(limit / 2, limit)
            limit = min(self.most, limit * self.factor)

    def rounds(self, deadline: Deadline | None = None) -> Iterator[int]:
        """Yield attempt numbers from 0, sleeping between attempts, until the deadline passes."""
        pauses = self.pauses()
        number = 0
        while True:
            yield number
            pause = next(pauses)
            if deadline is not None:
                if deadline.passed:
                    return
                pause = min(pause, deadline.left)
            self.sleep(pause)
            number += 1
