"""A node's usage history: per-service resource usage for the last day, in five-minute periods.

The sampler stores it as JSON Lines. `GET /history?since=SECONDS&service=NAME` on SAMPLES_PORT returns the
gzip-compressed lines to `quorate cluster advise`.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, fields

HISTORY_PATH = "/history"
PERIOD_SECONDS = 300
HISTORY_SECONDS = 24 * 3600
MAX_HISTORY_BYTES = 10_000_000
LARGEST_NUMBER = 2**50


@dataclass(frozen=True, slots=True)
class UsagePeriod:
    """Usage by a service's tasks with identical limits, in the five minutes from the Unix time `start`.

    CPU is in cores and memory in bytes, per task. A limit of 0 means unlimited. `task_seconds` is the total
    measured time, and `throttled` the fraction of it spent at the CPU limit. `oom_kills` counts out-of-memory
    kills.
    """

    start: int
    service: str
    cpu_limit: float = 0.0
    memory_limit: float = 0.0
    task_seconds: float = 0.0
    cpu_mean: float = 0.0
    cpu_p95: float = 0.0
    cpu_max: float = 0.0
    memory_mean: float = 0.0
    memory_p95: float = 0.0
    memory_max: float = 0.0
    throttled: float = 0.0
    oom_kills: int = 0

    def to_line(self) -> bytes:
        """Serialize the period as one line, omitting zero values."""
        given = {key: value for key, value in asdict(self).items() if value or key == "start"}
        return json.dumps(given, separators=(",", ":")).encode() + b"\n"


_NUMBERS = tuple(field.name for field in fields(UsagePeriod) if field.name != "service")


def read_period(line: bytes) -> UsagePeriod | None:
    """Parse a line. Return None if it is truncated or has an implausible value."""
    try:
        raw = json.loads(line)
        numbers = {name: raw[name] for name in _NUMBERS if name in raw}
        possible = all(0 <= number <= LARGEST_NUMBER for number in numbers.values())
        return UsagePeriod(service=str(raw["service"]), **numbers) if possible else None
    except (KeyError, TypeError, ValueError, RecursionError):
        return None
