"""What the steward remembers about a scheduled job across leader changes."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated

from msgspec import Meta

from quorate.contract.codec import Record
from quorate.contract.events import MAX_TIMESTAMP


@dataclass(frozen=True)
class JobRecord(Record):
    """The progress of the job named `job` under `schedule`. Times are Unix times.

    `handled`: no due time up to this one starts a run any more.
    `missed`: the last due time that started no run, or 0 if a run has ended since.
    `reported`: the creation time of the last run whose end was noticed.
    """

    job: str
    schedule: str = ""
    handled: Annotated[float, Meta(ge=0, lt=MAX_TIMESTAMP)] = 0.0
    missed: Annotated[float, Meta(ge=0, lt=MAX_TIMESTAMP)] = 0.0
    reported: float = 0.0
