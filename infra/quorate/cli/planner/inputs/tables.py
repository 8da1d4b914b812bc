"""Read price tables and tables of round-trip times between zones."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import TypeGuard

from quorate.cli.command import complain, nearest
from quorate.cli.planner.files import read_text
from quorate.cli.planner.inputs.arguments import shortened
from quorate.cli.planner.json_files import JsonFile
from quorate.errors import UsageError
from quorate.layout.cost import LIST_PRICES, Prices
from quorate.layout.latency import LONGEST, Matrix

NUMBERS = ("hours", "disk_gib", "nat_gateway", "interface_endpoint", "load_balancer", "public_address")
TEXTS = ("date", "region", "currency")
MOST = 1e9
"""The maximum price, which keeps totals finite."""


def read_prices(name: str, types: Collection[str] = (), fields: Collection[str] = NUMBERS[1:]) -> Prices:
    """Read a price table for a calculation that uses these instance `types` and price `fields`.

    `date` is required. Missing prices default to the built-in ones, unless the currency differs.
    """
    file, raw = _read(name, "price table")
    for key in raw:
        if key not in ("schema", "instances", *NUMBERS, *TEXTS):
            known = ", ".join((*TEXTS, "instances", *NUMBERS))
            raise file.error(f"unknown field {shortened(key)}; fields are {known}", key)
    if "date" not in raw:
        raise UsageError(f"{file.title} has no date: add the date of its prices as a string")
    instances = raw.get("instances", {})
    if not isinstance(instances, Mapping):
        raise file.error("instances must map instance types to hourly prices", "instances")
    date, region, currency = (_text(file, key, raw.get(key, getattr(LIST_PRICES, key)), key) for key in TEXTS)
    spellings = {kind: kind for kind in LIST_PRICES.instances}
    for kind in instances:
        _check_name(file, "instance type", kind, spellings, "instances", kind)
    hourly = {kind: _price(file, price, "instances", kind) for kind, price in instances.items()}
    numbers = {field: _price(file, raw.get(field, getattr(LIST_PRICES, field)), field) for field in NUMBERS}
    missing = sorted({*types} - hourly.keys()) if types or hourly else ["instances"]
    missing += sorted({*fields} - raw.keys())
    other_currency = currency.upper() != LIST_PRICES.currency
    other_region = region != LIST_PRICES.region
    if missing and other_currency:
        raise UsageError(
            f"price table {name!r} is in {currency} but has no price for {', '.join(missing)}: add them, "
            f"because the built-in prices are in {LIST_PRICES.currency}"
        )
    if missing and other_region:
        _warn(name, f"using {LIST_PRICES.region} prices for {', '.join(missing)}")
    if unused := sorted(hourly.keys() - LIST_PRICES.instances.keys() - {*types}):
        hint = nearest(unused[0], LIST_PRICES.instances)
        _warn(name, f"ignoring unknown instance types: {', '.join(unused):.200}{hint}")
    defaults = LIST_PRICES.instances
    if hourly and (other_currency or other_region):  # Do not rank prices from two markets together.
        defaults = {kind: price for kind, price in defaults.items() if kind in types}
    return Prices(date=date, region=region, currency=currency, instances={**defaults, **hourly}, **numbers)


def read_round_trips(name: str, zones: Sequence[str]) -> Matrix:
    """Read a matrix {"zones": […], "rtt_ms": [[…]]} and reorder it to match `zones`."""
    named, matrix = _round_trip_table(name)
    missing = [zone for zone in zones if zone not in named]
    if missing:
        raise UsageError(
            f"round-trip table {name!r} has no zone {missing[0]!r}: it has {', '.join(named)}. "
            f"Name the layout's zones with --zone"
        )
    order = [named.index(zone) for zone in zones]
    return [[matrix[a][b] for b in order] for a in order]


def timed_zones(name: str) -> list[str]:
    """Return the zones in a round-trip table. Raise UsageError if the table is invalid."""
    return _round_trip_table(name)[0]


def _round_trip_table(name: str) -> tuple[list[str], Matrix]:
    file, raw = _read(name, "round-trip table")
    listed = raw.get("zones")
    rows = raw.get("rtt_ms")
    if not isinstance(listed, list) or not isinstance(rows, list):
        example = '{"zones": ["a", "b"], "rtt_ms": [[0.2, 0.8], [0.8, 0.2]]}'
        raise file.error(f"it needs both lists: {example}", "rtt_ms" if isinstance(listed, list) else "zones")
    zones = [str(zone).strip() for zone in listed]
    spellings: dict[str, str] = {}
    for index, zone in enumerate(zones):
        if spellings.get(zone.casefold()) == zone:
            raise file.error(f"it lists a zone twice: name {shortened(zone)} once", "zones", index)
        _check_name(file, "zone", zone, spellings, "zones", index)
    shape = f"{len(zones)} zones need {len(zones)} rows of {len(zones)} numbers"
    if len(rows) != len(zones):
        raise file.error(f"the row count is {len(rows)}, but {shape}", "rtt_ms")
    for a, row in enumerate(rows):
        if not isinstance(row, list) or len(row) != len(zones):
            raise file.error(f"row {a + 1} is {row!r:.60}, but {shape}", "rtt_ms", a)
        for b, time in enumerate(row):
            if not _is_number(time, LONGEST):
                found = f"number {b + 1} of row {a + 1} is {time!r:.60}"
                raise file.error(f"{found}: expected milliseconds from 0 to {LONGEST:g}", "rtt_ms", a, b)
    return zones, rows


def _read(name: str, subject: str) -> tuple[JsonFile, Mapping[str, object]]:
    file = JsonFile(read_text(name, subject), f"{subject} {name!r}")
    if not isinstance(file.value, dict):
        raise UsageError(f"{file.title} is not a JSON object")
    return file, file.value


def _warn(name: str, message: str) -> None:
    complain("warning", f"price table {name!r}: {message}")


def _check_name(file: JsonFile, subject: str, name: str, spellings: dict[str, str], *path: str | int) -> None:
    """Add `name` to `spellings`. Raise UsageError if it is invalid or was spelled differently before."""
    other = spellings.setdefault(_text(file, subject, name, *path).strip().casefold(), name)
    if other != name:
        both = f"{subject}s {shortened(other)} and {shortened(name)}"
        raise file.error(f"{both} differ only in case or spacing: use one spelling", *path)


def _text(file: JsonFile, subject: str, value: object, *path: str | int) -> str:
    if not isinstance(value, str) or not value.isprintable():
        raise file.error(f"{subject} is {value!r:.60}, expected a string without control characters", *path)
    return value


def _price(file: JsonFile, value: object, *path: str) -> float:
    if not _is_number(value, MOST):
        found = f"{path[-1]} is {shortened(str(value))}"
        raise file.error(f"{found}, expected a price from 0 to {MOST:g} without quotes", *path)
    return float(value)


def _is_number(value: object, maximum: float) -> TypeGuard[float]:
    return isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value <= maximum
