"""Read price tables and tables of round-trip times between zones."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import cast

from quorate.cli.planner.files import read_json
from quorate.cli.planner.inputs.arguments import shortened
from quorate.errors import UsageError
from quorate.layout.cost import LIST_PRICES, Prices
from quorate.layout.errors import LayoutError
from quorate.layout.latency import Matrix, as_matrix

NUMBERS = ("hours", "disk_gib", "nat_gateway", "interface_endpoint", "load_balancer", "public_address")
TEXTS = ("date", "region", "currency")
MOST = 1e9
"""The maximum price, which keeps totals finite."""


def read_prices(name: str) -> Prices:
    """Read a price table. `date` is required; other fields default to the built-in prices."""
    raw = _read(name, "price table")
    unknown = set(raw) - {"schema", "instances", *NUMBERS, *TEXTS}
    if unknown:
        raise UsageError(
            f"price table {name!r}: unknown field {shortened(min(unknown))}; fields are date, region, "
            f"currency, instances, {', '.join(NUMBERS)}"
        )
    if not isinstance(raw.get("date"), str):
        raise UsageError(f"price table {name!r} has no date: add the date of its prices as a string")
    instances = raw.get("instances", {})
    if not isinstance(instances, Mapping):
        raise UsageError(f"price table {name!r}: instances must map instance types to hourly prices")
    return Prices(
        date=str(raw["date"]),
        region=str(raw.get("region", LIST_PRICES.region)),
        currency=str(raw.get("currency", LIST_PRICES.currency)),
        instances={
            **LIST_PRICES.instances,
            **{kind: _price(name, kind, value) for kind, value in instances.items()},
        },
        **{field: _price(name, field, raw.get(field, getattr(LIST_PRICES, field))) for field in NUMBERS},
    )


def read_round_trips(name: str, zones: Sequence[str]) -> Matrix:
    """Read a matrix {"zones": […], "rtt_ms": [[…]]} and reorder it to match `zones`."""
    raw = _read(name, "round-trip table")
    named, rows = raw.get("zones"), raw.get("rtt_ms")
    if not isinstance(named, list) or not isinstance(rows, list):
        raise UsageError(
            f"round-trip table {name!r} needs both lists: "
            '{"zones": ["a", "b"], "rtt_ms": [[0.2, 0.8], [0.8, 0.2]]}'
        )
    try:
        matrix = as_matrix([row if isinstance(row, list) else [] for row in rows], len(named))
    except LayoutError as error:
        raise UsageError(f"{name}: {error}") from None
    missing = [zone for zone in zones if zone not in named]
    if missing:
        raise UsageError(
            f"round-trip table {name!r} has no zone {missing[0]!r}: it has {', '.join(map(str, named))}. "
            f"Name the layout's zones with --zone"
        )
    order = [named.index(zone) for zone in zones]
    return [[matrix[a][b] for b in order] for a in order]


def timed_zones(name: str) -> list[str]:
    """Return the zones in a round-trip table. Raise UsageError if the table is invalid."""
    read_round_trips(name, ())
    return [str(zone) for zone in cast("list[object]", _read(name, "round-trip table")["zones"])]


def _read(name: str, what: str) -> Mapping[str, object]:
    raw = read_json(name, what)
    if not isinstance(raw, dict):
        raise UsageError(f"{what} {name!r} is not a JSON object")
    return raw


def _price(name: str, field: str, value: object) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value <= MOST:
        raise UsageError(
            f"price table {name!r}: {field} is {shortened(str(value))}, expected a price from 0 to {MOST:g}"
        )
    return float(value)
