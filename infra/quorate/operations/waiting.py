"""The way that commands wait for AWS, the table or the swarm."""

import math
import time
from collections.abc import Iterator

from quorate.swarm.retry import Backoff, Deadline


def polls(interval: float, timeout: float = math.inf) -> Iterator[float]:
    """Yield the elapsed seconds at once, after each interval, and a last time at the timeout."""
    started, steady = time.monotonic(), Backoff(interval, interval, sleep=time.sleep, draw=max)
    return (time.monotonic() - started for _ in steady.rounds(Deadline(timeout, time.monotonic)))
