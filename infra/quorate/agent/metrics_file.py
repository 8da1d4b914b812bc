"""Passes the cluster's metrics from the steward to the sampler, which serves them to Prometheus."""

from __future__ import annotations

import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from quorate.atomic_write import write_atomically
from quorate.contract.metrics import DESCRIPTIONS, Metric
from quorate.swarm.metrics.prometheus import read_series, series_line

MAX_AGE_SECONDS = 90.0  # the metrics of a stopped steward must disappear


class MetricsFile:
    """A file in the runtime directory."""

    def __init__(self, directory: Path) -> None:
        self._path = directory / "metrics.prom"

    def write(self, cluster: str, values: Mapping[Metric, float]) -> None:
        lines = (series_line(metric.series, {"cluster": cluster}, value) for metric, value in values.items())
        write_atomically(self._path, "".join(lines))

    def remove(self) -> None:
        self._path.unlink(missing_ok=True)

    def read(self) -> str:
        """Return the valid series in the Prometheus text format, unless the file is missing or stale."""
        text = ""
        with suppress(OSError):
            if abs(time.time() - self._path.stat().st_mtime) <= MAX_AGE_SECONDS:
                text = self._path.read_text("utf-8", "replace")
        known = {metric.series: description for metric, description in DESCRIPTIONS.items()}
        lines = {name: series_line(name, labels, value) for name, labels, value in read_series(text, known)}
        return "".join(
            f"# HELP {name} {known[name]}.\n# TYPE {name} gauge\n{line}" for name, line in lines.items()
        )
