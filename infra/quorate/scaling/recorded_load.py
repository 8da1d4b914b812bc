"""Reads load of the past: a file of `quorate cluster scaling --record`, or a range query's JSON."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.contract.scaling_reports import LAST_SECOND, ScaledPool, read_scaling_report
from quorate.errors import Unknown, UsageError

SERVICE_LABELS = ("service", "container_label_com_docker_swarm_service_name", "service_name", "job")
"""By which a series names its service: the samplers' own label first, then cAdvisor's."""
UNNAMED = "service"


@dataclass(frozen=True)
class LoadPoint:
    """A service's whole load by signal, as in `ScaledService`, at `at` in seconds since 1970.

    `replicas`: the count that it had then, if that is known.
    """

    at: float
    load: Mapping[str, float]
    replicas: int | None = None


@dataclass(frozen=True)
class RecordedService:
    """One service's points in the order of time, with its last labels and what one task reserves."""

    name: str
    points: tuple[LoadPoint, ...]
    labels: Mapping[str, str] = field(default_factory=dict)
    cpus: float = 0.0
    memory: int = 0


@dataclass(frozen=True)
class Recording:
    """Services, pairs of a time and the nodes that took tasks then, and the pools as they were last.

    `skipped`: lines that could not be read, such as the last one of a recorder that was killed.
    """

    services: tuple[RecordedService, ...]
    nodes: tuple[tuple[float, int], ...] = ()
    pools: tuple[ScaledPool, ...] = ()
    skipped: int = 0


def read_recording(lines: Iterable[str]) -> Recording:
    """Return what these lines hold, one report each; they may come in any order, and twice."""
    points: dict[str, dict[float, LoadPoint]] = defaultdict(dict)
    last: dict[str, tuple[float, RecordedService]] = {}
    nodes: dict[float, int] = {}
    pools: tuple[ScaledPool, ...] = ()
    skipped, newest = 0, -math.inf
    for line in filter(str.strip, lines):
        try:
            report = read_scaling_report(line)
        except (Unknown, RecursionError):
            skipped += 1
            continue
        nodes[report.at] = report.nodes
        if report.at >= newest:
            newest, pools = report.at, report.pools
        for one in report.services:
            points[one.name][report.at] = LoadPoint(report.at, one.load, one.replicas)
            if one.name not in last or report.at >= last[one.name][0]:
                last[one.name] = report.at, RecordedService(one.name, (), one.labels, one.cpus, one.memory)
    services = tuple(
        RecordedService(name, _in_order(points[name]), one.labels, one.cpus, one.memory)
        for name, (_, one) in sorted(last.items())
    )
    return Recording(services, tuple(sorted(nodes.items())), pools, skipped)


def read_range_query(answer: Any, signal: str, allowance: float = 1.0) -> Recording:
    """Return the load in Prometheus's answer to `/api/v1/query_range`; UsageError if it is none.

    All series of one service are added, and divided by `allowance`: what is 100 % for one task, in the
    query's unit. A value that is no finite number is a missing sample.
    """
    totals: dict[str, dict[float, float]] = defaultdict(lambda: defaultdict(float))
    try:
        if answer["status"] != "success":
            raise ValueError(f"Prometheus reported {answer.get('error')!r:.200}")
        if answer["data"]["resultType"] != "matrix":
            raise ValueError(f"expected resultType matrix, got {answer['data']['resultType']!r:.40}")
        for series in answer["data"]["result"]:
            name = next((series["metric"][key] for key in SERVICE_LABELS if key in series["metric"]), UNNAMED)
            name = "".join(filter(str.isprintable, str(name)))
            for at, value in series["values"]:
                if not 0 <= float(at) < LAST_SECOND:
                    raise ValueError(f"invalid Unix timestamp {at!r:.40}")
                if 0 <= float(value) < math.inf:
                    totals[name][float(at)] += min(float(value) / allowance, 1e30)
    except (AttributeError, LookupError, TypeError, ValueError, OverflowError) as error:
        said = f"missing key {error}" if isinstance(error, KeyError) else error
        raise UsageError(f"invalid Prometheus /api/v1/query_range response: {said}") from None
    return Recording(
        tuple(
            RecordedService(name, tuple(LoadPoint(at, {signal: load}) for at, load in sorted(loads.items())))
            for name, loads in sorted(totals.items())
        )
    )


def _in_order(points: Mapping[float, LoadPoint]) -> tuple[LoadPoint, ...]:
    return tuple(points[at] for at in sorted(points))
