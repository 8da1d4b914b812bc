"""Parse a job's schedule, such as `0 3 * * * Europe/Berlin`, and find its due times.

A time that daylight saving skips is due after the change, and a time that it repeats is due once. A job that
runs in every hour keeps its interval through the repeated hour, as in Debian's cron.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import lru_cache

from quorate.scaling.schedule import CronTimes, read_words, reject_dialect

_MAX_LENGTH = 500
_CLOCK_CHANGE = timedelta(hours=2)
"""The largest daylight saving change. Local times that are closer than this can occur in either order."""


@dataclass(frozen=True)
class JobSchedule:
    """The due times of a job. `text` is the label with its whitespace normalized."""

    text: str
    times: CronTimes

    def last(self, utc: float) -> float | None:
        """Return the latest due time at or before the Unix time `utc`."""
        return max(self._nearest(utc, reverse=True), default=None)

    def next(self, utc: float) -> float | None:
        """Return the earliest due time after the Unix time `utc`."""
        return min(self._nearest(utc, reverse=False), default=None)

    def _nearest(self, utc: float, *, reverse: bool) -> Iterator[float]:
        """Yield some due times on one side of `utc`, including the nearest."""
        zone = self.times.zone
        hourly = len(self.times.hours) == 24
        now = datetime.fromtimestamp(utc, zone).replace(tzinfo=None)
        margin = _CLOCK_CHANGE + timedelta(seconds=1)
        first = None
        for local in self.times.local_times(now + margin if reverse else now - margin, reverse=reverse):
            if first and abs(local - first) > margin:
                return
            earlier, later = (local.replace(tzinfo=zone, fold=fold).timestamp() for fold in (0, 1))
            for due in (earlier, later) if hourly and later > earlier else (earlier,):
                if (due <= utc) == reverse:
                    first = first or local
                    yield due


@lru_cache(maxsize=1024)
def read_job_schedule(text: str) -> JobSchedule:
    """Parse five crontab(5) fields or a macro, and a time zone that defaults to UTC. Raises ValueError."""
    if len(text) > _MAX_LENGTH:
        raise ValueError(f"expected at most {_MAX_LENGTH} characters")
    words = text.split()
    reject_dialect(words)
    return JobSchedule(" ".join(words), read_words(words))
