"""Recommend reservations and limits from usage history when more replicas would not help.

Only increases are recommended. Findings are compared with the current size, so applied advice is not
repeated.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime

from quorate.contract.usage_periods import PERIOD_SECONDS, UsagePeriod
from quorate.plurals import counted

MIB = 2**20
STEPS = {"cpu": 0.05, "memory": 16 * MIB}  # sizes are rounded up to a multiple of these
MARGIN = 1.15  # safety factor over measured usage
BEYOND_LIMIT = 1.5  # growth factor for a task at its limit, whose real demand is unknown
THROTTLED_SHARE = 0.25  # of a five-minute period; startup and short bursts stay below this
THROTTLED_SECONDS = 30.0  # minimum total across all tasks in such periods
MORE_REPLICAS = 1.25  # replica growth that should reduce the load per task
TOLERANCE = 0.1  # loads within this fraction are considered equal, as in replica scaling


@dataclass(frozen=True)
class ResourceSize:
    """A task's reservation and limit for one resource, in cores or bytes. Zero means unset."""

    reservation: float = 0.0
    limit: float = 0.0


@dataclass(frozen=True)
class SizeAdvice:
    """A recommendation for `cpu` or `memory`. `p95` and `peak` are per task, over all periods."""

    resource: str
    present: ResourceSize
    suggested: ResourceSize
    reasons: tuple[str, ...]
    p95: float
    peak: float


def add_periods(one: UsagePeriod, other: UsagePeriod) -> UsagePeriod:
    """Merge the same five-minute period from two nodes, keeping the higher percentiles."""
    seconds = one.task_seconds + other.task_seconds
    share = other.task_seconds / seconds if seconds else 0.0
    means = {
        name: getattr(one, name) * (1 - share) + getattr(other, name) * share
        for name in ("cpu_mean", "memory_mean", "throttled")
    }
    highest = {
        name: max(getattr(one, name), getattr(other, name))
        for name in ("cpu_p95", "cpu_max", "memory_p95", "memory_max")
    }
    return replace(one, task_seconds=seconds, oom_kills=one.oom_kills + other.oom_kills, **means, **highest)


def advise_size(
    resource: str, periods: Sequence[UsagePeriod], present: ResourceSize, target: float | None, most: float
) -> SizeAdvice | None:
    """Recommend a size for one resource, or return None if the history shows no problem.

    A limit is recommended only if the service already has one.

    `periods`: the service's usage, merged across nodes.
    `target`: the utilization target from its scale label, if any.
    `most`: the capacity of the largest node.
    """
    # Ignore periods with a lower limit than the current one, because the problem may already be fixed.
    telling = [
        period for period in periods if not 0 < getattr(period, f"{resource}_limit") < present.limit * 0.999
    ]
    at_limit, met = _throttled(telling, present) if resource == "cpu" else _killed(telling, present)
    flat = _flat_load(resource, telling, _high_load(present, target))
    if not (at_limit or flat):
        return None
    p95s = sorted(getattr(period, f"{resource}_p95") for period in periods)
    p95 = p95s[math.ceil(len(p95s) * 95 / 100) - 1]
    peak = max(getattr(period, f"{resource}_max") for period in periods)
    reservation = p95 * MARGIN
    limit = max(peak * MARGIN, met * BEYOND_LIMIT) if present.limit else 0.0
    if flat and target:
        # Autoscaling measures utilization against the limit, or the reservation if there is no limit.
        limit, reservation = (max(limit, p95 / target), reservation) if limit else (0.0, p95 / min(target, 1))
    grown = [
        max(now, min(most, _rounded(wanted, STEPS[resource])))
        for now, wanted in ((present.reservation, reservation), (present.limit, limit))
    ]
    reasons = [reason for reason in (at_limit, flat) if reason]
    if max(reservation, limit) > most:
        reasons.append(f"it needs more than the largest node's {amount(resource, most)}")
    return SizeAdvice(resource, present, ResourceSize(*grown), tuple(reasons), p95, peak)


def amount(resource: str, value: float) -> str:
    """Format cores or bytes for display."""
    return f"{value:.3g} cores" if resource == "cpu" else f"{value / MIB:.0f} MiB"


def _clock_time(utc: float) -> str:
    return f"{datetime.fromtimestamp(utc, UTC):%H:%M}"


def _rounded(value: float, step: float) -> float:
    return round(math.ceil(value / step - 1e-9) * step, 3)


def _throttled(periods: Sequence[UsagePeriod], present: ResourceSize) -> tuple[str, float]:
    """Describe CPU throttling, and return the highest limit at which it occurred."""
    found = [period for period in periods if period.throttled >= THROTTLED_SHARE]
    if (
        not present.limit
        or sum(period.throttled * period.task_seconds for period in found) < THROTTLED_SECONDS
    ):
        return "", 0.0
    worst = max(found, key=lambda period: period.throttled)
    return (
        f"its tasks were throttled in {counted(len(found), 'five-minute period')}, peaking at "
        f"{min(1.0, worst.throttled):.0%} of the time at {_clock_time(worst.start)}"
    ), max(period.cpu_limit for period in found)


def _killed(periods: Sequence[UsagePeriod], present: ResourceSize) -> tuple[str, float]:
    """Describe OOM kills, and return the highest limit at which they occurred, even if since lowered."""
    found = [
        period for period in periods if period.oom_kills and bool(period.memory_limit) == bool(present.limit)
    ]
    if not found:
        return "", 0.0
    kills = sum(period.oom_kills for period in found)
    last = max(period.start for period in found)
    cause = "" if present.limit else " because the node ran out of memory"
    return (
        f"the kernel OOM-killed {kills:.0f} process{'es' if kills != 1 else ''}{cause}, most recently in the "
        f"five minutes from {_clock_time(last)}"
    ), max(period.memory_limit for period in found)


def _high_load(present: ResourceSize, target: float | None) -> float:
    """Return the per-task load above which more replicas are expected to help."""
    if target and (allowance := present.limit or present.reservation):
        return allowance * target * (1 + TOLERANCE)
    return present.reservation or present.limit * (1 - TOLERANCE) or math.inf


def _flat_load(resource: str, periods: Sequence[UsagePeriod], high: float) -> str:
    """Describe the latest scale-up that did not reduce a high per-task load.

    Constant load is not enough evidence, because working autoscaling also keeps per-task load constant.
    """
    totals: dict[int, UsagePeriod] = {}
    for period in periods:
        totals[period.start] = add_periods(totals[period.start], period) if period.start in totals else period
    load = {start: getattr(period, f"{resource}_mean") for start, period in totals.items()}
    replicas = {start: period.task_seconds / PERIOD_SECONDS for start, period in totals.items()}
    for after in sorted(totals, reverse=True):
        # The next period confirms that the load persists, and the previous one rules out service startup.
        before = after
        lasts = load.get(after + PERIOD_SECONDS, 0) > high
        while lasts and load[before] > high and before - PERIOD_SECONDS in totals:
            grew = replicas[after] >= max(replicas[before] * MORE_REPLICAS, replicas[before] + 1 - TOLERANCE)
            if grew and min(load[after], load[after + PERIOD_SECONDS]) >= load[before] * (1 - TOLERANCE):
                return (
                    f"from {_clock_time(before)} to {_clock_time(after)} its replicas went from "
                    f"{replicas[before]:.0f} to {replicas[after]:.0f}, and the load of each from "
                    f"{amount(resource, load[before])} to {amount(resource, load[after])}"
                )
            before -= PERIOD_SECONDS
    return ""
