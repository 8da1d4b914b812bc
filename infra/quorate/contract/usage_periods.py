"""The history of a node: how much each service used there in every five minutes of the last day.

The sampler stores one JSON object a line. `GET /history?since=SECONDS&service=NAME` on SAMPLES_PORT answers
with such lines, compressed by gzip; `quorate cluster advise` reads them.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, fields

HISTORY_PATH = "/history"
PERIOD_SECONDS = 300
HISTORY_SECONDS = 24 * 3600
MOST_HISTORY_BYTES = 10_000_000
LARGEST_NUMBER = 2**50


@dataclass(frozen=True, slots=True)
class UsagePeriod:
    """The tasks of one service that had the same limits, in the five minutes from `start` (since 1970).

    CPU is in cores and memory in bytes, each for one task; a limit of 0 is none. `task_seconds`: for how long
    tasks were measured, all added. `throttled`: the share of that time in which they met their CPU limit.
    `oom_kills`: processes that the kernel ended for memory.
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
        """Returns its line, without the numbers that are 0."""
        given = {key: value for key, value in asdict(self).items() if value or key == "start"}
        return json.dumps(given, separators=(",", ":")).encode() + b"\n"


_NUMBERS = tuple(one.name for one in fields(UsagePeriod) if one.name != "service")


def read_period(line: bytes) -> UsagePeriod | None:
    """Returns the period of a line; None for one that was cut short, or has a number that nothing uses."""
    try:
        raw = json.loads(line)
        numbers = {name: raw[name] for name in _NUMBERS if name in raw}
        possible = all(0 <= number <= LARGEST_NUMBER for number in numbers.values())
        return UsagePeriod(service=str(raw["service"]), **numbers) if possible else None
    except (KeyError, TypeError, ValueError, RecursionError):
        return None
