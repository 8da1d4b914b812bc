"""Store a day of each service's maximum and 95th-percentile usage in five-minute periods.

Completed periods are appended to a file. The oldest lines are pruned every hour, and whenever the file would
exceed its size limit.
"""

from __future__ import annotations

import math
import threading
from collections import Counter, defaultdict, deque
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.agent.sampler.task_containers import TaskContainer
from quorate.atomic_write import write_atomically
from quorate.contract.inventory import RECENT_KILL_SECONDS
from quorate.contract.samples import TaskSample
from quorate.contract.usage_periods import (
    HISTORY_SECONDS,
    MAX_HISTORY_BYTES,
    PERIOD_SECONDS,
    UsagePeriod,
    read_period,
)

PRUNE_SECONDS = 3600.0
PRUNED_SHARE = 0.9  # prune below the limit, so that a full file is not rewritten every period


@dataclass
class _Samples:
    """A service's samples in an unsaved period, with the duration of each."""

    seconds: list[float] = field(default_factory=list)
    cpu: list[float] = field(default_factory=list)
    memory: list[float] = field(default_factory=list)
    throttled: list[float] = field(default_factory=list)
    oom_kills: int = 0

    def mean(self, values: Sequence[float]) -> float:
        weighted = sum(value * seconds for value, seconds in zip(values, self.seconds, strict=True))
        return weighted / (sum(self.seconds) or 1.0)


_Key = tuple[int, str, float, int]
"""A period's start, the service's name, and its tasks' limits."""


class HistoryFile:
    """A node's usage history. Thread-safe. Times are Unix times."""

    def __init__(self, file: Path, journal: Journal, most_bytes: int = MAX_HISTORY_BYTES) -> None:
        self._file = file
        self._journal = journal
        self._most_bytes = most_bytes
        self._lock = threading.Lock()
        self._open: dict[_Key, _Samples] = defaultdict(_Samples)
        self._kills: dict[str, tuple[int, float]] = {}
        self._recent_kills: deque[tuple[float, str, int]] = deque(maxlen=10_000)
        self._pruned_at = -math.inf

    def add(self, now: float, container: TaskContainer, sample: TaskSample, seconds: float) -> None:
        """Record a sample that covers the last `seconds`."""
        if sample.cpu is None or sample.memory is None:
            return
        with self._lock:
            samples = self._open[_key(now, container)]
            samples.seconds.append(seconds)
            samples.cpu.append(sample.cpu)
            samples.memory.append(sample.memory)
            samples.throttled.append(sample.throttled or 0.0)

    def count_kills(self, now: float, container: TaskContainer, total: int) -> None:
        """Record a container's new OOM kills, given its cumulative `total`."""
        if not total:
            return
        with self._lock:
            counted, _ = self._kills.get(container.id, (0, now))
            self._kills[container.id] = max(counted, total), now
            if total > counted:
                self._open[_key(now, container)].oom_kills += total - counted
                self._recent_kills.append((now, container.service_name, total - counted))

    def recent_kills(self, now: float) -> dict[str, int]:
        """Return the recent OOM kills by service name, without reading the file."""
        kills = Counter[str]()
        with self._lock:
            for at, service, count in self._recent_kills:
                if now - at < RECENT_KILL_SECONDS:
                    kills[service] += count
        return dict(kills)

    def store(self, now: float, *, everything: bool = False) -> None:
        """Write completed periods. With `everything`, used at shutdown, write the current one too."""
        with self._lock:
            over = [key for key in self._open if everything or key[0] != _start(now)]
            lines = [_period(key, self._open.pop(key)).to_line() for key in over]
            self._kills = {
                key: count for key, count in self._kills.items() if now - count[1] < PERIOD_SECONDS
            }
            try:
                self._write(now, lines)
            except OSError as error:
                # Sampling continues even if the disk is unwritable.
                self._pruned_at = -math.inf if lines else now
                self._journal.warning(f"cannot write the usage history: {error}", once="history")

    def lines(self, since: float, services: Collection[str] = ()) -> list[bytes]:
        """Return stored and current periods that end after `since`, optionally filtered by service."""
        with self._lock:
            present = [_period(key, samples) for key, samples in self._open.items()]
            return [
                period.to_line() if line is None else line
                for period, line in (*self._stored(), *((period, None) for period in present))
                if period.start + PERIOD_SECONDS > since and (not services or period.service in services)
            ]

    def _write(self, now: float, lines: Sequence[bytes]) -> None:
        size = self._file.stat().st_size if self._file.exists() else 0
        full = size + sum(map(len, lines)) > self._most_bytes
        # Also prune on the first write, because a power failure may have left a partial line.
        if full or abs(now - self._pruned_at) >= PRUNE_SECONDS:
            self._prune(now, lines)
        elif lines:
            with self._file.open("ab") as file:
                file.writelines(lines)

    def _prune(self, now: float, new: Sequence[bytes]) -> None:
        since = now - HISTORY_SECONDS - PERIOD_SECONDS
        lines = [*(line for period, line in self._stored() if period.start > since), *new]
        excess = sum(map(len, lines)) - PRUNED_SHARE * self._most_bytes
        first = 0
        while excess > 0:
            excess = excess - len(lines[first])
            first = first + 1
        self._file.parent.mkdir(parents=True, exist_ok=True)
        write_atomically(self._file, b"".join(lines[first:]))
        self._pruned_at = now

    def _stored(self) -> Iterator[tuple[UsagePeriod, bytes]]:
        with suppress(FileNotFoundError), self._file.open("rb") as file:
            for line in file:
                if line.endswith(b"\n") and (period := read_period(line)):
                    yield period, line


def _start(now: float) -> int:
    return int(now // PERIOD_SECONDS * PERIOD_SECONDS)


def _key(now: float, container: TaskContainer) -> _Key:
    return _start(now), container.service_name, container.cpu_limit, container.memory_limit


def _period(key: _Key, samples: _Samples) -> UsagePeriod:
    return UsagePeriod(
        *key,
        task_seconds=round(sum(samples.seconds), 1),
        cpu_mean=round(samples.mean(samples.cpu), 3),
        cpu_p95=round(_percentile_95(samples.cpu), 3),
        cpu_max=round(max(samples.cpu, default=0.0), 3),
        memory_mean=round(samples.mean(samples.memory)),
        memory_p95=_percentile_95(samples.memory),
        memory_max=max(samples.memory, default=0),
        throttled=round(samples.mean(samples.throttled), 3),
        oom_kills=samples.oom_kills,
    )


def _percentile_95(values: Sequence[float]) -> float:
    """Return the 95th percentile by the nearest-rank method."""
    return sorted(values)[math.ceil(len(values) * 95 / 100) - 1] if values else 0
