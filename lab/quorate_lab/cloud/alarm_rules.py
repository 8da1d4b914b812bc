"""Evaluate an alarm on a single metric.

Sources: "Configuring how CloudWatch alarms treat missing data" (CloudWatch User Guide), and PutMetricAlarm's
model for sliding windows and warm-up periods.
"""

from __future__ import annotations

import operator
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from statistics import fmean
from typing import Any

EXTRA_PERIODS = 5
"""How far the evaluation range exceeds the evaluation periods. AWS does not document the number."""
STATISTICS: dict[str, Callable[[list[float]], float]] = {
    "Minimum": min,
    "Maximum": max,
    "Average": fmean,
    "Sum": sum,
    "SampleCount": len,
}
COMPARISONS = {
    "LessThanThreshold": operator.lt,
    "LessThanOrEqualToThreshold": operator.le,
    "GreaterThanThreshold": operator.gt,
    "GreaterThanOrEqualToThreshold": operator.ge,
}


def next_state(points: Sequence[bool | None], periods: int, needed: int, missing: str, state: str) -> str:
    """Return a CloudWatch alarm's next state, given its recent data points.

    `points` tells whether each period of the range breaches, newest first. None is a missing point.
    """
    real = [point for point in points if point is not None][:periods]
    breaching = sum(real) + (periods - len(real) if missing == "breaching" else 0)
    if breaching >= needed:
        return "ALARM"
    if missing in {"breaching", "notBreaching"} or not all(real):
        return "OK"
    if missing == "ignore":
        return state
    if not real:
        return "INSUFFICIENT_DATA"
    # Too few points, all breaching: the alarm fires only once the first of them is old enough.
    return "ALARM" if any(points[needed - 1 :]) else state


@dataclass
class Evaluation:
    """Tracks a CloudWatch alarm's state over time. `alarm` has the parameters of PutMetricAlarm."""

    alarm: Mapping[str, Any]
    created: float
    state: str = "INSUFFICIENT_DATA"
    history: list[tuple[float, str, str]] = field(default_factory=list)
    """The time, old state and new state of each transition."""
    _elapsed: int = 0
    _warm: bool = False

    def advance(self, samples: Sequence[tuple[float, float]], now: float) -> None:
        """Update the alarm's state with all evaluations due by `now`. `samples` are (time, value) pairs."""
        alarm = self.alarm
        periods = self.alarm["EvaluationPeriods"]
        step = 10 if alarm["Period"] < 60 else 60
        warm_up = alarm.get("WarmUpConfiguration", {})
        while (at := self.created + self._elapsed + step) <= now:
            self._elapsed += step
            points = self._points(samples, at)
            early = None not in points[:periods] and not warm_up.get(
                "OnlyStartEvaluatingAfterWarmUpPeriodEnds"
            )
            self._warm |= early or self._elapsed >= 60 * warm_up.get("WarmUpPeriodDurationInMinutes", 0)
            needed = alarm.get("DatapointsToAlarm", periods)
            missing = alarm.get("TreatMissingData", "missing")
            state = next_state(points, periods, needed, missing, self.state)
            if self._warm and state != self.state:
                self.history.append((at, self.state, state))
                self.state = state

    def _points(self, samples: Sequence[tuple[float, float]], now: float) -> list[bool | None]:
        alarm = self.alarm
        by_age = defaultdict(list)
        for at, value in samples:
            by_age[(now - at) // alarm["Period"]].append(value)
        statistic = STATISTICS[alarm["Statistic"]]
        breaches = COMPARISONS[alarm["ComparisonOperator"]]
        return [
            breaches(statistic(by_age[age]), alarm["Threshold"]) if age in by_age else None
            for age in range(alarm["EvaluationPeriods"] + EXTRA_PERIODS)
        ]
