"""When a pool roll counts as abandoned.

A pool roll runs on the operator's machine, and its command renews the roll's table item as a heartbeat. An
abandoned roll blocks no other work. Its item remains, because it stores the pool's original size.
"""

from __future__ import annotations

import math
from datetime import datetime

from quorate.contract.events import MAX_TEXT_LENGTH, Event, EventKind
from quorate.contract.reports import ReportedWarning
from quorate.contract.requests import Request
from quorate.suggestions import suggest
from quorate.timestamps import format_timestamp

ABANDONED_SECONDS = 15 * 60.0
"""The time without a heartbeat after which a roll is abandoned."""
ROLL_ABANDONED = "roll-abandoned"


def abandoned_at(roll: Request) -> float:
    """Return the Unix time at which the roll is abandoned, unless a heartbeat arrives first."""
    if roll.renewed > 0:
        return roll.renewed + ABANDONED_SECONDS
    try:  # An item that an early release left in the table has only its start.
        return max(0.0, datetime.fromisoformat(roll.at).timestamp()) + ABANDONED_SECONDS
    except (OverflowError, ValueError):
        return math.inf


def is_abandoned(roll: Request, utc: float) -> bool:
    return utc >= abandoned_at(roll)


def describe_blocking(roll: Request) -> str:
    """Explain to a command that a roll in progress blocks it, and for how long at most."""
    pool = _pool(roll)
    return (
        f"{roll.subject} is in progress (requested by {roll.by} at {roll.at}). If it was interrupted, "
        f"continue with {suggest('cluster roll', pool, '--resume')}, or stop it with "
        f"{suggest('cluster scale', f'{pool}={roll.count}')}. It stops blocking other work "
        f"{ABANDONED_SECONDS / 60:.0f} minutes after its command ended"
    )


def abandonment_warning(roll: Request) -> ReportedWarning:
    """Describe an abandoned roll and its remedies."""
    pool = _pool(roll)
    return ReportedWarning(
        ROLL_ABANDONED,
        pool,
        f"the roll of pool {pool} by {roll.by or 'an operator'} has been abandoned since "
        f"{format_timestamp(abandoned_at(roll))}, and may have left extra or drained nodes. Finish it with "
        f"{suggest('cluster roll', pool, '--resume')}, or end it with "
        f"{suggest('cluster scale', f'{pool}={roll.count}')}",
    )


def abandonment_event(roll: Request) -> Event:
    """Return the event for an abandoned roll. Every observer derives the same ID, so it is listed once."""
    at = abandoned_at(roll)
    warning = abandonment_warning(roll)
    message = " ".join(warning.message.split())[:MAX_TEXT_LENGTH]
    event_id = f"{roll.id}-{at:.0f}"
    return Event(event_id, at, EventKind.REPLACEMENT, "abandon-roll", warning.subject, warning.code, message)


def _pool(roll: Request) -> str:
    return roll.nodes[0] if roll.nodes else "POOL"
