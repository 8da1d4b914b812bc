"""Operator requests and the steward's responses, exchanged through the DynamoDB table.

Only one change is active at a time. An operator writes `request#change` with a compare-and-swap against the
last completed request. Only the leader writes `answer#change`, after verifying its leadership. The next
request can be submitted once the response's state is in FINISHED.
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
REPLACE = "replace"
"""The kind of a request that replaces one manager, whatever its image."""
ROLL_MANAGERS = "roll-managers"
"""The kind of a request that replaces the named managers one at a time."""
PIN, UNPIN = "pin", "unpin"
"""The kinds of the requests that move and release one service's home. Their response names the instance."""
KINDS = ("drain", "undrain", "level", REPLACE, ROLL_MANAGERS, PIN, UNPIN)
"""The supported request kinds. The error for an unknown kind lists them."""
SCALE_IN = "scale-in"
"""The kind of a check that selects nodes for scale-in. It is never submitted as a change."""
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
"""Limit per event, because a DynamoDB item holds at most 400 KB."""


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
    REBALANCING = "rebalancing"
    DEGRADED = "degraded"
    ENGINE_DOWNGRADE = "engine-downgrade"
    OLD_AGENT = "old-agent"
    LAUNCH_FAILED = "launch-failed"
    BACKUP_FAILED = "backup-failed"


class RequestRefused(Refused):
    """A refusal with a reason code."""

    def __init__(self, code: ReasonCode, given: str, bound: str, reason: str, next_step: str) -> None:
        super().__init__(given, bound, reason, next_step)
        self.code = code


@dataclass(frozen=True)
class Request:
    """An operator's request. `nodes` are as typed, `seconds` is the timeout, and `at` is in UTC.

    `services` names the services to rebalance; empty means all. `interrupt` allows brief downtime for
    services that cannot move without it. `force` allows stopping tasks that cannot run elsewhere. `cancel` is
    set when the operator cancels the request.

    In a scale-in check, `count` is how many of `nodes` to terminate, and `accept_exposure` accepts that a
    zone outage could then leave tasks unschedulable.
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
    engine: str = ""
    """The engine version of the image that new managers launch with, or empty if it is unknown."""
    renewed: float = 0.0
    """For a pool roll, the Unix time of its command's last heartbeat. Older commands send none."""

    @property
    def command(self) -> str:
        """The name of the subcommand that posts this kind of request."""
        return {"level": "rebalance", ROLL_MANAGERS: "roll"}.get(self.kind, self.kind)

    @property
    def subject(self) -> str:
        """A description such as `drain of web-1` or `rebalance of all services`."""
        if self.kind == ROLL_MANAGERS:
            return "roll of the managers"
        if self.kind == PIN:
            return f"pin of {', '.join(self.services)} to {', '.join(self.nodes)}"
        noun = "replacement" if self.kind == REPLACE else self.command
        return f"{noun} of {', '.join((*self.nodes, *self.services)) or 'all services'}"

    def to_json(self) -> str:
        return json.dumps(asdict(self))


@dataclass(frozen=True)
class ProgressEvent:
    """A progress message, with its subject and a UTC timestamp from the steward's clock."""

    at: str
    about: str
    text: str


@dataclass(frozen=True)
class RollProgress:
    """The state of a manager roll or replacement, in instance IDs.

    `current` is being replaced in `slot`, and `launched` lists the successors that have been seen there.
    """

    queued: tuple[str, ...] = ()
    current: str = ""
    slot: str = ""
    launched: tuple[str, ...] = ()
    replaced: tuple[str, ...] = ()
    awaits_backup: bool = False


@dataclass(frozen=True)
class StewardAnswer:
    """The status of a request.

    `until` is the deadline as a Unix time, `reason` explains the outcome, and `nodes` are node IDs. `stops`
    has the IDs of services that cannot run elsewhere and that the operator has allowed to stop. `levelled`
    counts a rebalance's attempted task moves by service ID. `changed` is false if the cluster was already in
    the requested state.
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
    roll: RollProgress = RollProgress()

    @property
    def finished(self) -> bool:
        return self.state in FINISHED

    def with_events(self, at: str, texts: Mapping[str, str]) -> tuple[ProgressEvent, ...]:
        """Append an event for each subject whose message has changed, and return all events."""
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
    """Parse a request, or only its ID and kind if the schema is newer. Raises Unknown if it is malformed."""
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
            engine=str(raw.get("engine", "")),
            renewed=finite(raw.get("renewed", 0.0)),
        )
    except (KeyError, OverflowError, TypeError, ValueError) as error:
        raise Unknown(
            f"request: the table's item cannot be read ({error}). Delete it and try again"
        ) from error


def read_answer(document: str) -> StewardAnswer:
    """Parse a response. Raises Unknown if it is malformed."""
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
            roll=_read_roll(raw.get("roll", {})),
        )
    except (AttributeError, KeyError, OverflowError, TypeError, ValueError) as error:
        raise Unknown(
            f"answer: the table's item cannot be read ({error}). Delete it and try again"
        ) from error


def read_document(document: str, name: str) -> dict[str, Any]:
    """Parse an item's JSON object. Raises Unknown, naming the item, for any other content."""
    try:
        raw = json.loads(document)
    except (ValueError, RecursionError):
        raw = None
    if not isinstance(raw, dict):
        raise Unknown(f"{name}: the table's item is not a JSON object. Delete it and try again")
    return raw


def _read_roll(raw: Mapping[str, Any]) -> RollProgress:
    return RollProgress(
        queued=_texts(raw.get("queued", ())),
        current=str(raw.get("current", "")),
        slot=str(raw.get("slot", "")),
        launched=_texts(raw.get("launched", ())),
        replaced=_texts(raw.get("replaced", ())),
        awaits_backup=raw.get("awaits_backup") is True,
    )


def _consent(names: object) -> tuple[str, ...] | None:
    """Accept only a list as consent: any other empty value would mean all volumes."""
    return _texts(names) if isinstance(names, list) else None


def _texts(values: Sequence[Any]) -> tuple[str, ...]:
    if isinstance(values, str):
        raise TypeError(f"{values!r:.60} is not a list")
    return tuple(str(one) for one in values)
