"""The backoff between engine restarts. It is stored in a file, so that it outlasts the watchdog's process."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from quorate.atomic_write import write_atomically

FIRST_DELAY_SECONDS = 300.0
MAX_DELAY_SECONDS = 3600.0
FORGET_SECONDS = 6 * 3600.0


@dataclass(frozen=True)
class RestartHistory:
    """Recent restarts on the monotonic clock. `file` must be in a directory that a reboot empties."""

    file: Path

    def delay_left(self, now: float) -> float:
        """Return the seconds until the next restart is allowed. Each recent restart doubles the delay."""
        recent = self._recent(now)
        if not recent:
            return 0.0
        delay = min(MAX_DELAY_SECONDS, FIRST_DELAY_SECONDS * 2.0 ** (len(recent) - 1))
        return max(0.0, recent[-1] + delay - now)

    def record(self, now: float) -> None:
        self.file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_atomically(self.file, " ".join(map(str, [*self._recent(now), now])))

    def _recent(self, now: float) -> list[float]:
        try:
            times = [float(token) for token in self.file.read_text().split()]
        except (FileNotFoundError, ValueError):
            return []
        return [at for at in times if 0 <= now - at < FORGET_SECONDS]
