"""The table items with which `quorate cluster recover` restores quorum from a surviving manager."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from enum import StrEnum

from quorate.contract.node_reports import NODE_REPORT
from quorate.contract.numbers import finite
from quorate.contract.requests import SCHEMA, read_document
from quorate.errors import Unknown

RECOVER_ITEM = "request#recover"
"""Written only with the recovery policy."""
SURVIVOR_PREFIX = "survivor#"
"""Followed by an instance ARN. A manager writes only its own item, and only while it has no leader."""

RESUME_SECONDS = 3600.0
"""How long after a swarm is recovered or restored an interrupted command can be repeated to finish it."""


class SurvivorPhase(StrEnum):
    WAITING = "waiting"
    SAVED = "saved"
    FORCING = "forcing"
    FAILED = "failed"


@dataclass(frozen=True)
class RecoverRequest:
    """Asks `survivor` to force a new cluster once the instances in `others` are terminated.

    It applies only while the survivor's log ends at `term` and `index`. Any leader appends to the log, so a
    forgotten request cannot take effect in a later outage.
    """

    id: str
    survivor: str
    term: int
    index: int
    others: tuple[str, ...]

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


@dataclass(frozen=True)
class SurvivorReport:
    """A manager without a leader: the end of its log, and its progress with `request`.

    `detail` is the path of its saved state, or the error if it failed.
    """

    at: float
    term: int
    index: int
    request: str = ""
    phase: SurvivorPhase = SurvivorPhase.WAITING
    detail: str = ""

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


def survivor_item(node_report_item: str) -> str:
    """Return the ID of an instance's survivor item, given the ID of its node report."""
    return SURVIVOR_PREFIX + node_report_item.removeprefix(NODE_REPORT)


def read_recover_request(document: str) -> RecoverRequest:
    """Parse a request. Raises Unknown if it is malformed."""
    raw = read_document(document, RECOVER_ITEM)
    try:
        if raw["schema"] != SCHEMA or not isinstance(raw["others"], list):
            raise ValueError("unsupported format")
        others = tuple(map(str, raw["others"]))
        return RecoverRequest(
            str(raw["id"]), str(raw["survivor"]), int(raw["term"]), int(raw["index"]), others
        )
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"{RECOVER_ITEM}: invalid table item ({error!r:.80}). Delete it") from error


def read_survivor_report(document: str) -> SurvivorReport:
    """Parse a report. Raises Unknown if it is malformed."""
    raw = read_document(document, "survivor report")
    try:
        position = finite(raw["at"]), int(raw["term"]), int(raw["index"])
        return SurvivorReport(*position, str(raw["request"]), SurvivorPhase(raw["phase"]), str(raw["detail"]))
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"survivor report: invalid table item ({error!r:.80})") from error
