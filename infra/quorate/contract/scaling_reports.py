"""The autoscaling report: the measured load and the leader's decisions for services and pools.

While autoscaling is in use, the steward writes `report#scaling` every SCALING_SECONDS and after each
decision. `quorate cluster scaling --record` saves the reports to a file.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from quorate.contract.requests import MOST_CHARACTERS, SCHEMA, read_document
from quorate.errors import Unknown

SCALING_SECONDS = 15.0
"""The report interval when there are no new decisions."""
STALE_SECONDS = 90.0
"""The age at which a report is stale. It allows for some clock skew."""
MOST_BYTES = 100_000
"""The size limit of a report. DynamoDB charges for writes by the kilobyte."""
MOST_DECISIONS = 100
LAST_SECOND = 253_402_214_400
"""An upper limit on Unix times, so that they can be formatted in every time zone."""


@dataclass(frozen=True)
class ScaledService:
    """An autoscaled service. `reason` explains its number of `replicas`.

    `labels` are its autoscaling labels without the prefix. `load` sums each sampled signal over the running
    tasks: `cpu` and `memory` relative to one task's limit or reservation, and `metric` in its own unit. The
    fields `cpus` and `memory` are one task's reservations, in cores and bytes.
    """

    name: str
    replicas: int
    running: int
    reason: str
    labels: Mapping[str, str] = field(default_factory=dict)
    load: Mapping[str, float] = field(default_factory=dict)
    cpus: float = 0.0
    memory: int = 0


@dataclass(frozen=True)
class ScaledPool:
    """An autoscaled pool. `nodes` counts schedulable nodes, and `wanted` is the desired capacity.

    `reason` explains the size. `node_cpus` and `node_memory` describe the smallest instance type, in cores
    and bytes.
    """

    name: str
    nodes: int
    wanted: int
    minimum: int
    maximum: int
    reason: str
    node_cpus: float = 0.0
    node_memory: int = 0


@dataclass(frozen=True)
class ScalingDecision:
    """A scaling decision at the Unix time `at`. `about` is, for example, `service web` or `pool big`."""

    at: float
    about: str
    text: str


@dataclass(frozen=True)
class ScalingReport:
    """The autoscaling state at the Unix time `at`, according to the leader's clock.

    `decisions` are the most recent ones, oldest first. `notes` covers invalid labels, missing samples,
    suspended scaling and tasks that no pool can run. `left_out` counts omitted entries, and `nodes` all
    schedulable nodes.
    """

    at: float
    leader: str = ""
    epoch: int = 0
    services: tuple[ScaledService, ...] = ()
    pools: tuple[ScaledPool, ...] = ()
    decisions: tuple[ScalingDecision, ...] = ()
    notes: tuple[str, ...] = ()
    left_out: int = 0
    nodes: int = 0

    @property
    def empty(self) -> bool:
        """Whether no service or pool is configured for autoscaling."""
        return not (self.services or self.pools or self.notes or self.left_out)

    def to_json(self) -> str:
        return _compact({"schema": SCHEMA, **asdict(self)})


def within_size(report: ScalingReport) -> ScalingReport:
    """Return as much of the report as fits into MOST_BYTES, and count the rest in `left_out`.

    Pools, the newest decisions and the notes may each take a fifth. Services get the rest, in their order.
    """
    frame = replace(report, services=(), pools=(), decisions=(), notes=(), left_out=10**9)
    room = MOST_BYTES - len(frame.to_json())

    def take(entries: Any, most: int) -> tuple[Any, ...]:
        nonlocal room
        taken = []
        for entry in entries:
            size = len(_compact(entry if isinstance(entry, str) else asdict(entry))) + 1
            if size <= most:
                most, room = most - size, room - size
                taken.append(entry)
        return tuple(taken)

    fifth = MOST_BYTES // 5
    pools = take(report.pools, fifth)
    decisions = take(reversed(report.decisions), fifth)[::-1]
    notes = take((note[: 2 * MOST_CHARACTERS] for note in report.notes), fifth)
    services = take(report.services, room)
    fitting = replace(report, services=services, pools=pools, decisions=decisions, notes=notes)
    return replace(fitting, left_out=report.left_out + _entries(report) - _entries(fitting))


def read_scaling_report(document: str) -> ScalingReport:
    """Parse a report and remove control characters. Raises Unknown if it is malformed."""
    raw = read_document(document, "report#scaling")
    try:
        return ScalingReport(
            at=_number(raw["at"], LAST_SECOND),
            leader=_text(raw["leader"]),
            epoch=int(raw["epoch"]),
            services=tuple(map(_service, raw["services"])),
            pools=tuple(map(_pool, raw["pools"])),
            decisions=tuple(
                ScalingDecision(_number(one["at"], LAST_SECOND), _text(one["about"]), _text(one["text"]))
                for one in raw["decisions"]
            ),
            notes=tuple(map(_text, raw["notes"])),
            left_out=int(raw["left_out"]),
            nodes=int(_number(raw["nodes"])),
        )
    except (AttributeError, KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(
            f"report#scaling: the item cannot be read ({error}). The leader replaces it within "
            f"{SCALING_SECONDS:.0f} s"
        ) from error


def _service(raw: Mapping[str, Any]) -> ScaledService:
    return ScaledService(
        name=_text(raw["name"]),
        replicas=int(_number(raw["replicas"])),
        running=int(_number(raw["running"])),
        reason=_text(raw["reason"]),
        labels={_text(key): _text(value) for key, value in raw["labels"].items()},
        load={_text(signal): _number(load) for signal, load in raw["load"].items()},
        cpus=_number(raw["cpus"]),
        memory=int(_number(raw["memory"])),
    )


def _pool(raw: Mapping[str, Any]) -> ScaledPool:
    return ScaledPool(
        name=_text(raw["name"]),
        nodes=int(_number(raw["nodes"])),
        wanted=int(_number(raw["wanted"])),
        minimum=int(_number(raw["minimum"])),
        maximum=int(_number(raw["maximum"])),
        reason=_text(raw["reason"]),
        node_cpus=_number(raw["node_cpus"]),
        node_memory=int(_number(raw["node_memory"])),
    )


def _number(raw: Any, most: float = 1e40) -> float:
    number = float(raw)
    if not 0 <= number < most:
        raise ValueError(f"{raw!r:.40} is not a valid count, load or timestamp")
    return number


def _text(raw: Any) -> str:
    # The text is shown in a terminal, and may quote untrusted output from a service or worker.
    return "".join(one if one.isprintable() else " " for one in str(raw))


def _entries(report: ScalingReport) -> int:
    return len(report.services) + len(report.pools) + len(report.decisions) + len(report.notes)


def _compact(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"))
