"""Read the counters of this node's tasks and compute their load between readings.

A reading is taken when the leader requests one, and otherwise every SAMPLE_SECONDS. The leader therefore gets
fresh samples, and a new leader gets rates from its first request.
"""

from __future__ import annotations

import math
import threading
import time
from array import array
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.agent.journal import Journal
from quorate.agent.sampler.cgroups import CgroupCounters
from quorate.agent.sampler.engine_poll import EnginePoll
from quorate.agent.sampler.history_file import HistoryFile
from quorate.agent.sampler.task_containers import TaskContainer, TaskContainers
from quorate.contract.samples import SAMPLE_SECONDS, OwnMetric, SampleQuery, TaskSample
from quorate.errors import Unknown
from quorate.swarm.metrics.pages import FetchedPage, PageAddress
from quorate.swarm.metrics.prometheus import read_series
from quorate.swarm.metrics.scrape import fetch_pages

SHORTEST_SECONDS = 0.5  # minimum interval between readings; shorter ones give noisy rates
LATE_SECONDS = 3.0  # grace period for the leader's next request before sampling without it
QUERY_SECONDS = 300.0  # keep scraping the last requested metrics this long, for the next leader
READINGS_SECONDS = 60.0  # how long readings are kept
POLL_SECONDS = 1.0  # how long to wait for the container list before using the previous one
METRIC_SECONDS = 2.0  # scrape timeout
MAX_METRIC_BYTES = 2_000_000


@dataclass(frozen=True)
class MetricReading:
    """A task's custom metric at monotonic time `at`. `value` is the sum of its series.

    `series` and `values` hold each series' label hash and value, packed because a page may have thousands.
    """

    asked: OwnMetric
    at: float
    value: float
    series: Sequence[int] = ()
    values: Sequence[float] = ()

    def rate_since(self, earlier: MetricReading) -> float | None:
        """Sum the rates of the series that both readings have, as `sum(rate(...))` does in Prometheus."""
        before = earlier._by_series()
        # A counter that fell was reset to 0.
        increases = [
            value - before[key] if value >= before[key] else value
            for key, value in self._by_series().items()
            if key in before
        ]
        return sum(increases) / (self.at - earlier.at) if increases else None

    def _by_series(self) -> dict[int, float]:
        return dict(zip(self.series, self.values, strict=True)) or {0: self.value}


@dataclass(frozen=True)
class TaskReading:
    """A task's counters at monotonic time `at`. `trouble` is the custom metric's scrape error."""

    at: float
    counters: CgroupCounters
    metric: MetricReading | None = None
    trouble: str = ""


@dataclass(frozen=True)
class SampledTask:
    """A task with its latest reading and sample."""

    container: TaskContainer
    reading: TaskReading
    sample: TaskSample


class Sampler:
    """Samples a node's tasks. Thread-safe. `latest` has the most recent sample of each task."""

    def __init__(
        self,
        containers: TaskContainers,
        history: HistoryFile,
        journal: Journal,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._containers = containers
        self._history = history
        self._journal = journal
        self._clock = clock
        self._lock = threading.Lock()
        self._look = EnginePoll(self._ask_engine)
        self._readings: dict[str, list[TaskReading]] = {}
        self._question = SampleQuery()
        self._read_at = self._asked_at = -math.inf
        self.latest: tuple[SampledTask, ...] = ()

    def answer(self, question: SampleQuery) -> tuple[SampledTask, ...]:
        """Take a sample for the leader, unless one was just taken."""
        with self._lock:
            same = question.metrics == self._question.metrics
            self._question, self._asked_at = question, self._clock()
            if not same or self._clock() - self._read_at >= SHORTEST_SECONDS:
                self._take()
            return self.latest

    def tick(self) -> float:
        """Take a sample if one is due; return the seconds until the next."""
        with self._lock:
            if self._clock() - self._asked_at > QUERY_SECONDS:
                self._question = SampleQuery()
            if self._seconds_left() <= 0:
                self._take()
            return max(0.0, self._seconds_left())

    def _seconds_left(self) -> float:
        was_requested = self._read_at - self._asked_at < SAMPLE_SECONDS
        return self._read_at + SAMPLE_SECONDS + LATE_SECONDS * was_requested - self._clock()

    def _take(self) -> None:
        self._look.run(POLL_SECONDS)
        utc = time.time()
        self._read_at = now = self._clock()
        containers = self._containers.known
        readings = {
            key: TaskReading(now, counters)
            for key, container in containers.items()
            if container.cgroup and (counters := container.cgroup.read())
        }
        readings |= self._with_metrics(containers, readings)
        sampled = []
        remembered = {}
        for key, reading in readings.items():
            container = containers[key]
            earlier = self._readings.get(key, [])
            sample = sample_between(earlier, reading, self._question.seconds / 2)
            sample = replace(sample, age=max(0.0, utc - container.started))
            sampled.append(SampledTask(container, reading, sample))
            remembered[key] = [
                *(reading for reading in earlier if now - reading.at < READINGS_SECONDS),
                reading,
            ]
            if earlier:
                self._history.add(utc, container, sample, now - earlier[-1].at)
            self._history.count_kills(utc, container, reading.counters.oom_kills)
        self._readings, self.latest = remembered, tuple(sampled)
        self._history.store(utc)

    def _ask_engine(self) -> None:
        try:
            self._containers.refresh()
            for container in self._containers.ended_for_memory():
                self._history.count_kills(time.time(), container, 1)
        except Unknown as error:
            self._journal.warning(f"cannot discover new tasks: {error}", once="engine")
        else:
            self._journal.forget("engine")

    def _with_metrics(
        self, containers: Mapping[str, TaskContainer], readings: Mapping[str, TaskReading]
    ) -> dict[str, TaskReading]:
        """Return the readings of tasks with a custom metric, adding its value or the scrape error."""
        found = {}
        wanted = {}
        pages = []
        for key, reading in readings.items():
            container = containers[key]
            if (metric := self._question.metrics.get(container.service)) is None:
                continue
            if container.address:
                wanted[key] = metric
                pages.append(PageAddress(container.address, metric.port, metric.path))
            else:
                found[key] = replace(reading, trouble="the task has no address on docker_gwbridge")
        fetched = fetch_pages(pages, METRIC_SECONDS, MAX_METRIC_BYTES)
        for (key, metric), page in zip(wanted.items(), fetched, strict=True):
            found[key] = _with_metric(readings[key], metric, page)
        return found


def _with_metric(reading: TaskReading, metric: OwnMetric, page: FetchedPage) -> TaskReading:
    series = array("q")
    values = array("d")
    for _, labels, value in read_series(page.body.decode(errors="replace"), {metric.name}):
        series.append(hash(frozenset(labels.items())))
        values.append(value)
    if not values:
        return replace(reading, trouble=page.trouble or f"the page has no series {metric.name}")
    if not math.isfinite(sum(values)):
        return replace(reading, trouble=f"{metric.name} is {sum(values)}")
    return replace(reading, metric=MetricReading(metric, page.at, sum(values), series, values))


def sample_between(earlier: Sequence[TaskReading], reading: TaskReading, seconds: float) -> TaskSample:
    """Return a task's load between `reading` and the latest reading at least `seconds` older.

    If the task is too new for that, use its first reading. A single reading gives no rates.
    """
    now = reading.counters
    metric = reading.metric
    sample = TaskSample(memory=now.memory)
    if base := _base(earlier, reading.at, seconds):
        periods = now.periods - base.counters.periods
        sample = replace(
            sample,
            cpu=max(0.0, now.cpu_seconds - base.counters.cpu_seconds) / (reading.at - base.at),
            throttled=(now.throttled - base.counters.throttled) / periods if periods > 0 else 0.0,
        )
    if metric is None or metric.asked.kind == "value":
        return replace(sample, metric=metric.value if metric else None)
    comparable = [reading for reading in earlier if reading.metric and reading.metric.asked == metric.asked]
    base = _base(comparable, reading.at, seconds)
    if base is None or base.metric is None:
        return sample
    return replace(sample, metric=metric.rate_since(base.metric))


def _base(earlier: Sequence[TaskReading], now: float, seconds: float) -> TaskReading | None:
    usable = [reading for reading in earlier if now - reading.at >= SHORTEST_SECONDS]
    return next(
        (reading for reading in reversed(usable) if now - reading.at >= seconds),
        usable[0] if usable else None,
    )
