"""Find what is valid in a job's or a scaling schedule, but may not run at the times that its author meant."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.scaling.cron_dialects import expand_macro
from quorate.scaling.schedule import CronTimes
from quorate.scaling.time_zones import is_packaged

_CYCLES = (
    ("minute", 60, "hour"),
    ("hour", 24, "day"),
    ("day", 31, "month"),
    ("month", 12, "year"),
    ("weekday", 7, "week"),
)


def oversized_steps(times: CronTimes) -> Iterator[str]:
    """Describe each step that exceeds its field, such as `*/90` for minutes."""
    for text, (name, size, cycle) in zip(expand_macro(times.words), _CYCLES, strict=False):
        for term in text.split(","):
            if int(term.partition("/")[2] or 0) > size:
                yield f"the {name} {term!r} matches once in every {cycle}, because its step starts over"


def has_machine_zone(times: CronTimes) -> bool:
    """Return whether the zone, such as `localtime`, depends on the machine that reads the schedule."""
    return not is_packaged(times.zone)
