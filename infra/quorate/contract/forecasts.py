"""Forecasts: dry runs of requests. They have their own items, so they can run during a change.

An operator writes a request to `request#check`. The leader's steward responds in `answer#check` and changes
nothing else.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import accumulate
from typing import Any, Self, TypeVar

from quorate.contract.codec import Record
from quorate.contract.published_ports import SwarmIngress
from quorate.contract.requests import MAX_CHARACTERS, PROTOCOL
from quorate.plurals import counted

_T = TypeVar("_T")

MAX_SERVICES = 500
"""Limit per forecast, because a DynamoDB item holds at most 400 KB."""
MAX_BYTES = 40_000
"""Applies separately to the refusal, the notes and the volumes of a forecast."""


@dataclass(frozen=True)
class ServiceForecast:
    """The effect of a drain on a service's tasks. `fate` is a `Leaving` value."""

    service: str
    tasks: int
    fate: str
    reason: str = ""
    interruptible: bool = False
    """Whether its label lets an unattended upgrade interrupt it."""


@dataclass(frozen=True)
class GlobalHealth:
    """The global services on the nodes of a check, by name.

    `required`: those that a successor of these nodes has to run.
    `waiting`, `failed`: why a service is not healthy on these nodes yet, or cannot start there.
    """

    required: tuple[str, ...] = ()
    waiting: Mapping[str, str] = field(default_factory=dict)
    failed: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class DrainForecast(Record):
    """The result of a check.

    `refused` is the reason the request would be rejected, or empty. `changes` names the nodes or services
    that would change. `unplaced` lists, by zone, the services that would be unschedulable if that zone failed
    after the drain. `left_out` counts the omitted services.

    `chosen` maps the instances that can be terminated to their node IDs, or to an empty string if no node is
    running. `notes` describes other effects. `ingress` is the result of a port check.
    """

    request: str
    refused: str = ""
    services: tuple[ServiceForecast, ...] = ()
    unplaced: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    left_out: int = 0
    changes: tuple[str, ...] = ()
    chosen: Mapping[str, str] = field(default_factory=dict)
    notes: tuple[str, ...] = ()
    ingress: SwarmIngress | None = None
    code: str = ""
    """The `ReasonCode` that goes with `refused`."""
    volumes: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    """By instance ID, the names of the volumes that its termination deletes."""
    replicated: tuple[str, ...] = ()
    """The instances that hold replicated data, and have to be terminated one at a time."""
    starting: Mapping[str, str] = field(default_factory=dict)
    """By name, services with a task that is not running yet and that no drain waits for."""
    active: tuple[str, ...] = ()
    """The chosen instances whose nodes are currently schedulable."""
    protocol: int = PROTOCOL
    global_health: GlobalHealth | None = None
    """Part of a roll or terminate check."""
    durable: tuple[str, ...] = ()
    """Part of a roll check: the affected services that have durable volumes."""

    _name = "check result"
    _remedy = "Run the check again to replace it"
    _required = ("refused", "services", "unplaced", "left_out")

    @classmethod
    def from_dict(cls, raw: Mapping[str, Any]) -> Self:
        return super().from_dict({"protocol": 1, **raw})


def shortened(forecast: DrainForecast) -> DrainForecast:
    """Truncate a forecast to fit in a DynamoDB item."""
    services = tuple(
        replace(entry, reason=entry.reason[:MAX_CHARACTERS]) for entry in forecast.services[:MAX_SERVICES]
    )
    unplaced = {zone: names[:MAX_SERVICES] for zone, names in forecast.unplaced.items()}
    left_out = len(forecast.services) - len(services)
    refused = forecast.refused
    notes = _fitting(forecast.notes)
    if len(refused) > MAX_BYTES:
        refused = f"{refused[: MAX_BYTES // 2]} ... (shortened) ... {refused[-MAX_BYTES // 2 :]}"
    if len(notes) < len(forecast.notes):
        notes.append(f"and {counted(len(forecast.notes) - len(notes), 'more line')}")
    if health := forecast.global_health:
        waiting, failed = (dict(_fitting(tuple(texts.items()))) for texts in (health.waiting, health.failed))
        forecast = replace(forecast, global_health=replace(health, waiting=waiting, failed=failed))
    return replace(
        forecast,
        services=services,
        unplaced=unplaced,
        left_out=left_out,
        refused=refused,
        notes=tuple(notes),
        volumes=dict(_fitting(tuple(forecast.volumes.items()))),
    )


def _fitting(items: Sequence[_T]) -> list[_T]:
    sizes = accumulate(len(json.dumps(item)) for item in items)
    return [item for item, size in zip(items, sizes, strict=True) if size <= MAX_BYTES]
