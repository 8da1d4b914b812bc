"""The cluster's event history, which managers append to and `quorate cluster events` reads.

Each kind has its own table item, so that frequent scaling cannot displace a rare change of leader.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated

from msgspec import Meta

from quorate.contract.codec import convert, parse_object, without_control_characters
from quorate.errors import Unknown

EVENTS_PREFIX = "report#events#"
"""Followed by a kind. Only managers write these items."""
MAX_HISTORY_BYTES = 100_000
MAX_TEXT_LENGTH = 500
MAX_TIMESTAMP = 1e11


class EventKind(StrEnum):
    LEADER = "leader"
    MEMBERSHIP = "membership"
    REPLACEMENT = "replacement"
    DRAIN = "drain"
    SCALING = "scaling"
    BACKUP = "backup"
    SERVICE = "service"
    VOLUME = "volume"
    DEPLOYMENT = "deployment"
    NODE = "node"


@dataclass(frozen=True)
class Event:
    """Something that happened to `subject` at the Unix time `at`.

    Programs compare `action` and the reason code `reason`; `message` may change. `node` is the hostname of a
    subject that is a node. Older agents do not record it.
    """

    id: str
    at: Annotated[float, Meta(ge=0, lt=MAX_TIMESTAMP)]
    kind: str
    action: str
    subject: str
    reason: str
    message: str
    node: str = ""


def write_history(events: Sequence[Event]) -> str:
    """Serialize the last events that fit the size limit, without duplicates."""
    rows = []
    size = 0
    for event in reversed({event.id: event for event in events}.values()):
        size += len(json.dumps(vars(event))) + len(", ")
        if size > MAX_HISTORY_BYTES:
            break
        rows.append(vars(event))
    return json.dumps({"schema": 1, "events": rows[::-1]})


def read_history(document: str) -> list[Event]:
    """Parse one item's events and remove control characters. Raises Unknown if it is malformed."""
    try:
        return convert(without_control_characters(parse_object(document).get("events")), list[Event])
    except (ValueError, RecursionError) as error:
        raise Unknown(f"invalid event history ({error!s:.80})") from error
