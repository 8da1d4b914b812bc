"""Backoff and deadlines, on a fake clock."""

from __future__ import annotations

from itertools import islice

from hypothesis import given
from hypothesis import strategies as st

from quorate.swarm.retry import Backoff, Deadline


class Clock:
    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += seconds


@given(first=st.floats(0.05, 1), limit=st.floats(1, 10), factor=st.floats(1, 3), share=st.floats(0, 1))
def test_retry_delays_grow_to_their_limit_with_up_to_50_percent_jitter(
    first: float, limit: float, factor: float, share: float
) -> None:
    backoff = Backoff(first, limit, factor, draw=lambda low, high: low + share * (high - low))
    bound = first
    for pause in islice(backoff.pauses(), 30):
        assert bound / 2 <= pause <= bound + 1e-9
        bound = min(limit, bound * factor)


@given(seconds=st.floats(0, 30))
def test_retries_start_immediately_and_stop_at_their_deadline(seconds: float) -> None:
    clock = Clock()
    backoff = Backoff(0.5, 4.0, sleep=clock.sleep)
    rounds = list(backoff.rounds(Deadline(seconds, clock)))
    assert rounds[0] == 0
    assert clock.now <= seconds + 1e-6
    assert len(rounds) >= 2 or seconds == 0


def test_retries_without_a_deadline_never_end() -> None:
    clock = Clock()
    assert list(islice(Backoff(sleep=clock.sleep).rounds(), 100)) == list(range(100))
