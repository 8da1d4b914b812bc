"""Round-trip times between managers, for `quorate cluster rtt`.

Each manager writes them to the ROUND_TRIPS attribute of its own `report#` item.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated

from msgspec import Meta

from quorate.contract.codec import Record

ROUND_TRIPS = "round_trips"
ROUND_TRIP_SECONDS = 3600.0
"""The interval between a manager's measurements."""
LONGEST_MILLISECONDS = 60_000.0


@dataclass(frozen=True)
class RoundTrips(Record):
    """Median round-trip times from a manager in `zone` to each zone, measured at the Unix time `at`."""

    at: float
    zone: str
    milliseconds: Mapping[str, Annotated[float, Meta(ge=0, le=LONGEST_MILLISECONDS)]]

    _name = "round-trip times"
