"""The record of a zone drill, which pauses the steward's reactions to silent nodes.

It is a label of the swarm itself. Any leader that can list the nodes can therefore read it, also without AWS.
"""

from __future__ import annotations

from dataclasses import dataclass

from quorate.contract.codec import Record

LABEL_DRILL = "quorate.drill"
DRILL = "drill"
"""The agent feature, and the code of the leader's warning. The warning's subject is the drill's ID."""
MAX_CUT_SECONDS = 600
RECOVERY_SECONDS = 120
"""How long the record outlasts the cut, so that the nodes can reconnect."""
MAX_HOLD_SECONDS = MAX_CUT_SECONDS + RECOVERY_SECONDS + 60
"""How long a leader honours one record, whatever it contains."""


@dataclass(frozen=True)
class Drill(Record):
    """`until` is the Unix time at which the record expires, by a manager's clock."""

    id: str
    zone: str
    until: float
    by: str = ""

    _name = "drill"
    _remedy = "The leader removes it"


@dataclass(frozen=True)
class DrillHold:
    """A drill that the leader honours. `id` is empty if its record is unreadable."""

    id: str
    description: str
