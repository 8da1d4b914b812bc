"""Requests: what an operator asks of a cluster through its table, and what the leader's steward answers.

There is one open change at a time. An operator writes the item `request#change`, by compare and swap on the
request that was last seen answered; the leader alone writes `answer#change`, after a proof of leadership. The
answer is finished once its state is one of FINISHED; then the next request may be written.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from enum import StrEnum
from typing import Any

from quorate.contract.numbers import finite
from quorate.errors import Refused, Unknown

SCHEMA = 1
PROTOCOL = 2
"""Written into requests and forecasts. A peer that omits it predates the termination gate."""
KINDS = ("drain", "undrain", "level")
"""What this steward can do; an unknown kind is refused with this list."""
SCALE_IN = "scale-in"
"""The kind of a check that asks which nodes of a pool may end. Nobody asks for it as a change."""
ROLL = "roll"
"""The kind of a check that forecasts the replacement of instances; `count` is 0 without spare capacity."""
TERMINATE = "terminate"
"""The kind of a check that asks the termination gate about instances."""
PORTS = "ports"
"""The kind of a check that asks which ports services publish."""

OPEN, DONE, REFUSED, FAILED, CANCELLED = "open", "done", "refused", "failed", "cancelled"
FINISHED = frozenset({DONE, REFUSED, FAILED, CANCELLED})

MOST_EVENTS = 100
MOST_CHARACTERS = 300
"""Of one event; an item of the table holds 400 KB."""


class ReasonCode(StrEnum):
    """Why a request did not succeed. Programs compare these; the accompanying text may change."""

    INVALID = "invalid-request"
    NO_CAPACITY = "no-capacity"
    NEEDS_INTERRUPT = "needs-interrupt"
    UPDATE_PAUSED = "update-paused"
    HOLDS_DATA = "holds-data"
    DATA_UNKNOWN = "data-unknown"
    PROTECTED = "protected"
    REPLICAS_UNHEALTHY = "replicas-unhealthy"
    OLD_CLIENT = "old-client"
    OLD_LEADER = "old-leader"
    TASK_FAILED = "task-failed"
    TIMED_OUT = "timed-out"
    CANCELLED = "cancelled"


class RequestRefused(Refused):
    """A refusal with a reason code."""

    def __init__(self, code: ReasonCode, given: str, bound: str, reason: str, next_step: str) -> None:
        super().__init__(given, bound, reason, next_step)
        self.code = code


@dataclass(frozen=True)
class Request:
    """A request: `nodes` as the operator named them, `seconds` for how long it may take, `at` in UTC.

    `services`: the names of those to level; none means all.
    `interrupt`: services that cannot move without a gap may stop for a moment. `force`: also what fits
    nowhere else. `cancel`: the operator has taken it back.

    Of a check for a smaller pool, `count` says how many of `nodes` are to end, and `accept_exposure` that
    the loss of a zone may then leave tasks without a place.
    """

    id: str
    kind: str
    nodes: tuple[str, ...] = ()
    by: str = ""
    at: str = ""
    seconds: float = 900.0
    interrupt: bool = False
    force: bool = False
    cancel: bool = False
    services: tuple[str, ...] = ()
    count: int = 0
    accept_exposure: bool = False
    schema: int = SCHEMA
    delete_volumes: tuple[str, ...] | None = None
    """Consent to delete local data: None for none, an empty tuple for all, or the names of volumes."""
    protocol: int = PROTOCOL

    @property
    def command(self) -> str:
        """The name of the subcommand that posts this kind of request."""
        return "rebalance" if self.kind == "level" else self.kind

    @property
    def subject(self) -> str:
        """The request in words: `drain of web-1`, `rebalance of all services`."""
        return f"{self.command} of {', '.join((*self.nodes, *self.services)) or 'all services'}"

    def to_json(self) -> str:
        return json.dumps(asdict(self))


@dataclass(frozen=True)
class ProgressEvent:
    """One line of progress: about what, and since when by the steward's clock, in UTC."""

    at: str
    about: str
    text: str


@dataclass(frozen=True)
class StewardAnswer:
    """Where a request stands.

    `until`: when its time is over, in seconds since 1970; `reason`: why it ended so; `nodes`: their ids.
    `stops`: ids of services that fit nowhere else, and that the operator lets stop with the nodes.
    `levelled`: by service id, how many of its tasks a level has moved, or tried to.
    `changed`: the steward had to do something for it; what is as asked for already is left alone.
    """

    request: str
    state: str = OPEN
    until: float = 0.0
    nodes: tuple[str, ...] = ()
    reason: str = ""
    events: tuple[ProgressEvent, ...] = ()
    epoch: int = 0
    stops: tuple[str, ...] = ()
    levelled: Mapping[str, int] = field(default_factory=dict)
    changed: bool = False
    code: str = ""
    """The `ReasonCode` that goes with `reason`."""
    counts: Mapping[str, int] = field(default_factory=dict)
    """By service ID, how many tasks have to run again before a drain is done."""
    stuck: tuple[str, ...] = ()
    """The services and tasks that a drain was waiting for when it failed or was cancelled."""
    rollback_until: float = 0.0
    """When a failed or cancelled request ends even if it is not fully rolled back, in seconds since 1970."""

    @property
    def finished(self) -> bool:
        return self.state in FINISHED

    def with_events(self, at: str, texts: Mapping[str, str]) -> tuple[ProgressEvent, ...]:
        """Return the events and, for each subject whose text has changed, a new one."""
        last = {event.about: event.text for event in self.events}
        new = [
            ProgressEvent(at, about, text[:MOST_CHARACTERS])
            for about, text in texts.items()
            if last.get(about) != text[:MOST_CHARACTERS]
        ]
        return (*self.events, *new)[-MOST_EVENTS:]

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


def read_request(document: str) -> Request:
    """Return the request, of a later schema only id and kind; Unknown if it cannot even be answered."""
    raw = read_document(document, "request")
    try:
        if raw.get("schema") != SCHEMA:
            return Request(str(raw.get("id")), str(raw.get("kind")), schema=int(raw.get("schema") or 0))
        return Request(
            id=str(raw["id"]),
            kind=str(raw["kind"]),
            nodes=_texts(raw.get("nodes", ())),
            by=str(raw.get("by", "")),
            at=str(raw.get("at", "")),
            seconds=finite(raw.get("seconds", Request.seconds)),
            interrupt=raw.get("interrupt") is True,
            force=raw.get("force") is True,
            cancel=raw.get("cancel") is True,
            services=_texts(raw.get("services", ())),
            count=int(raw.get("count", 0)),
            accept_exposure=raw.get("accept_exposure") is True,
            delete_volumes=_consent(raw.get("delete_volumes")),
            protocol=int(raw.get("protocol", 1)),
        )
    except (KeyError, OverflowError, TypeError, ValueError) as error:
        raise Unknown(
            f"request: the table's item cannot be read ({error}). Delete it and try again"
        ) from error


def read_answer(document: str) -> StewardAnswer:
    """Return the answer; Unknown if somebody has edited it into something else."""
    raw = read_document(document, "answer")
    try:
        return StewardAnswer(
            request=str(raw["request"]),
            state=str(raw["state"]),
            until=finite(raw["until"]),
            nodes=_texts(raw["nodes"]),
            reason=str(raw["reason"]),
            events=tuple(ProgressEvent(str(e["at"]), str(e["about"]), str(e["text"])) for e in raw["events"]),
            epoch=int(raw["epoch"]),
            stops=_texts(raw.get("stops", ())),
            levelled={str(service): int(count) for service, count in raw.get("levelled", {}).items()},
            changed=raw.get("changed", True) is True,
            code=str(raw.get("code", "")),
            counts={str(service): int(count) for service, count in raw.get("counts", {}).items()},
            stuck=_texts(raw.get("stuck", ())),
            rollback_until=finite(raw.get("rollback_until", 0.0)),
        )
    except (AttributeError, KeyError, OverflowError, TypeError, ValueError) as error:
        raise Unknown(
            f"answer: the table's item cannot be read ({error}). Delete it and try again"
        ) from error


def read_document(document: str, name: str) -> dict[str, Any]:
    """Return an item's JSON object; Unknown, with the item's name, if it is none."""
    try:
        raw = json.loads(document)
    except (ValueError, RecursionError):
        raw = None
    if not isinstance(raw, dict):
        raise Unknown(f"{name}: the table's item is not a JSON object. Delete it and try again")
    return raw


def _consent(names: object) -> tuple[str, ...] | None:
    """Accept only a list as consent: any other empty value would mean all volumes."""
    return _texts(names) if isinstance(names, list) else None


def _texts(values: Sequence[Any]) -> tuple[str, ...]:
    if isinstance(values, str):
        raise TypeError(f"{values!r:.60} is not a list")
    return tuple(str(one) for one in values)
