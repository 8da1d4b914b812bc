"""Convert a service and its task samples into inputs for `quorate.scaling`.

Limits and reservations come from the leader's specs, never from a node's response.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from quorate.contract.samples import SAMPLE_SECONDS, TaskSample
from quorate.contract.scaling_reports import ScaledService
from quorate.scaling.replica_count import TaskLoad
from quorate.scaling.scale_labels import InvalidLabel, ScaleRule, read_rule, scale_labels
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService

RESOURCES = {"cpu": ("NanoCPUs", 1e9), "memory": ("MemoryBytes", 1)}
"""For each signal, the engine's resource key and its units per core or byte."""


def rule_of(service: SwarmService) -> ScaleRule | None:
    """Return the service's rule, or None without scale labels. Raise InvalidLabel if one is invalid."""
    labels = scale_labels(service.labels)
    if not labels:
        container = service.template.get("ContainerSpec") or {}
        for key, value in sorted(scale_labels(container.get("Labels") or {}).items()):
            raise InvalidLabel(key, value, "it is set on the containers; move it under `deploy: labels:`")
        return None
    if service.replicas is None:
        key = min(labels)
        raise InvalidLabel(key, labels[key], "global services and jobs have no replica count to scale")
    rule = read_rule(labels)
    for signal in RESOURCES:
        if signal in rule.targets and not _allowance(service.template, signal):
            limit = f"a percentage requires a {signal} limit or reservation, and the service has neither"
            raise InvalidLabel(signal, labels[signal], limit)
    return rule


def task_loads(tasks: Iterable[ServiceTask], samples: Mapping[str, TaskSample]) -> list[TaskLoad]:
    """Return the load of each running task. `samples` is keyed by task ID."""
    running = (task for task in tasks if task.stays and task.state == "running")
    return [_load(task.template, samples.get(task.id, TaskSample())) for task in running]


def unsampled_signals(rule: ScaleRule, loads: Sequence[TaskLoad]) -> str:
    """List the signals that have no samples even though some tasks are past their start period."""
    grown = [load for load in loads if not load.young]
    missing = [signal for signal in rule.targets if not any(signal in load.samples for load in grown)]
    return " or ".join(missing) if grown else ""


def for_report(service: SwarmService, replicas: int, loads: Sequence[TaskLoad], reason: str) -> ScaledService:
    """Return the service's entry in the report. A task without a sample counts as the mean of the others."""
    totals = {}
    for signal in sorted({signal for load in loads for signal in load.samples}):
        known = [min(load.samples[signal], 1e30) for load in loads if signal in load.samples]
        totals[signal] = float(f"{sum(known) / len(known) * len(loads):.4g}")
    return ScaledService(
        name=service.name,
        replicas=replicas,
        running=len(loads),
        reason=reason,
        labels=scale_labels(service.labels),
        load=totals,
        cpus=_resource(service.template, "Reservations", "cpu"),
        memory=int(_resource(service.template, "Reservations", "memory")),
    )


def _load(template: Raw, sample: TaskSample) -> TaskLoad:
    found = {} if sample.metric is None else {"metric": sample.metric}
    for signal, used in (("cpu", sample.cpu), ("memory", sample.memory)):
        if used is not None and (allowance := _allowance(template, signal)):
            found[signal] = used / allowance
    health = (template.get("ContainerSpec") or {}).get("Healthcheck") or {}
    # A task's first sample includes its startup load.
    start_period = max(SAMPLE_SECONDS, health.get("StartPeriod", 0) / 1e9)
    return TaskLoad(found, young=sample.age is not None and sample.age < start_period)


def _allowance(template: Raw, signal: str) -> float:
    """Return the cores or bytes that are 100 % for a task: its limit, or else its reservation, or 0."""
    return _resource(template, "Limits", signal) or _resource(template, "Reservations", signal)


def _resource(template: Raw, kind: str, signal: str) -> float:
    key, unit = RESOURCES[signal]
    return float(((template.get("Resources") or {}).get(kind) or {}).get(key, 0) / unit)
