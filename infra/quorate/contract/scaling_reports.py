"""The autoscaling report: the measured load and the leader's decisions for services and pools.

While autoscaling is in use, the steward writes `report#scaling` every SCALING_SECONDS and after each
decision. `quorate cluster scaling --record` saves the reports to a file.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Annotated, Any, Self

from msgspec import Meta

from quorate.contract.codec import SCHEMA, Record, convert, without_control_characters
from quorate.contract.requests import MAX_CHARACTERS

SCALING_SECONDS = 15.0
"""The report interval when there are no new decisions."""
STALE_SECONDS = 90.0
"""The age at which a report is stale. It allows for some clock skew."""
MAX_BYTES = 100_000
"""The size limit of a report. DynamoDB charges for writes by the kilobyte."""
MAX_DECISIONS = 100
LAST_SECOND = 253_402_214_400
"""An upper limit on Unix times, so that they can be formatted in every time zone."""

_Time = Annotated[float, Meta(ge=0, lt=LAST_SECOND)]
_Amount = Annotated[float, Meta(ge=0, lt=1e40)]
_Count = Annotated[int, Meta(ge=0)]


@dataclass(frozen=True)
class ScaledService:
    """An autoscaled service. `reason` explains its number of `replicas`.

    `labels` are its autoscaling labels without the prefix. `load` sums each sampled signal over the running
    tasks: `cpu` and `memory` relative to one task's limit or reservation, and `metric` in its own unit. The
    fields `cpus` and `memory` are one task's reservations, in cores and bytes.
    """

    name: str
    replicas: _Count
    running: _Count
    reason: str
    labels: Mapping[str, str] = field(default_factory=dict)
    load: Mapping[str, _Amount] = field(default_factory=dict)
    cpus: _Amount = 0.0
    memory: _Count = 0


@dataclass(frozen=True)
class ScaledPool:
    """An autoscaled pool. `nodes` counts schedulable nodes, and `wanted` is the desired capacity.

    `reason` explains the size. `node_cpus` and `node_memory` describe the smallest instance type, in cores
    and bytes.
    """

    name: str
    nodes: _Count
    wanted: _Count
    minimum: _Count
    maximum: _Count
    reason: str
    node_cpus: _Amount = 0.0
    node_memory: _Count = 0


@dataclass(frozen=True)
class ScalingDecision:
    """A scaling decision at the Unix time `at`. `about` is, for example, `service web` or `pool big`."""

    at: _Time
    about: str
    text: str


@dataclass(frozen=True)
class ScalingReport(Record):
    """The autoscaling state at the Unix time `at`, according to the leader's clock.

    `decisions` are the most recent ones, oldest first. `notes` covers invalid labels, missing samples,
    suspended scaling and tasks that no pool can run. `left_out` counts omitted entries, and `nodes` all
    schedulable nodes.
    """

    at: _Time
    leader: str = ""
    epoch: int = 0
    services: tuple[ScaledService, ...] = ()
    pools: tuple[ScaledPool, ...] = ()
    decisions: tuple[ScalingDecision, ...] = ()
    notes: tuple[str, ...] = ()
    left_out: int = 0
    nodes: _Count = 0

    _name = "report#scaling"
    _remedy = f"The leader replaces it within {SCALING_SECONDS:.0f} s"
    _required = ("leader", "epoch", "services", "pools", "decisions", "notes", "left_out", "nodes")

    @property
    def empty(self) -> bool:
        """Whether no service or pool is configured for autoscaling."""
        return not (self.services or self.pools or self.notes or self.left_out)

    def to_json(self) -> str:
        return _compact({"schema": SCHEMA, **asdict(self)})

    @classmethod
    def from_dict(cls, raw: Mapping[str, Any]) -> Self:
        # The text may quote untrusted output from a service or worker.
        # Numbers may be quoted, because users also replay recordings that other tools have rewritten.
        return convert(without_control_characters(raw), cls, cls._required, strict=False)


def within_size(report: ScalingReport) -> ScalingReport:
    """Return as much of the report as fits into MAX_BYTES, and count the rest in `left_out`.

    Pools, the newest decisions and the notes may each take a fifth. Services get the rest, in their order.
    """
    frame = replace(report, services=(), pools=(), decisions=(), notes=(), left_out=10**9)
    free_bytes = MAX_BYTES - len(frame.to_json())

    def take(entries: Any, limit: int) -> tuple[Any, ...]:
        nonlocal free_bytes
        taken = []
        for entry in entries:
            size = len(_compact(entry if isinstance(entry, str) else asdict(entry))) + 1
            if size <= limit:
                limit = limit - size
                free_bytes = free_bytes - size
                taken.append(entry)
        return tuple(taken)

    fifth = MAX_BYTES // 5
    pools = take(report.pools, fifth)
    decisions = take(reversed(report.decisions), fifth)[::-1]
    notes = take((note[: 2 * MAX_CHARACTERS] for note in report.notes), fifth)
    services = take(report.services, free_bytes)
    fitting = replace(report, services=services, pools=pools, decisions=decisions, notes=notes)
    return replace(fitting, left_out=report.left_out + _entries(report) - _entries(fitting))


def _entries(report: ScalingReport) -> int:
    return len(report.services) + len(report.pools) + len(report.decisions) + len(report.notes)


def _compact(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"))
