"""Report the progress of one export or load."""

from __future__ import annotations

import time
from collections.abc import Callable

from quorate.deploy.progress_events import Step

_FIRST_PAUSE_SECONDS = 5.0
_LONGEST_PAUSE_SECONDS = 30.0


class Meter:
    """Counts bytes, and reports at growing intervals. `total` is 0 if it is unknown."""

    def __init__(self, report: Callable[[str], None], total: int = 0) -> None:
        self.report = report
        self.restart(total)

    def restart(self, total: int) -> None:
        self.count = 0
        self._total = total
        self._began = time.monotonic()
        self._due = _FIRST_PAUSE_SECONDS

    @property
    def summary(self) -> str:
        elapsed = f"{time.monotonic() - self._began:.0f} s"
        if not self.count:  # The data does not pass through this machine.
            return f"after {elapsed}"
        if self.count < self._total:
            return f"{format_size(self.count)} of {format_size(self._total)} in {elapsed}"
        return f"{format_size(self.count)} in {elapsed}"

    def report_if_due(self) -> None:
        elapsed = time.monotonic() - self._began
        if elapsed >= self._due:
            self._due = elapsed + min(elapsed, _LONGEST_PAUSE_SECONDS)
            self.report(Step(self.summary if self.count else f"still working {self.summary}"))


def format_size(size: int) -> str:
    for unit, factor in (("GB", 10**9), ("MB", 10**6), ("kB", 10**3)):
        if size >= factor:
            return f"{size / factor:.1f} {unit}"
    return f"{size} bytes"
