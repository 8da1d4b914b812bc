"""The way that commands wait for AWS, the table or the swarm."""

import math
import time
from collections.abc import Iterator

from quorate.swarm.retry import Backoff, Deadline


def polls(interval: float, timeout: float = math.inf) -> Iterator[float]:
    """Yield the elapsed seconds at once, after each interval, and a last time at the timeout."""
    return _polls(interval, interval, timeout)


def eager_polls(interval: float, timeout: float = math.inf) -> Iterator[float]:
    """Like `polls`, for a response that is usually quick: start at a tenth of the interval, and slow down."""
    return _polls(interval / 10, interval, timeout)


def _polls(first: float, interval: float, timeout: float) -> Iterator[float]:
    started = time.monotonic()
    pauses = Backoff(first, interval, 1.1, sleep=time.sleep, draw=max)
    return (time.monotonic() - started for _ in pauses.rounds(Deadline(timeout, time.monotonic)))
