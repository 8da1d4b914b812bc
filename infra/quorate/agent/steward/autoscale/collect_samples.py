"""Collect task samples in a background thread, so that a dead node cannot block reconciliation.

Samples from a node are accepted only for tasks that Swarm assigned to that node.
"""

from __future__ import annotations

import math
import time
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from threading import Thread

from quorate.contract import samples as series
from quorate.contract.labels import LABEL_SCALE
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.contract.samples import SAMPLE_SECONDS, OwnMetric, SampleQuery, TaskSample
from quorate.scaling.scale_labels import read_metric
from quorate.swarm.metrics.pages import PageAddress
from quorate.swarm.metrics.prometheus import read_series
from quorate.swarm.metrics.scrape import fetch_pages
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

RESPONSE_SECONDS = 4.0  # total response timeout; the node has its own engine and task timeouts
MAX_BYTES = 1_000_000  # response size limit, about 1,500 tasks
# These limits are larger than any real machine.
MAX_CORES = 2048.0
MAX_MEMORY = 2.0**45
MAX_METRIC = 1e18

_MAX_REASON_CHARACTERS = 120
MAX_PROBLEMS = 20
FIELDS = {
    series.SERIES_CPU: "cpu",
    series.SERIES_MEMORY: "memory",
    series.SERIES_METRIC: "metric",
    series.SERIES_AGE: "age",
    series.SERIES_THROTTLED: "throttled",
}


@dataclass(frozen=True)
class SampleRound:
    """The result of one collection round: samples by task ID, and error messages."""

    samples: Mapping[str, TaskSample] = field(default_factory=dict)
    troubles: tuple[str, ...] = ()


class SampleCollector:
    """Collects samples every `interval` seconds. It opens no thread or socket before the first step."""

    def __init__(
        self,
        interval: float = SAMPLE_SECONDS,
        *,
        port: int = SAMPLES_PORT,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._interval = interval
        self._port = port
        self._clock = clock
        self._thread: Thread | None = None
        self._arrived = self._round = SampleRound()
        self._begun_at = self._round_at = -math.inf

    @property
    def busy(self) -> bool:
        """Whether a round is in progress or its result has not been picked up yet."""
        return self._thread is not None

    @property
    def due_in(self) -> float:
        """The seconds until the next round."""
        return max(0.0, self._begun_at + self._interval - self._clock())

    @property
    def due(self) -> bool:
        """Whether `step` would start a round. Otherwise it ignores its arguments."""
        return not self.busy and self.due_in == 0

    @property
    def troubles(self) -> tuple[str, ...]:
        return self._round.troubles

    def latest(self) -> Mapping[str, TaskSample]:
        """Return the last round's samples by task ID. They expire after two intervals."""
        age = self._clock() - self._round_at
        return self._round.samples if age <= 2 * self._interval else {}

    def step(
        self, nodes: Sequence[Node], services: Sequence[SwarmService], tasks: Sequence[ServiceTask]
    ) -> bool:
        """Start a round if one is due, without blocking. Return True once per completed round."""

        def collect() -> None:
            self._arrived = collect_round(nodes, services, tasks, self._interval, self._port)

        if self.due:
            self._arrived = SampleRound()
            self._begun_at = self._clock()
            self._thread = Thread(target=collect, name="samples", daemon=True)
            self._thread.start()
        elif self._thread is not None and not self._thread.is_alive():
            self._thread = None
            self._round = self._arrived
            self._round_at = self._begun_at
            return True
        return False


def collect_round(
    nodes: Sequence[Node],
    services: Sequence[SwarmService],
    tasks: Sequence[ServiceTask],
    interval: float = SAMPLE_SECONDS,
    port: int = SAMPLES_PORT,
) -> SampleRound:
    """Query all nodes that run tasks of these services concurrently, and wait for the responses."""
    names = {service.id: service.name for service in services}
    metrics = {}
    for service in services:
        if metric := _own_metric(service):
            metrics[service.id] = metric
    running: dict[str, dict[str, ServiceTask]] = defaultdict(dict)
    for task in tasks:
        if task.state == "running" and task.service in names:
            running[task.node][task.id] = task
    sampled_nodes = [node for node in nodes if node.id in running and not node.down]
    addresses = []
    for node in sampled_nodes:
        node_metrics = {
            task.service: metrics[task.service]
            for task in running[node.id].values()
            if task.service in metrics
        }
        addresses.append(PageAddress(node.address, port, SampleQuery(interval, node_metrics).path))
    samples: dict[str, TaskSample] = {}
    problems: list[str] = []
    for node, page in zip(sampled_nodes, fetch_pages(addresses, RESPONSE_SECONDS, MAX_BYTES), strict=True):
        if page.trouble:
            problems.append(f"cannot read samples from {node.hostname_or_id} on port {port}: {page.trouble}")
            continue
        node_samples, faults = read_samples(page.body.decode(errors="replace"), running[node.id])
        samples |= node_samples
        problems += [f"service {names[key]} on {node.hostname_or_id}: {text}" for key, text in faults.items()]
    if len(problems) > MAX_PROBLEMS:
        problems[MAX_PROBLEMS:] = [f"and {len(problems) - MAX_PROBLEMS} more sampling errors"]
    return SampleRound(samples, tuple(problems))


def read_samples(text: str, tasks: Mapping[str, ServiceTask]) -> tuple[dict[str, TaskSample], dict[str, str]]:
    """Parse a node's response into samples by task ID and errors by service ID."""
    values: dict[str, dict[str, float]] = defaultdict(dict)
    faults = {}
    for name, labels, value in read_series(text, {*FIELDS, series.SERIES_METRIC_ERROR}):
        task = tasks.get(labels.get("task", ""))
        if task is None:
            continue
        if name == series.SERIES_METRIC_ERROR:
            truncated = labels.get("reason", "")[:_MAX_REASON_CHARACTERS]
            reason = "".join(filter(str.isprintable, truncated))
            faults[task.service] = f"cannot read its metric: {reason}"
        elif 0 <= value <= _largest_plausible(FIELDS[name], task):
            values[task.id][FIELDS[name]] = value
        else:
            faults[task.service] = f"ignoring out-of-range {FIELDS[name]} sample {value:g}"
    return {task: TaskSample(**fields) for task, fields in values.items()}, faults


def _largest_plausible(signal: str, task: ServiceTask) -> float:
    """Return the largest plausible value. Twice the limit allows for short or late samples."""
    limits = (task.template.get("Resources") or {}).get("Limits") or {}
    if signal == "cpu":
        cores = limits.get("NanoCPUs", 0) / 1e9
        return float(2 * cores) if cores else MAX_CORES
    if signal == "memory":
        memory = limits.get("MemoryBytes", 0)
        return float(2 * memory) if memory else MAX_MEMORY
    return MAX_METRIC


def _own_metric(service: SwarmService) -> OwnMetric | None:
    # The service scaler reports invalid labels.
    with suppress(KeyError, ValueError):
        signal = read_metric(service.labels[f"{LABEL_SCALE}metric"])
        return OwnMetric(signal.port, signal.path, signal.name, signal.kind)
    return None
