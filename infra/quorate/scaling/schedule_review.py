"""Find what is valid in a job's or a scaling schedule, but may not run at the times that its author meant."""

from __future__ import annotations

import re
from collections.abc import Iterator

from quorate.scaling.cron_dialects import expand_macro
from quorate.scaling.schedule import CronTimes
from quorate.scaling.time_zones import current_name, is_packaged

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


def has_new_spelling(times: CronTimes) -> bool:
    """Return whether the agents of 0.3.0 and earlier reject the spelling."""
    return _released_spelling(times) != list(times.words)


def portable_spelling(times: CronTimes) -> str:
    """Return the same times in a spelling that every agent reads, whatever its operating system."""
    words = _released_spelling(times)
    return " ".join([*words[:5], *(current_name(times.zone) for _ in words[5:])])


def _released_spelling(times: CronTimes) -> list[str]:
    words = expand_macro(times.words)
    fields = [
        re.sub(r"/[0-9]{3,}", f"/{size}", text) for text, (_, size, _) in zip(words, _CYCLES, strict=False)
    ]
    return [*fields, *(times.zone.key for _ in words[5:])]
