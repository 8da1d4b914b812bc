"""Which RDS instances served a stack, and since when. No I/O happens here.

The periods are sorted by time, and complete from the start of the first. Quorate 0.7.0 drops them whenever
it writes the record, as each of its switches does, so the list then starts again.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, replace
from itertools import pairwise

_MAX_PERIODS = 100
"""More could overflow the parameter. Dropping the oldest only shortens the time that the list covers."""

Instances = Mapping[str, str]
"""The key in `databases` of each relay's instance."""


@dataclass(frozen=True)
class Period:
    """The instances that served from the Unix time `since` until the next period."""

    since: int
    instances: Mapping[str, str]
    is_planned: bool = False
    """True from the stop of the former relays until a command has seen their successors."""


Periods = tuple[Period, ...]


def extended(periods: Periods, instances: Instances, now: float, *, is_planned: bool = False) -> Periods:
    """Start a period, unless the last one has these instances."""
    if not periods:
        return (Period(math.floor(now), dict(instances), is_planned),)
    last = periods[-1]
    if last.instances == instances:
        return periods
    since = max(math.ceil(now), last.since)  # Another machine's clock may be ahead.
    return (*periods, Period(since, dict(instances), is_planned))


def settled(periods: Periods, running: Instances) -> Periods:
    """Replace a planned period with what its release has written."""
    if not periods or not periods[-1].is_planned:
        return periods
    earlier, planned = periods[:-1], periods[-1]
    # A renamed relay stays beside its successor until the release has finished.
    is_written = bool(planned.instances) and planned.instances.items() <= running.items()
    if is_written:
        return (*earlier, replace(planned, is_planned=False))
    return extended(earlier, running, planned.since)


def has_missed_switch(periods: Periods, serving: Instances) -> bool:
    """Return whether a command that writes no record, such as Quorate 0.5.0, has moved a relay."""
    if not periods:
        return False
    last = periods[-1].instances
    return any(
        instance not in last.values() or last.get(relay, instance) != instance
        for relay, instance in serving.items()
    )


def pruned(periods: Periods, earliest: float) -> Periods:
    """Drop the periods that had ended by `earliest`."""
    ended = sum(period.since <= earliest for period in periods[1:])
    return periods[ended:][-_MAX_PERIODS:]


def instance_at(periods: Periods, relay: str, moment: float) -> str | None:
    """Name the instance that served a relay. Return "" if none did, and None if that is unknown."""
    if not periods or moment < periods[0].since:
        return None
    current = periods[-1]
    for earlier, later in reversed(list(pairwise(periods))):
        if later.since <= moment:
            break
        relay = _former_name(relay, earlier.instances, later.instances)
        current = earlier
    return current.instances.get(relay, "")


def _former_name(relay: str, earlier: Instances, later: Instances) -> str:
    """One release can rename a relay, and also give it another instance."""
    if relay in earlier or relay not in later:
        return relay
    removed = earlier.keys() - later.keys()
    same_instance = [name for name in removed if earlier[name] == later[relay]]
    left = [name for name in removed if earlier[name] not in later.values()]
    candidates = same_instance or left
    return candidates[0] if len(candidates) == 1 else relay
