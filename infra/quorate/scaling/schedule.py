"""Parse the `schedule` label and find the entry that is active at a given time.

An entry such as `0 7 * * 1-5 Europe/Berlin min=5` has five crontab(5) fields, a time zone and replica limits.
It applies until another entry starts or its duration (`for=10h`) expires. If a schedule has a single entry
without `for`, that entry expires at midnight, because no other entry would replace it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from itertools import takewhile
from zoneinfo import ZoneInfo

from cronsim import CronSim, CronSimError

from quorate.durations import parse_duration
from quorate.scaling.cron_dialects import expand_macro, find_dialect
from quorate.scaling.time_zones import find_zone

EXAMPLE = "0 7 * * 1-5 Europe/Berlin min=5"
MAX_ENTRIES = 20
MAX_REPLICAS = 10_000
LONGEST_SECONDS = 366 * 86_400  # maximum value of `for`
DAYS_BACK = 8 * 366  # the longest gap between leap days
_FIELDS = {"minute": "0 to 59", "hour": "0 to 23", "day": "1 to 31", "month": "1 to 12", "weekday": "0 to 7"}
_VALUE = r"(?:[0-9]{1,2}|[a-z]{3})"
_TERM = re.compile(rf"(?:\*|{_VALUE}(?:-{_VALUE})?)(?:/[1-9][0-9]{{0,4}})?")
"""Excludes cronsim's extensions (`L`, `LW`, `#`), which standard cron lacks."""
_REFERENCE = datetime(2030, 1, 1, tzinfo=UTC)


@dataclass(frozen=True)
class CronTimes:
    """The expanded fields of a cron expression in `zone`. Sunday is weekday 0.

    `either_day` is set if both the day of the month and the weekday are restricted, so either may match.
    `words` are the times and any zone as they were written.
    """

    minutes: tuple[int, ...]
    hours: tuple[int, ...]
    days: tuple[int, ...]
    months: tuple[int, ...]
    weekdays: tuple[int, ...]
    either_day: bool
    zone: ZoneInfo
    words: tuple[str, ...] = field(default=(), compare=False)

    def last(self, utc: float) -> float | None:
        """Return the latest matching Unix time at or before `utc`, or None.

        A time skipped by daylight saving occurs an hour later, and a repeated time occurs only once. cronsim
        follows Debian's cron, which differs in both cases, so it is given local times without a zone.
        """
        # In a repeated hour, use the earlier offset so that the search covers the whole first occurrence.
        offset = datetime.fromtimestamp(utc, self.zone).replace(fold=0).utcoffset() or timedelta()
        start = datetime.fromtimestamp(utc + 1, UTC).replace(tzinfo=None) + offset
        for local in self.local_times(start, reverse=True):
            if (at := local.replace(tzinfo=self.zone).timestamp()) <= utc:
                return at
        return None

    def local_times(self, start: datetime, *, reverse: bool) -> Iterator[datetime]:
        """Yield the matching local times after or before `start`, which like them has no zone."""
        fields = self.minutes, self.hours, self.days, self.months, self.weekdays
        matches = CronSim(" ".join(",".join(map(str, values)) for values in fields), start, reverse=reverse)
        matches.day_and = not self.either_day
        return takewhile(lambda local: abs(start - local).days < DAYS_BACK, matches)


@dataclass(frozen=True)
class ScheduleEntry:
    """Scheduled replica limits. A limit of None defaults to its label. `seconds` is the maximum duration."""

    text: str
    times: CronTimes
    minimum: int | None = None
    maximum: int | None = None
    seconds: float | None = None


def entry_in_force(entries: Sequence[ScheduleEntry], utc: float) -> ScheduleEntry | None:
    """Return the most recently started entry unless it has expired. On a tie, the last one listed wins."""
    starts = [(at, index) for index, entry in enumerate(entries) if (at := entry.times.last(utc)) is not None]
    if not starts:
        return None
    started_at, index = max(starts)
    entry = entries[index]
    if entry.seconds is not None:
        return entry if utc < started_at + entry.seconds else None
    start_day, today = (datetime.fromtimestamp(at, entry.times.zone).date() for at in (started_at, utc))
    return entry if len(entries) > 1 or start_day == today else None


def read_schedule(text: str) -> tuple[ScheduleEntry, ...]:
    """Parse semicolon-separated entries. Raises ValueError for invalid input."""
    parts = [" ".join(part.split()) for part in re.split(r"[;\n]", text) if part.strip()]
    if not 1 <= len(parts) <= MAX_ENTRIES:
        raise ValueError(f"expected 1 to {MAX_ENTRIES} entries separated by semicolons, such as '{EXAMPLE}'")
    return tuple(map(_read_entry, parts))


def read_count(text: str) -> int:
    """Parse a replica count. Raises ValueError, which states the limits."""
    if not re.fullmatch(r"[0-9]{1,6}", text) or int(text) > MAX_REPLICAS:
        raise ValueError(f"expected a whole number from 0 to {MAX_REPLICAS}")
    return int(text)


def read_duration(text: str, least: int, most: int) -> int:
    """Return a label's duration in whole seconds. Raises ValueError, which states the limits."""
    return int(parse_duration(text, least, most, whole=True))


def _read_entry(text: str) -> ScheduleEntry:
    words = text.split()
    reject_dialect([words[0], *takewhile(lambda word: "=" not in word, words[1:])], default_zone="UTC")
    options = expand_macro(words)[6:]
    if not options:
        raise ValueError(f"expected five cron fields, a time zone and a limit, such as '{EXAMPLE}'")
    times = read_words(words[: -len(options)])
    values: dict[str, int] = {}
    for option in options:
        key, _, value = option.partition("=")
        if key not in {"min", "max", "for"} or key in values:
            raise ValueError(f"invalid option {option!r:.40}: expected min=N, max=N or for=TIME, once each")
        try:
            values[key] = read_duration(value, 60, LONGEST_SECONDS) if key == "for" else read_count(value)
        except ValueError as error:
            raise ValueError(f"invalid option {option!r:.40}: {error}") from None
    if values.keys() == {"for"}:
        raise ValueError(f"an entry needs min=N or max=N, as in '{EXAMPLE}'")
    return ScheduleEntry(text, times, values.get("min"), values.get("max"), values.get("for"))


def reject_dialect(words: Sequence[str], default_zone: str = "") -> None:
    """Raise ValueError, with the five-field form, if the times are written as for another scheduler."""
    if (dialect := find_dialect(expand_macro(words))) is None:
        return
    fields = [*dialect.fields, *([default_zone] if default_zone and len(dialect.fields) == 5 else [])]
    advice = "Use five cron fields: minute, hour, day, month and weekday"
    with suppress(ValueError):
        read_words(fields)
        advice = f"Write the times as '{' '.join(fields)}'"
    raise ValueError(f"{dialect.reason}. {advice}")


def read_words(words: Sequence[str]) -> CronTimes:
    """Parse five cron fields or a macro, and a time zone that defaults to UTC. Raises ValueError."""
    fields = expand_macro(words)
    if len(fields) not in {5, 6}:
        example = "0 3 * * * Europe/Berlin"
        raise ValueError(f"expected five cron fields and an optional time zone, such as '{example}'")
    return replace(read_times(fields[:5], (*fields, "UTC")[5]), words=tuple(words))


def read_times(fields: Sequence[str], zone_name: str) -> CronTimes:
    """Parse five cron fields and the name of a time zone. Raises ValueError for invalid input."""
    zone = find_zone(zone_name)
    times = CronTimes(
        minutes=_read_field(fields[0], "minute"),
        hours=_read_field(fields[1], "hour"),
        days=_read_field(fields[2], "day"),
        months=_read_field(fields[3], "month"),
        weekdays=tuple(sorted({day % 7 for day in _read_field(fields[4], "weekday")})),
        either_day=not fields[2].startswith("*") and not fields[4].startswith("*"),
        zone=zone,
    )
    if times.last(_REFERENCE.timestamp()) is None:
        raise ValueError(f"day {fields[2]:.40} never occurs in month {fields[3]:.40}")
    return times


def _read_field(text: str, name: str) -> tuple[int, ...]:
    """Expand `*`, `5`, `1-5`, `*/15`, `mon-fri`, or a comma-separated list of these."""
    return tuple(sorted({value for term in text.lower().split(",") for value in _read_term(term, name)}))


def _read_term(term: str, name: str) -> set[int]:
    if _TERM.fullmatch(term):
        # cronsim always reads `sun` as 0, so it would reject `fri-sun`.
        expression = " ".join(term.replace("-sun", "-7") if other == name else "*" for other in _FIELDS)
        with suppress(CronSimError):
            return set(getattr(CronSim(expression, _REFERENCE), f"{name}s"))
    raise ValueError(f"invalid {name} {term!r:.40}: expected {_FIELDS[name]}, an ascending range, or *")
