"""Decides how many replicas a service has now, from its rule, its tasks' load and the last minutes. Pure.

The formula and its windows are those of Kubernetes' Horizontal Pod Autoscaler: `ceil(n * metric / target)`,
the largest over all signals, with a tolerance. Up goes at once, down by the highest recommendation of a
window. docs/guides/autoscaling.md has the source.

A decision may be asked for at any moment, also twice with the same samples: it never adds to itself.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.scaling.scale_labels import ReplicaBounds, ScaleRule
from quorate.scaling.schedule import MOST_REPLICAS

TOLERANCE = 0.1
DOUBLING_SECONDS = 15.0
IDLE = 0.01
"""Of one replica's target: a service with less load than this may go to zero, where its schedule allows."""
ROUNDING = 1e-9  # 3 * 0.1 / 0.1 is a little more than 3, and is not to ask for a fourth replica


@dataclass(frozen=True)
class TaskLoad:
    """One running task's samples by signal, in the unit of the signal's target; some or all may be missing.

    `young`: it is within its start period, in which its load says nothing.
    """

    samples: Mapping[str, float] = field(default_factory=dict)
    young: bool = False


@dataclass(frozen=True)
class ScaleHistory:
    """The past that a decision needs, as pairs of a moment in seconds and a number of replicas.

    `recommended`: the recommendations of the window that no later one reaches, so the highest is the first.
    It is empty before the first decision. `raised_from`: the counts that were raised lately.
    """

    recommended: tuple[tuple[float, int], ...] = ()
    raised_from: tuple[tuple[float, int], ...] = ()


@dataclass(frozen=True)
class Recommendation:
    """The replicas that the load alone asks for, and the numbers behind that in words."""

    replicas: int
    reason: str


@dataclass(frozen=True)
class ReplicaDecision:
    """The count that a service is to have, and why. `again_at`: when the same samples would raise it more."""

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
    """Return the count for a service that has `replicas` now, of which `tasks` run.

    `now` is of the history's clock; `utc`, in seconds since 1970, is for the schedule.
    """
    bounds = rule.bounds_at(utc)
    if not rule.targets:
        # Nothing is measured, so there is nothing to wait for: a schedule alone sets the count.
        wanted = bounds.minimum if rule.schedule else replicas
        count, held = _within(wanted, bounds)
        plain = f"min is {count}{_since(bounds)}" if rule.schedule else "it is within min and max"
        return ReplicaDecision(count, f"no load target is set: {held or plain}", ScaleHistory())
    recommendation = recommend(rule, replicas, tasks)
    history = _remember(history, rule, replicas, recommendation.replicas, now)
    wanted, held, again_at = recommendation.replicas, "", math.inf
    if wanted > replicas:
        at, before = min(history.raised_from, default=(now, replicas))
        most = max(replicas, 2 * min(before, replicas))
        if most < min(wanted, bounds.maximum):
            wanted, held = most, f"the count can at most double every {DOUBLING_SECONDS:.0f} s"
            again_at = at + DOUBLING_SECONDS
    elif wanted < replicas:
        at, highest = history.recommended[0]
        if highest > wanted:
            wanted, left = min(replicas, highest), at + rule.down_window - now
            held = f"the {rule.down_window} s down-window keeps the count at {wanted} for {left:.0f} s"
    count, bounded = _within(wanted, bounds)
    if count > replicas:
        history = replace(history, raised_from=(*history.raised_from, (now, replicas)))
    reason = "; ".join(filter(None, (recommendation.reason, bounded or held)))
    return ReplicaDecision(count, reason, history, again_at)


def recommend(rule: ScaleRule, replicas: int, tasks: Sequence[TaskLoad]) -> Recommendation:
    """Return the largest recommendation over the rule's signals, of which there is one at least.

    A signal without any sample recommends the present count: the others can raise that, and not lower it.
    """
    found = [_by_signal(rule, signal, replicas, tasks) for signal in rule.targets]
    return max(found, key=lambda one: one.replicas)


def _by_signal(rule: ScaleRule, signal: str, replicas: int, tasks: Sequence[TaskLoad]) -> Recommendation:
    target = rule.targets[signal]
    name = rule.metric.name if rule.metric and signal == "metric" else signal
    young = sum(task.young for task in tasks)
    samples = [task.samples[signal] for task in tasks if not task.young and signal in task.samples]
    if not samples:
        why = "no task is running" if not tasks else "its tasks are starting" if young == len(tasks) else ""
        return Recommendation(replicas, f"no sample of {name}{why and f' because {why}'}: no change")
    missing = len(tasks) - young - len(samples)
    # However absurd a sample is, the sum stays a number.
    needed = sum(min(sample / target, MOST_REPLICAS) for sample in samples)
    ratio = needed / len(samples)
    found = f"{name} is {_shown(rule, signal, ratio * target)} (target {_shown(rule, signal, target)})"
    found += f" on {len(samples)} task{'s' * (len(samples) != 1)}"
    if young:
        found += f", {young} starting"
    if missing:
        found += f", {missing} without a sample assumed {'idle' if ratio > 1 else 'on target'}"
    if ratio > 1:
        # Tasks that start, or wait for a node, will take their part: none is asked for a second time.
        wanted = math.ceil(needed - ROUNDING) if needed > replicas * (1 + TOLERANCE) + ROUNDING else replicas
    else:
        # A young task is left out of the mean, and still serves its part of the load.
        needed += missing + young * ratio
        fewer = needed < len(tasks) * (1 - TOLERANCE) - ROUNDING
        wanted = min(replicas, math.ceil(needed - ROUNDING) if needed >= IDLE else 0) if fewer else replicas
    if wanted != replicas:
        return Recommendation(wanted, f"{found}: needs {wanted}")
    within = abs(ratio - 1) <= TOLERANCE + ROUNDING
    return Recommendation(wanted, f"{found}: {f'within {TOLERANCE:.0%}' if within else f'keeping {wanted}'}")


def _remember(history: ScaleHistory, rule: ScaleRule, replicas: int, wanted: int, now: float) -> ScaleHistory:
    # Nobody knows what was needed before the first look: the count that is found stands for it, and so a new
    # leader goes down only after one full window.
    former = history.recommended or ((now, replicas),)
    higher = [(at, count) for at, count in former if count > wanted and now - at < rule.down_window]
    lately = [(at, count) for at, count in history.raised_from if now - at < DOUBLING_SECONDS]
    return ScaleHistory((*higher, (now, wanted)), tuple(lately))


def _within(wanted: int, bounds: ReplicaBounds) -> tuple[int, str]:
    """Return the nearest count within the bounds, and which of them held it, if one did."""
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
