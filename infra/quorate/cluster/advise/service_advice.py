"""Compute a service's recommended resources from its spec and usage history."""

from __future__ import annotations

from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass
from typing import Any

from quorate.contract.usage_periods import PERIOD_SECONDS, UsagePeriod
from quorate.placement.inputs import NodeInfo
from quorate.scaling.scale_labels import InvalidLabel, read_rule, scale_labels
from quorate.scaling.task_sizes import MIB, ResourceSize, SizeAdvice, advise_size
from quorate.swarm.state.services import SwarmService

UNITS = {"cpu": ("NanoCPUs", 1e9), "memory": ("MemoryBytes", 1)}
"""For each resource, the Docker API key and its units per core or byte."""
KINDS = {"reservation": ("Reservations", "--reserve"), "limit": ("Limits", "--limit")}
"""For each size field, the Docker API key and the prefix of the CLI option."""


@dataclass(frozen=True)
class ServiceAdvice:
    """A recommendation based on usage from `since` to `until`. Both are 0 if there is no history."""

    service: SwarmService
    since: float = 0.0
    until: float = 0.0
    sizes: tuple[SizeAdvice, ...] = ()

    @property
    def changes(self) -> list[tuple[str, str, float]]:
        """The changes, as tuples of resource, `reservation` or `limit`, and new value."""
        return [
            (size.resource, kind, getattr(size.suggested, kind))
            for size in self.sizes
            for kind in KINDS
            if getattr(size.suggested, kind) != getattr(size.present, kind)
        ]

    @property
    def options(self) -> list[str]:
        """The `docker service update` options that apply the recommendation."""
        parts = []
        for resource, kind, value in self.changes:
            parts += [f"{KINDS[kind][1]}-{resource}", _as_setting(resource, value)]
        return parts

    @property
    def compose_resources(self) -> dict[str, dict[str, str]]:
        """The changed keys of a Compose file's `deploy.resources`."""
        resources: dict[str, dict[str, str]] = {}
        for resource, kind, value in self.changes:
            key = "cpus" if resource == "cpu" else resource
            resources.setdefault(f"{kind}s", {})[key] = _as_setting(resource, value)
        return resources

    @property
    def resources(self) -> dict[str, Any]:
        """The task template's `Resources` with the recommendation applied."""
        resources = deepcopy(dict(self.service.resources))
        for resource, kind, value in self.changes:
            key, unit = UNITS[resource]
            part = KINDS[kind][0]
            resources[part] = {**(resources.get(part) or {}), key: round(value * unit)}
        return resources


def advise_service(
    service: SwarmService, periods: Sequence[UsagePeriod], nodes: Sequence[NodeInfo], now: float
) -> ServiceAdvice:
    """Return a recommendation from the service's usage, capped at the size of the given nodes."""
    if not periods:
        return ServiceAdvice(service)
    try:
        targets = read_rule(scale_labels(service.labels)).targets
    except InvalidLabel:
        targets = {}  # The service is not autoscaled.
    takers = [node for node in nodes if node.ready and node.active] or nodes
    largest = {
        "cpu": max(node.cpus for node in takers) / 1e9,
        "memory": max(node.memory for node in takers) // MIB * MIB,
    }
    sizes = [
        advise_size(resource, periods, _size(service, resource), targets.get(resource), largest[resource])
        for resource in UNITS
    ]
    starts = [period.start for period in periods]
    return ServiceAdvice(
        service, min(starts), min(now, max(starts) + PERIOD_SECONDS), tuple(filter(None, sizes))
    )


def _as_setting(resource: str, value: float) -> str:
    return f"{value:g}" if resource == "cpu" else f"{value // MIB:.0f}M"


def _size(service: SwarmService, resource: str) -> ResourceSize:
    key, unit = UNITS[resource]
    given = {kind: service.resources.get(part) or {} for kind, (part, _) in KINDS.items()}
    return ResourceSize(**{kind: part.get(key, 0) / unit for kind, part in given.items()})
