"""Replay scaling decisions over recorded load on a virtual clock, to evaluate different labels.

Tasks share the load evenly, and a new task serves from the next sample. Load is used as recorded, so it
understates demand wherever a CPU limit capped it.
"""

from __future__ import annotations

import statistics
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from quorate.contract.scaling_reports import SCALING_SECONDS, STALE_SECONDS, ScaledPool
from quorate.errors import UsageError
from quorate.placement.inputs import NodeInfo, Service
from quorate.placement.sizing import nodes_needed
from quorate.scaling.recorded_load import LoadPoint, RecordedService
from quorate.scaling.replica_count import TOLERANCE, ScaleHistory, TaskLoad, decide_replicas
from quorate.scaling.scale_labels import ScaleRule

MAX_DAYS = 92  # per replay, at 5,760 decisions per day


@dataclass(frozen=True)
class ReplayStep:
    """A decision to scale from `before` to `replicas` at Unix time `at`.

    `recorded`: the actual replica count at that time.
    `needed`: the replicas required to keep the highest signal on target, or None without a sample.
    """

    at: float
    needed: float | None
    before: int
    replicas: int
    recorded: int | None
    reason: str


@dataclass(frozen=True)
class ServiceReplay:
    """One service's decisions under `rule`, SCALING_SECONDS apart except where the record has a gap."""

    service: RecordedService
    rule: ScaleRule
    steps: tuple[ReplayStep, ...]

    @property
    def changes(self) -> list[ReplayStep]:
        return [step for step in self.steps if step.replicas != step.before]

    @property
    def replica_hours(self) -> float:
        return sum(step.replicas for step in self.steps) * SCALING_SECONDS / 3600

    @property
    def recorded_hours(self) -> float | None:
        """The actual replica hours, or None if the recording has no replica counts."""
        counts = [step.recorded for step in self.steps if step.recorded is not None]
        return sum(counts) * SCALING_SECONDS / 3600 if counts else None

    @property
    def overloaded_seconds(self) -> float:
        """The time for which the load was above the target, beyond the tolerance."""
        over = (step for step in self.steps if (step.needed or 0) > step.before * (1 + TOLERANCE))
        return sum(SCALING_SECONDS for _ in over)


def check_span(service: RecordedService) -> None:
    """Raise UsageError if the service's load covers more than MAX_DAYS, not counting gaps."""
    if sum(end - point.at for point, end in _periods(service.points)) > MAX_DAYS * 86_400 + SCALING_SECONDS:
        raise UsageError(
            f"service {service.name}: its load spans over {MAX_DAYS} days. Replay a shorter period"
        )


def replay_service(service: RecordedService, rule: ScaleRule) -> ServiceReplay:
    """Replay decisions from the first data point. Raise UsageError if the recording is too long."""
    check_span(service)
    first = service.points[0]
    replicas = rule.bounds_at(first.at).minimum if first.replicas is None else first.replicas
    history = ScaleHistory()
    steps: list[ReplayStep] = []
    for at, point in _samples(service.points):
        if steps and at - steps[-1].at > 2 * SCALING_SECONDS:
            history = ScaleHistory()  # demand during the gap is unknown, as for a new leader
        each = TaskLoad({signal: load / max(1, replicas) for signal, load in point.load.items()})
        decision = decide_replicas(rule, replicas, [each] * replicas, history, now=at, utc=at)
        reason = decision.reason if decision.replicas != replicas else ""
        steps.append(
            ReplayStep(at, _needed(rule, point.load), replicas, decision.replicas, point.replicas, reason)
        )
        replicas = decision.replicas
        history = decision.history
    return ServiceReplay(service, rule, tuple(steps))


def replay_nodes(replays: Sequence[ServiceReplay], pool: ScaledPool) -> tuple[tuple[float, int], ...]:
    """Return (time, node count) pairs for the nodes that the replicas' reservations need in this pool.

    Other services, headroom and the scale-in delay are not recorded, so they are ignored. The result is empty
    if no service has reservations, or if a task is too large for the pool's nodes.
    """
    node = NodeInfo("any", cpus=round(pool.node_cpus * 1e9), memory=pool.node_memory)
    changes: dict[float, list[Service]] = {}
    for replay in replays:
        service = replay.service
        for step in (replay.steps[0], *replay.changes) if service.cpus or service.memory else ():
            wanted = Service(
                service.name, service.name, step.replicas, round(service.cpus * 1e9), service.memory
            )
            changes.setdefault(step.at, []).append(wanted)
    present: dict[str, Service] = {}
    found = []
    for at, services in sorted(changes.items()):
        present |= {service.id: service for service in services}
        needed = [nodes_needed(service, list(present.values()), node) for service in present.values()]
        if None in needed:
            return ()
        found.append((at, min(pool.maximum, max(pool.minimum, *(count or 0 for count in needed)))))
    return tuple(found)


def _samples(points: Sequence[LoadPoint]) -> Iterator[tuple[float, LoadPoint]]:
    """Yield each virtual clock tick with the latest data point, skipping gaps."""
    at = points[0].at
    for point, end in _periods(points):
        at = max(at, point.at)
        while at < end:
            yield at, point
            at += SCALING_SECONDS


def _periods(points: Sequence[LoadPoint]) -> Iterator[tuple[LoadPoint, float]]:
    """Yield each data point with the time until which it applies."""
    distances = [later.at - point.at for point, later in pairwise(points)]
    usual = statistics.median_low(distances) if distances else SCALING_SECONDS
    for point, distance in zip(points, [*distances, usual], strict=True):
        yield point, point.at + (distance if distance <= max(STALE_SECONDS, 2 * usual) else usual)


def _needed(rule: ScaleRule, load: Mapping[str, float]) -> float | None:
    return max(
        (load[signal] / target for signal, target in rule.targets.items() if signal in load), default=None
    )
