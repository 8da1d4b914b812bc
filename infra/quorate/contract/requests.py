"""Operator requests and the steward's responses, exchanged through the DynamoDB table.

Only one change is active at a time. An operator writes `request#change` with a compare-and-swap against the
last completed request. Only the leader writes `answer#change`, after verifying its leadership. The next
request can be submitted once the response's state is in FINISHED.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from enum import StrEnum
from typing import Any, Self

from quorate.contract.codec import SCHEMA, Record, convert
from quorate.errors import Refused

PROTOCOL = 2
"""Written into requests and forecasts. A peer that omits it has no termination check, and is refused."""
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
"""The kind of a check that asks the termination check about instances."""
PORTS = "ports"
"""The kind of a check that asks which ports services publish."""

OPEN = "open"
DONE = "done"
REFUSED = "refused"
FAILED = "failed"
CANCELLED = "cancelled"
FINISHED = frozenset({DONE, REFUSED, FAILED, CANCELLED})

MAX_EVENTS = 100
MAX_CHARACTERS = 300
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
    NODE_UNHEALTHY = "node-unhealthy"
    UNBALANCED = "unbalanced"
    NODES_OUTDATED = "nodes-outdated"


class RequestRefused(Refused):
    """A refusal with a reason code."""

    def __init__(self, code: ReasonCode, given: str, bound: str, reason: str, next_step: str) -> None:
        super().__init__(given, bound, reason, next_step)
        self.code = code


@dataclass(frozen=True)
class Request(Record):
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
    """For a pool roll, the Unix time of its command's last heartbeat, or 0 if it sent none."""
    unattended: bool = False
    """Services consent to interruptions by label, and a new manager is tested before its promotion."""
    bake_seconds: float = 0.0
    """How long that manager must be healthy."""

    _name = "request"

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

    @classmethod
    def from_dict(cls, raw: Mapping[str, Any]) -> Self:
        """Read only the ID and the kind of a request with another schema, which is enough to refuse it."""
        if (schema := raw.get("schema")) != SCHEMA:
            return cls(str(raw.get("id")), str(raw.get("kind")), schema=convert(schema or 0, int))
        # Only a list is consent: any other empty value would mean all volumes.
        consent = names if isinstance(names := raw.get("delete_volumes"), list) else None
        return super().from_dict({"protocol": 1, **raw, "delete_volumes": consent})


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
    healthy_since: Mapping[str, float] = field(default_factory=dict)
    """In an unattended request, the Unix time since which the successor has been healthy."""
    approved: str = ""
    """In an unattended request, the successor that may be promoted."""


@dataclass(frozen=True)
class StewardAnswer(Record):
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
    """The services and tasks that an unsuccessful drain was waiting for, or that a rebalance gave up on."""
    rollback_until: float = 0.0
    """When a failed or cancelled request ends even if it is not fully rolled back, in seconds since 1970."""
    roll: RollProgress = RollProgress()

    _name = "answer"
    _required = ("state", "until", "nodes", "reason", "events", "epoch")

    @property
    def finished(self) -> bool:
        return self.state in FINISHED

    def with_events(self, at: str, texts: Mapping[str, str]) -> tuple[ProgressEvent, ...]:
        """Append an event for each subject whose message has changed, and return all events."""
        last = {event.about: event.text for event in self.events}
        new = [
            ProgressEvent(at, about, text[:MAX_CHARACTERS])
            for about, text in texts.items()
            if last.get(about) != text[:MAX_CHARACTERS]
        ]
        return (*self.events, *new)[-MAX_EVENTS:]

    @classmethod
    def from_dict(cls, raw: Mapping[str, Any]) -> Self:
        return super().from_dict({"changed": True, **raw})
