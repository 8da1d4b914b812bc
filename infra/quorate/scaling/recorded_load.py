"""Read historical load from `quorate cluster scaling --record` or a Prometheus range query."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.contract.scaling_reports import LAST_SECOND, ScaledPool, ScaledService, ScalingReport
from quorate.errors import Unknown, UsageError

SERVICE_LABELS = ("service", "container_label_com_docker_swarm_service_name", "service_name", "job")
"""Labels that identify the service of a series, in order of preference."""
UNNAMED = "service"


@dataclass(frozen=True)
class LoadPoint:
    """A service's total load by signal, as in `ScaledService`, at Unix time `at`.

    `replicas` is the replica count at that time, if known.
    """

    at: float
    load: Mapping[str, float]
    replicas: int | None = None


@dataclass(frozen=True)
class RecordedService:
    """A service's load in chronological order, with its latest labels and per-task reservations."""

    name: str
    points: tuple[LoadPoint, ...]
    labels: Mapping[str, str] = field(default_factory=dict)
    cpus: float = 0.0
    memory: int = 0


@dataclass(frozen=True)
class Recording:
    """Recorded services, (time, active node count) pairs, and the latest state of each pool.

    `skipped` counts unreadable lines, such as one truncated when the recorder was killed.
    """

    services: tuple[RecordedService, ...]
    nodes: tuple[tuple[float, int], ...] = ()
    pools: tuple[ScaledPool, ...] = ()
    skipped: int = 0


def read_recording(lines: Iterable[str]) -> Recording:
    """Parse one report per line. Reports may be unordered or duplicated."""
    points: dict[str, dict[float, LoadPoint]] = defaultdict(dict)
    last: dict[str, tuple[float, RecordedService]] = {}
    nodes: dict[float, int] = {}
    pools: tuple[ScaledPool, ...] = ()
    skipped = 0
    newest = -math.inf
    for line in filter(str.strip, lines):
        try:
            report = ScalingReport.from_json(line)
        except (Unknown, RecursionError):
            skipped += 1
            continue
        nodes[report.at] = report.nodes
        if report.at >= newest:
            newest = report.at
            pools = report.pools
        for service in map(_trimmed, report.services):
            points[service.name][report.at] = LoadPoint(report.at, service.load, service.replicas)
            if service.name not in last or report.at >= last[service.name][0]:
                last[service.name] = (
                    report.at,
                    RecordedService(service.name, (), service.labels, service.cpus, service.memory),
                )
    services = tuple(
        RecordedService(name, _in_order(points[name]), service.labels, service.cpus, service.memory)
        for name, (_, service) in sorted(last.items())
    )
    return Recording(services, tuple(sorted(nodes.items())), pools, skipped)


def read_range_query(answer: Any, signal: str, allowance: float = 1.0) -> Recording:
    """Parse a Prometheus `/api/v1/query_range` response. Raise UsageError if it is invalid.

    The series of each service are summed and divided by `allowance`, the value that represents 100% for one
    task. Non-finite values are treated as missing samples.
    """
    totals: dict[str, dict[float, float]] = defaultdict(lambda: defaultdict(float))
    try:
        if answer["status"] != "success":
            raise ValueError(f"Prometheus reported {answer.get('error')!r:.200}")
        if answer["data"]["resultType"] != "matrix":
            raise ValueError(f"expected resultType matrix, got {answer['data']['resultType']!r:.40}")
        for series in answer["data"]["result"]:
            name = next((series["metric"][key] for key in SERVICE_LABELS if key in series["metric"]), UNNAMED)
            name = "".join(filter(str.isprintable, str(name))).strip()
            for at, value in series["values"]:
                if not 0 <= float(at) < LAST_SECOND:
                    raise ValueError(f"invalid Unix timestamp {at!r:.40}")
                if 0 <= float(value) < math.inf:
                    totals[name][float(at)] += min(float(value) / allowance, 1e30)
    except (AttributeError, LookupError, TypeError, ValueError, OverflowError) as error:
        text = f"missing key {error}" if isinstance(error, KeyError) else error
        raise UsageError(f"invalid Prometheus /api/v1/query_range response: {text}") from None
    return Recording(
        tuple(
            RecordedService(name, tuple(LoadPoint(at, {signal: load}) for at, load in sorted(loads.items())))
            for name, loads in sorted(totals.items())
        )
    )


def _trimmed(service: ScaledService) -> ScaledService:
    """Remove surrounding spaces, which would split a service's history or hide a signal."""
    return replace(
        service,
        name=service.name.strip(),
        labels={key.strip(): value.strip() for key, value in service.labels.items()},
        load={signal.strip(): load for signal, load in service.load.items()},
    )


def _in_order(points: Mapping[float, LoadPoint]) -> tuple[LoadPoint, ...]:
    return tuple(points[at] for at in sorted(points))
