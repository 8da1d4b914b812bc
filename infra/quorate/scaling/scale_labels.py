"""Parse a service's `quorate.scale.*` labels into an autoscaling rule."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Literal, TypeVar

from quorate.contract.labels import LABEL_SCALE
from quorate.errors import UsageError
from quorate.scaling.schedule import ScheduleEntry, entry_in_force, read_count, read_duration, read_schedule

T = TypeVar("T")

KEYS = ("min", "max", "cpu", "memory", "metric", "schedule", "down-window")
DOWN_WINDOW_SECONDS = 300
WINDOW_BOUNDS = (30, 86_400)
"""A window spans at least two samples, because the first one after a change includes earlier load."""
MAX_PERCENT = 1000  # a task may use more than it reserves
METRIC_EXAMPLE = "http://:9100/metrics requests_total rate 50"
METRIC = re.compile(
    r"http://:(?P<port>[0-9]{1,5})(?P<path>/[!-~]{0,200})? +(?P<name>[a-zA-Z_:][a-zA-Z0-9_:]{0,200})"
    r" +(?P<kind>rate|value) +(?P<target>[0-9.eE+-]{1,30})"
)


class InvalidLabel(UsageError):
    """A scale label is invalid. The message includes its name, its value and the requirement."""

    def __init__(self, key: str, value: str | None, bound: str) -> None:
        found = "is missing" if value is None else f"is {value!r:.80}"
        super().__init__(f"label {LABEL_SCALE}{repr(key)[1:-1]:.40} {found}: {bound}")


@dataclass(frozen=True)
class MetricSignal:
    """A metric that each task exposes at `port` and `path`, and its `target` per replica.

    `rate` is a counter's increase per second, and `value` is a gauge's current value.
    """

    port: int
    path: str
    name: str
    kind: Literal["rate", "value"]
    target: float


@dataclass(frozen=True)
class ReplicaBounds:
    """The effective replica limits, and the schedule entry that sets them, if any."""

    minimum: int
    maximum: int
    entry: str = ""


@dataclass(frozen=True)
class ScaleRule:
    """A service's scaling rule. `cpu` and `memory` are fractions, and `down_window` is in seconds."""

    minimum: int
    maximum: int
    cpu: float | None = None
    memory: float | None = None
    metric: MetricSignal | None = None
    schedule: tuple[ScheduleEntry, ...] = ()
    down_window: int = DOWN_WINDOW_SECONDS

    @property
    def targets(self) -> dict[str, float]:
        """The target of one replica, by signal: `cpu`, `memory`, `metric`."""
        given = {"cpu": self.cpu, "memory": self.memory, "metric": self.metric and self.metric.target}
        return {signal: target for signal, target in given.items() if target}

    def bounds_at(self, utc: float) -> ReplicaBounds:
        """Return the replica limits at a Unix time."""
        return self.bounds_under(entry_in_force(self.schedule, utc))

    def bounds_under(self, entry: ScheduleEntry | None) -> ReplicaBounds:
        """Return the limits under a schedule entry. An entry with only `max` also caps the minimum."""
        if entry is None:
            return ReplicaBounds(self.minimum, self.maximum)
        maximum = self.maximum if entry.maximum is None else entry.maximum
        minimum = min(self.minimum, maximum) if entry.minimum is None else entry.minimum
        return ReplicaBounds(minimum, maximum, entry.text)


def scale_labels(labels: Mapping[str, str]) -> dict[str, str]:
    """Return a service's scale labels without their prefix."""
    return {
        key.removeprefix(LABEL_SCALE): value for key, value in labels.items() if key.startswith(LABEL_SCALE)
    }


def read_rule(labels: Mapping[str, str]) -> ScaleRule:
    """Parse unprefixed labels into a rule. Raise InvalidLabel for the first invalid one."""

    def read(key: str, reader: Callable[[str], T], default: T) -> T:
        try:
            return reader(labels[key].strip()) if key in labels else default
        except ValueError as error:
            raise InvalidLabel(key, labels[key], str(error)) from None

    for key in sorted(labels.keys() - set(KEYS)):
        near = "".join(f" (did you mean {match}?)" for match in get_close_matches(key, KEYS, n=1))
        raise InvalidLabel(key, labels[key], f"unknown label{near}; expected one of {', '.join(KEYS)}")
    if "max" not in labels:
        raise InvalidLabel("max", None, "autoscaling requires a maximum replica count")
    rule = ScaleRule(
        minimum=read("min", read_count, 1),
        maximum=read("max", read_count, 0),
        cpu=read("cpu", _read_share, None),
        memory=read("memory", _read_share, None),
        metric=read("metric", read_metric, None),
        schedule=read("schedule", read_schedule, ()),
        down_window=read(
            "down-window", lambda text: read_duration(text, *WINDOW_BOUNDS), DOWN_WINDOW_SECONDS
        ),
    )
    _check_bounds(rule, labels)
    return rule


def read_metric(text: str) -> MetricSignal:
    """Parse the `metric` label. Raise ValueError if it is invalid."""
    found = METRIC.fullmatch(text.strip())
    if found is None:
        raise ValueError(
            "expected a URL without a host, a metric name, rate or value, and a target, such as "
            f"'{METRIC_EXAMPLE}'"
        )
    if not 1 <= int(found["port"]) <= 65_535:
        raise ValueError("expected a port from 1 to 65535")
    try:
        target = float(found["target"])
    except ValueError:
        target = math.nan
    if not 1e-9 <= target <= 1e18:
        raise ValueError("expected a target from 1e-9 to 1e18")
    kind: Literal["rate", "value"] = "rate" if found["kind"] == "rate" else "value"
    return MetricSignal(int(found["port"]), found["path"] or "/", found["name"], kind, target)


def _read_share(text: str) -> float:
    found = re.fullmatch(r"([0-9]{1,4}(?:\.[0-9]{1,6})?) ?%", text)
    if found is None or not 1 <= float(found[1]) <= MAX_PERCENT:
        raise ValueError(f"expected a percentage from 1% to {MAX_PERCENT}%, including the percent sign")
    return float(found[1]) / 100


def _check_bounds(rule: ScaleRule, labels: Mapping[str, str]) -> None:
    if rule.maximum < max(1, rule.minimum):
        limit = f"at least {LABEL_SCALE}min ({rule.minimum})" if rule.minimum > 1 else "at least 1"
        raise InvalidLabel("max", labels["max"], f"expected {limit}")
    scheduled = [rule.bounds_under(entry) for entry in rule.schedule]
    for bounds in scheduled:
        if bounds.minimum > bounds.maximum:
            text = f"min={bounds.minimum} exceeds the max of {bounds.maximum} at that time"
            raise InvalidLabel("schedule", bounds.entry, text)
    # A service without tasks produces no samples, so only a schedule can scale it up from zero.
    ends = len(rule.schedule) <= 1 or any(entry.seconds for entry in rule.schedule)
    if not any(bounds.minimum for bounds in scheduled) and not (ends and rule.minimum):
        key = "schedule" if rule.minimum else "min"
        text = "scaling to zero requires a schedule that raises min to 1 or more: load cannot scale up from 0"
        raise InvalidLabel(key, labels[key], text)
