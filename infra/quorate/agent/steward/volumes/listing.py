"""Lists snapshots outside the volume loop, so that a failover never waits for a listing.

An hourly volume has hundreds of snapshots, and listing those of a large cluster takes many seconds.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from threading import Thread
from typing import Generic, TypeVar

from quorate.agent.steward.failures import describe_error

_T = TypeVar("_T")

RETRY_SECONDS = 2.0
_BACKOFF_FACTOR = 4  # a failed read delays the next one by this multiple of its duration
Start = Callable[[Callable[[], None]], None]
"""Starts a job, which may end before or after the call returns."""


def at_once(job: Callable[[], None]) -> None:
    job()


def in_thread(job: Callable[[], None]) -> None:
    Thread(target=job, name="volume-listing", daemon=True).start()


@dataclass(frozen=True)
class _Response(Generic[_T]):
    number: int
    retry_from: float
    value: _T | None = None
    error: str = ""


class Listing(Generic[_T]):
    """A read that is repeated in the background, one call at a time. Use it from one thread."""

    def __init__(self, start: Start, clock: Callable[[], float]) -> None:
        self._start = start
        self._clock = clock
        self._query: Hashable = None
        self._number = 0
        """Counts the queries, because a response to an earlier, equal query can be out of date."""
        self._running = False
        self._arrived: _Response[_T] | None = None
        """The only attribute that the job writes."""
        self._latest: _Response[_T] | None = None

    @property
    def has_news(self) -> bool:
        """Whether a read has ended since the last call."""
        return self._arrived is not None

    @property
    def error(self) -> str:
        return self._latest.error if self._latest else ""

    def poll(self, query: Hashable, seconds: float, read: Callable[[], _T]) -> _T | None:
        """Return the latest result, and start `read` if that is `seconds` old.

        The result is None if the last read failed, or if none has been made since the query changed.
        """
        if query != self._query:
            self.clear()
            self._query = query
        self._collect()
        age = self._clock() - self._latest.retry_from if self._latest else math.inf
        interval = RETRY_SECONDS if self.error else seconds
        if not self._running and age >= interval:
            self._start(self._job(read))
            self._running = True
            self._collect()
        return self._latest.value if self._latest else None

    def clear(self) -> None:
        """Discard the latest result, and that of a read in progress."""
        self._query = None
        self._latest = None
        self._number += 1
        self._collect()

    def _collect(self) -> None:
        if response := self._arrived:
            self._arrived = None
            self._running = False
            if response.number == self._number:
                self._latest = response

    def _job(self, read: Callable[[], _T]) -> Callable[[], None]:
        number = self._number
        began = self._clock()

        def run() -> None:
            try:
                value = read()
            except Exception as error:  # noqa: BLE001 - an unreadable response is an unknown one
                failed_at = self._clock()
                retry_from = failed_at + _BACKOFF_FACTOR * (failed_at - began)
                self._arrived = _Response(number, retry_from, error=describe_error(error))
            else:
                self._arrived = _Response(number, self._clock(), value)

        return run
