"""Round-trip times between managers, for `quorate cluster rtt`.

Each manager writes them to the ROUND_TRIPS attribute of its own `report#` item.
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
"""The interval between a manager's measurements."""
LONGEST_MILLISECONDS = 60_000.0


@dataclass(frozen=True)
class RoundTrips:
    """Median round-trip times from a manager in `zone` to each zone, measured at the Unix time `at`."""

    at: float
    zone: str
    milliseconds: Mapping[str, float]

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})


def read_round_trips(document: str) -> RoundTrips:
    """Parse a manager's measurements. Raises Unknown if they are malformed or out of range."""
    raw = read_document(document, "round-trip times")
    try:
        times = {str(zone): float(time) for zone, time in raw["milliseconds"].items()}
        if not all(0 <= time <= LONGEST_MILLISECONDS for time in times.values()):
            raise ValueError(f"expected times from 0 to {LONGEST_MILLISECONDS:g} ms")
        return RoundTrips(finite(raw["at"]), str(raw["zone"]), times)
    except (AttributeError, KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"a manager's round-trip times cannot be read ({error})") from error
