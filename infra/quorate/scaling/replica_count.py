"""Compute a service's replica count from its rule, task load and recent history.

The formula and windows follow the Kubernetes Horizontal Pod Autoscaler: the maximum of `ceil(n * metric /
target)` over all signals, with a tolerance. Scale-up is immediate. Scale-down uses the highest recommendation
in a window. See docs/clusters/autoscaling.md.

Evaluating the same samples twice does not compound the result.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.plurals import counted
from quorate.scaling.scale_labels import ReplicaBounds, ScaleRule
from quorate.scaling.schedule import MAX_REPLICAS

TOLERANCE = 0.1
DOUBLING_SECONDS = 15.0
IDLE = 0.01
"""Below this fraction of one replica's target, a service can scale to zero if its schedule allows."""
ROUNDING = 1e-9  # 3 * 0.1 / 0.1 is slightly above 3, and must not round up to 4


@dataclass(frozen=True)
class TaskLoad:
    """A running task's samples by signal, in the unit of each target. Any sample may be missing.

    `young` means that the task is in its start period, so its load is not representative.
    """

    samples: Mapping[str, float] = field(default_factory=dict)
    young: bool = False


@dataclass(frozen=True)
class ScaleHistory:
    """Recent history as (time in seconds, replica count) pairs.

    `recommended`: recommendations in the window that exceed all later ones, highest first. Initially empty.
    `raised_from`: the counts before recent scale-ups.
    """

    recommended: tuple[tuple[float, int], ...] = ()
    raised_from: tuple[tuple[float, int], ...] = ()


@dataclass(frozen=True)
class Recommendation:
    """The replica count based only on load, with an explanation."""

    replicas: int
    reason: str


@dataclass(frozen=True)
class ReplicaDecision:
    """The desired replica count and its reason. `again_at` is when a rate-limited scale-up can continue."""

    replicas: int
    reason: str
    history: ScaleHistory
    again_at: float = math.inf


def decide_replicas(
    rule: ScaleRule,
    replicas: int,
    tasks: Sequence[TaskLoad],
    history: ScaleHistory,
    *,
    now: float,
    utc: float,
) -> ReplicaDecision:
    """Choose a replica count, given the current `replicas` and the running `tasks`.

    `now` uses the same clock as the history. `utc` is the Unix time for the schedule.
    """
    bounds = rule.bounds_at(utc)
    if not rule.targets:
        # Without a load target no stabilization is needed, and the schedule sets the count directly.
        wanted = bounds.minimum if rule.schedule else replicas
        count, held = _within(wanted, bounds)
        plain = f"min is {count}{_since(bounds)}" if rule.schedule else "it is within min and max"
        return ReplicaDecision(count, f"no load target is set: {held or plain}", ScaleHistory())
    recommendation = recommend(rule, replicas, tasks)
    history = _remember(history, rule, replicas, recommendation.replicas, now)
    wanted = recommendation.replicas
    held = ""
    again_at = math.inf
    if wanted > replicas:
        at, before = min(history.raised_from, default=(now, replicas))
        limit = max(replicas, 2 * min(before, replicas))
        if limit < min(wanted, bounds.maximum):
            wanted = limit
            held = f"the count can at most double every {DOUBLING_SECONDS:.0f} s"
            again_at = at + DOUBLING_SECONDS
    elif wanted < replicas:
        at, highest = history.recommended[0]
        if highest > wanted:
            wanted = min(replicas, highest)
            left = at + rule.down_window - now
            held = f"the {rule.down_window} s down-window keeps the count at {wanted} for {left:.0f} s"
    count, bounded = _within(wanted, bounds)
    if count > replicas:
        history = replace(history, raised_from=(*history.raised_from, (now, replicas)))
    reason = "; ".join(filter(None, (recommendation.reason, bounded or held)))
    return ReplicaDecision(count, reason, history, again_at)


def recommend(rule: ScaleRule, replicas: int, tasks: Sequence[TaskLoad]) -> Recommendation:
    """Return the highest recommendation across the rule's signals. At least one signal is required.

    A signal without samples recommends the current count, which prevents scale-down but not scale-up.
    """
    found = [_by_signal(rule, signal, replicas, tasks) for signal in rule.targets]
    return max(found, key=lambda recommendation: recommendation.replicas)


def _by_signal(rule: ScaleRule, signal: str, replicas: int, tasks: Sequence[TaskLoad]) -> Recommendation:
    target = rule.targets[signal]
    name = rule.metric.name if rule.metric and signal == "metric" else signal
    young = sum(task.young for task in tasks)
    samples = [task.samples[signal] for task in tasks if not task.young and signal in task.samples]
    if not samples:
        reason = (
            "no task is running" if not tasks else "its tasks are starting" if young == len(tasks) else ""
        )
        return Recommendation(replicas, f"no sample of {name}{reason and f' because {reason}'}: no change")
    missing = len(tasks) - young - len(samples)
    # Cap each sample so that the sum stays finite.
    needed = sum(min(sample / target, MAX_REPLICAS) for sample in samples)
    ratio = needed / len(samples)
    found = f"{name} is {_shown(rule, signal, ratio * target)} (target {_shown(rule, signal, target)})"
    found += f" on {counted(len(samples), 'task')}"
    if young:
        found += f", {young} starting"
    if missing:
        found += f", {missing} without a sample assumed {'idle' if ratio > 1 else 'on target'}"
    if ratio > 1:
        # Starting and pending tasks will share the load, so do not request them again.
        wanted = math.ceil(needed - ROUNDING) if needed > replicas * (1 + TOLERANCE) + ROUNDING else replicas
    else:
        # Starting tasks are excluded from the mean, but still serve part of the load.
        needed += missing + young * ratio
        fewer = needed < len(tasks) * (1 - TOLERANCE) - ROUNDING
        wanted = min(replicas, math.ceil(needed - ROUNDING) if needed >= IDLE else 0) if fewer else replicas
    if wanted != replicas:
        return Recommendation(wanted, f"{found}: needs {wanted}")
    within = abs(ratio - 1) <= TOLERANCE + ROUNDING
    return Recommendation(wanted, f"{found}: {f'within {TOLERANCE:.0%}' if within else f'keeping {wanted}'}")


def _remember(history: ScaleHistory, rule: ScaleRule, replicas: int, wanted: int, now: float) -> ScaleHistory:
    # Earlier demand is unknown, so seed the history with the current count. A new leader then scales down
    # only after a full window.
    former = history.recommended or ((now, replicas),)
    higher = [(at, count) for at, count in former if count > wanted and now - at < rule.down_window]
    lately = [(at, count) for at, count in history.raised_from if now - at < DOUBLING_SECONDS]
    return ScaleHistory((*higher, (now, wanted)), tuple(lately))


def _within(wanted: int, bounds: ReplicaBounds) -> tuple[int, str]:
    """Clamp the count to the limits, and describe the limit that applied, if any."""
    if wanted < bounds.minimum:
        return bounds.minimum, f"min is {bounds.minimum}{_since(bounds)}"
    if wanted > bounds.maximum:
        return bounds.maximum, f"max is {bounds.maximum}{_since(bounds)}"
    return wanted, ""


def _since(bounds: ReplicaBounds) -> str:
    return f" (schedule entry '{bounds.entry}')" if bounds.entry else ""


def _shown(rule: ScaleRule, signal: str, value: float) -> str:
    if rule.metric and signal == "metric":
        return f"{value:.4g}{'/s' if rule.metric.kind == 'rate' else ''}"
    return f"{value:.0%}"
