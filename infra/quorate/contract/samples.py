"""Task resource usage, as a node's sampler serves it to the leader.

`GET /metrics` on SAMPLES_PORT returns these series in the Prometheus text format. The leader sends a
`SampleQuery` as the query string, because a worker's engine does not expose service labels.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import parse_qs, urlencode

SAMPLE_SECONDS = 15.0
"""The sampling interval."""
METRICS_PATH = "/metrics"

SERIES_CPU = "quorate_task_cpu_cores"
SERIES_CPU_TOTAL = "quorate_task_cpu_seconds_total"
SERIES_THROTTLED = "quorate_task_cpu_throttled_ratio"
SERIES_MEMORY = "quorate_task_memory_bytes"
SERIES_AGE = "quorate_task_age_seconds"
SERIES_METRIC = "quorate_task_metric"
SERIES_METRIC_ERROR = "quorate_task_metric_error"

METRIC_NAME = re.compile(r"[a-zA-Z_:][a-zA-Z0-9_:]*")
METRIC_PATH = re.compile(r"/[!-~]*")
"""Excludes spaces and line breaks, which would allow injection into the HTTP request."""


@dataclass(frozen=True)
class TaskSample:
    """The load of one task. None means unknown.

    `cpu` is the cores used since the previous sample. `memory` is in bytes and excludes inactive file cache.
    `metric` is the custom metric, per second for a rate. `age` is the container's age in seconds. `throttled`
    is the fraction of scheduler periods in which it reached its CPU limit.
    """

    cpu: float | None = None
    memory: float | None = None
    metric: float | None = None
    age: float | None = None
    throttled: float | None = None


@dataclass(frozen=True)
class OwnMetric:
    """A custom Prometheus metric that each task exposes. All series with the name are summed.

    `kind` is `rate` for a counter and `value` for a gauge. Raises ValueError for invalid fields.
    """

    port: int
    path: str
    name: str
    kind: str

    def __post_init__(self) -> None:
        well_formed = METRIC_PATH.fullmatch(self.path) and METRIC_NAME.fullmatch(self.name)
        if not (well_formed and 1 <= self.port <= 65_535 and self.kind in {"rate", "value"}):
            raise ValueError(f"invalid port, path, name or kind in {self!r:.200}")


@dataclass(frozen=True)
class SampleQuery:
    """The leader's request for a sample. `seconds` is its poll interval; `metrics` is by service ID."""

    seconds: float = SAMPLE_SECONDS
    metrics: Mapping[str, OwnMetric] = field(default_factory=dict)

    @property
    def path(self) -> str:
        """Path and query of the request."""
        parts = [
            f"{key} {metric.port} {metric.path} {metric.name} {metric.kind}"
            for key, metric in self.metrics.items()
        ]
        return f"{METRICS_PATH}?{urlencode({'seconds': self.seconds, 'metric': parts}, doseq=True)}"


def read_sample_query(query: str) -> SampleQuery:
    """Parse a query string, ignoring unknown keys. Raises ValueError if it is invalid."""
    keys = parse_qs(query)
    seconds = float(keys.get("seconds", [SAMPLE_SECONDS])[0])
    if not 0 < seconds <= 4 * SAMPLE_SECONDS:
        raise ValueError(
            f"invalid seconds={seconds:g}: expected a value above 0 and at most {4 * SAMPLE_SECONDS:g}"
        )
    metrics = {}
    for fields in keys.get("metric", ()):
        service, port, path, name, kind = fields.split(" ")
        metrics[service] = OwnMetric(int(port), path, name, kind)
    return SampleQuery(seconds, metrics)
