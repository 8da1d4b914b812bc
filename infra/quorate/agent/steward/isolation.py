"""Contains failing reads and writes, and retries them with exponential backoff."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TypeVar

from quorate.agent.steward.failures import skipped
from quorate.contract.reports import ReportedWarning

T = TypeVar("T")

MAX_RETRY_SECONDS = 30.0
FORGET_SECONDS = 60.0  # after its retry time, a failure that has not recurred is forgotten


@dataclass(frozen=True)
class _Failure:
    warning: ReportedWarning
    retry_at: float
    next_delay: float


@dataclass
class Isolation:
    """Tracks failures by subject: the name of a feature or the description of a write."""

    clock: Callable[[], float] = time.monotonic
    _failures: dict[str, _Failure] = field(default_factory=dict)

    @property
    def warnings(self) -> tuple[ReportedWarning, ...]:
        """One warning for each subject whose last attempt failed."""
        self._expire()
        return tuple(failure.warning for failure in self._failures.values())

    def run(self, subject: str, call: Callable[[], T]) -> T | None:
        """Return the result of `call`, or None if it raises or is backing off."""
        if self.backing_off(subject):
            return None
        try:
            result = call()
        except Exception as error:  # noqa: BLE001 - no feature may stop membership repair
            self.failed(subject, error)
            return None
        self.succeeded(subject)
        return result

    def backing_off(self, subject: str) -> bool:
        return subject in self._failures and self.clock() < self._failures[subject].retry_at

    def failed(self, subject: str, error: Exception) -> None:
        """Record a failure. The first is retried at once, because it is usually a version conflict."""
        self._expire()
        delay = self._failures[subject].next_delay if subject in self._failures else 0.0
        next_delay = min(MAX_RETRY_SECONDS, max(1.0, 2 * delay))
        self._failures[subject] = _Failure(skipped(subject, error), self.clock() + delay, next_delay)

    def succeeded(self, subject: str) -> None:
        self._failures.pop(subject, None)

    def _expire(self) -> None:
        oldest = self.clock() - FORGET_SECONDS
        self._failures = {
            key: failure for key, failure in self._failures.items() if failure.retry_at > oldest
        }
