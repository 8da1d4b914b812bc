"""Round trips from one manager to the others, for `scripts/cluster rtt`.

Each manager writes them into the attribute ROUND_TRIPS of its own `report#` item, beside any complaint.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass

from quorate.contract.numbers import finite
from quorate.contract.requests import SCHEMA, read_document
from quorate.errors import Unknown

ROUND_TRIPS = "round_trips"
ROUND_TRIP_SECONDS = 3600.0
"""Between two measurements of a manager."""
LONGEST_MILLISECONDS = 60_000.0


@dataclass(frozen=True)
class RoundTrips:
    """The median round trip from a manager in `zone` to those of each zone, at `at` in seconds since 1970."""

    at: float
    zone: str
    milliseconds: Mapping[str, float]

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


def read_round_trips(document: str) -> RoundTrips:
    """Returns a manager's measurement; Unknown if it cannot be read, or a time is none."""
    raw = read_document(document, "round-trip times")
    try:
        times = {str(zone): float(time) for zone, time in raw["milliseconds"].items()}
        if not all(0 <= time <= LONGEST_MILLISECONDS for time in times.values()):
            raise ValueError(f"expected times from 0 to {LONGEST_MILLISECONDS:g} ms")
        return RoundTrips(finite(raw["at"]), str(raw["zone"]), times)
    except (AttributeError, KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"a manager's round-trip times cannot be read ({error})") from error
