"""Format a node's samples in the Prometheus text format, for both the leader and Prometheus."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from quorate.agent.sampler.take_samples import SampledTask
from quorate.contract import samples
from quorate.swarm.metrics.prometheus import series_line

SERIES: dict[str, tuple[str, Callable[[SampledTask], float | None]]] = {
    samples.SERIES_CPU: ("CPU cores used since the previous sample.", lambda task: task.sample.cpu),
    samples.SERIES_CPU_TOTAL: ("Total CPU time used.", lambda task: task.reading.counters.cpu_seconds),
    samples.SERIES_THROTTLED: ("Ratio of CPU periods throttled.", lambda task: task.sample.throttled),
    samples.SERIES_MEMORY: ("Memory in use, without inactive file cache.", lambda task: task.sample.memory),
    samples.SERIES_AGE: ("Time since the container started.", lambda task: task.sample.age),
    samples.SERIES_METRIC: ("Custom metric set by quorate.scale.metric.", lambda task: task.sample.metric),
    samples.SERIES_METRIC_ERROR: (
        "Set if the custom metric could not be scraped. See the reason label.",
        lambda task: 1 if task.reading.trouble else None,
    ),
}


def samples_text(tasks: Sequence[SampledTask]) -> str:
    """Return every series of these tasks that has a value."""
    lines = []
    for name, (meaning, value_of) in SERIES.items():
        kind = "counter" if name.endswith("_total") else "gauge"
        lines.append(f"# HELP {name} {meaning}\n# TYPE {name} {kind}\n")
        for task in tasks:
            if (value := value_of(task)) is not None:
                labels = {"service": task.container.service_name, "task": task.container.task}
                if name == samples.SERIES_METRIC_ERROR:
                    labels["reason"] = task.reading.trouble
                lines.append(series_line(name, labels, value))
    return "".join(lines)
