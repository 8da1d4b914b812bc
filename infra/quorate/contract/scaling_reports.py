"""The scaling report: the load that the leader measures, and what it decides for services and pools.

The leader's steward writes it into the item `report#scaling` each SCALING_SECONDS and after a decision, for
as long as a service or a pool follows its load. `quorate cluster scaling --record` collects it in a file.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from quorate.contract.requests import MOST_CHARACTERS, SCHEMA, read_document
from quorate.errors import Unknown

SCALING_SECONDS = 15.0
"""Between two reports while nothing is decided."""
STALE_SECONDS = 90.0
"""After which a report says nothing about the present; the clocks of its readers may differ a little."""
MOST_BYTES = 100_000
"""Of one report: DynamoDB charges a write by the kilobyte."""
MOST_DECISIONS = 100
LAST_SECOND = 253_402_214_400
"""Since 1970, of the times that can be written as a date in every time zone."""


@dataclass(frozen=True)
class ScaledService:
    """A service that follows its load. `reason`: one line that says why it has so many `replicas`.

    `labels`: its scale labels, without their prefix. `load`: by signal the sum over its running tasks; `cpu`
    and `memory` in shares of one task's limit or reservation, `metric` in its own unit. A signal without a
    sample is missing. `cpus` and `memory`: what one task reserves, in cores and bytes.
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
    """A pool whose size the leader owns: `nodes` take tasks, `wanted` is its group's desired capacity.

    `reason`: one line that says why. `node_cpus` and `node_memory`: of its smallest type, in cores and bytes.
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
    """A change of the leader's at `at`, in seconds since 1970; `about` is `service web` or `pool big`."""

    at: float
    about: str
    text: str


@dataclass(frozen=True)
class ScalingReport:
    """Services and pools as the leader found them at `at`, in seconds since 1970 by its clock.

    `decisions`: its last ones, the oldest first. `notes`: wrong labels, missing samples, what is halted and
    what no pool can cure. `left_out`: how many entries of any kind had no room. `nodes`: all that take tasks.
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
        """Whether nothing follows its load, and nothing was meant to."""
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
    """Return the report, its texts without control characters; Unknown if it is something else."""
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
    # Some of it quotes what a service or a worker has said, and all of it reaches a terminal.
    return "".join(one if one.isprintable() else " " for one in str(raw))


def _entries(report: ScalingReport) -> int:
    return len(report.services) + len(report.pools) + len(report.decisions) + len(report.notes)


def _compact(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"))
