"""The table items with which `quorate cluster recover` restores quorum from a surviving manager."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from quorate.contract.codec import Record
from quorate.contract.node_reports import NODE_REPORT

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
class RecoverRequest(Record):
    """Asks `survivor` to force a new cluster once the instances in `others` are terminated.

    It applies only while the survivor's log ends at `term` and `index`. Any leader appends to the log, so a
    forgotten request cannot take effect in a later outage.
    """

    id: str
    survivor: str
    term: int
    index: int
    others: tuple[str, ...]

    _name = RECOVER_ITEM
    _checks_schema = True


@dataclass(frozen=True)
class SurvivorReport(Record):
    """A manager without a leader: the end of its log, and its progress with `request`.

    `detail` is the path of its saved state, or the error if it failed.
    """

    at: float
    term: int
    index: int
    request: str = ""
    phase: SurvivorPhase = SurvivorPhase.WAITING
    detail: str = ""

    _name = "survivor report"
    _required = ("request", "phase", "detail")


def survivor_item(node_report_item: str) -> str:
    """Return the ID of an instance's survivor item, given the ID of its node report."""
    return SURVIVOR_PREFIX + node_report_item.removeprefix(NODE_REPORT)
