"""Samples: how much each task uses, as a node's sampler writes it and the leader reads it.

`GET /metrics` on SAMPLES_PORT answers in Prometheus's text format, with the series named here. The leader
adds a `SampleQuestion` as the query, because a worker's engine does not show the labels of services.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import parse_qs, urlencode

SAMPLE_SECONDS = 15.0
"""Between two samples."""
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
"""Without a space or a line break, so that it cannot end the request that it stands in."""


@dataclass(frozen=True)
class TaskSample:
    """The load of one task; None is not known.

    `cpu`: cores in use since the sample before. `memory`: bytes in use, without the file cache that the
    kernel would drop first. `metric`: the service's own, per second if it is a rate. `age`: seconds since the
    container started. `throttled`: the share of the scheduler's periods in which it met its CPU limit.
    """

    cpu: float | None = None
    memory: float | None = None
    metric: float | None = None
    age: float | None = None
    throttled: float | None = None


@dataclass(frozen=True)
class OwnMetric:
    """A metric that each task of a service exposes as Prometheus text; all series of the name are added.

    `kind` is `rate` for a counter and `value` for a gauge. Raises ValueError for what cannot be asked.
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
class SampleQuestion:
    """The leader's request for a new sample. It asks every `seconds`; `metrics` are by service id."""

    seconds: float = SAMPLE_SECONDS
    metrics: Mapping[str, OwnMetric] = field(default_factory=dict)

    @property
    def path(self) -> str:
        """Path and query of the request."""
        words = [f"{key} {one.port} {one.path} {one.name} {one.kind}" for key, one in self.metrics.items()]
        return f"{METRICS_PATH}?{urlencode({'seconds': self.seconds, 'metric': words}, doseq=True)}"


def read_question(query: str) -> SampleQuestion:
    """Returns the question in a query, or raises ValueError. Keys of a newer leader are ignored."""
    keys = parse_qs(query)
    seconds = float(keys.get("seconds", [SAMPLE_SECONDS])[0])
    if not 0 < seconds <= 4 * SAMPLE_SECONDS:
        raise ValueError(
            f"invalid seconds={seconds:g}: expected a value above 0 and at most {4 * SAMPLE_SECONDS:g}"
        )
    metrics = {}
    for words in keys.get("metric", ()):
        service, port, path, name, kind = words.split(" ")
        metrics[service] = OwnMetric(int(port), path, name, kind)
    return SampleQuestion(seconds, metrics)
