"""Input limits and validation for layout calculations."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from quorate.layout.errors import LayoutError
from quorate.plurals import counted

Spread = tuple[int, ...]
"""Managers per zone, in the order of the zones."""

MAX_MANAGERS = 99
MAX_ZONES = 16
MAX_NAME = 64
SEPARATORS = ",+="


def whole(value: object, what: str, low: int, high: int) -> int:
    """Return `value` if it is an int (not a bool) in low..high; raise LayoutError otherwise."""
    if isinstance(value, bool) or not isinstance(value, int):
        raise LayoutError(f"{what} is {value!r}: expected an integer from {low} to {high}")
    if not low <= value <= high:
        raise LayoutError(f"{what} is {_brief(value)}: expected {low} to {high}")
    return value


def managers(value: object) -> int:
    """Return `value` if it is a count of managers, 1 to MAX_MANAGERS; raise LayoutError otherwise."""
    return whole(value, "the count of managers", 1, MAX_MANAGERS)


def zones(value: object) -> int:
    """Return `value` if it is a count of zones, 1 to MAX_ZONES; raise LayoutError otherwise."""
    return whole(value, "the count of zones", 1, MAX_ZONES)


def as_spread(values: Iterable[int]) -> Spread:
    """Validate a spread: up to MAX_ZONES non-negative integers that total 1 to MAX_MANAGERS."""
    spread = tuple(values)
    if _is_sound(spread):
        return spread
    zones(len(spread))
    for place, count in enumerate(spread, start=1):
        whole(count, f"number {place} of the layout", 0, MAX_MANAGERS)
    whole(sum(spread), f"the count of managers in layout {text(spread)}", 1, MAX_MANAGERS)
    return spread


def _is_sound(spread: Spread) -> bool:
    """Check validity on a fast path, because searches validate very many spreads."""
    return (
        0 < len(spread) <= MAX_ZONES
        and set(map(type, spread)) == {int}
        and min(spread) >= 0
        and 1 <= sum(spread) <= MAX_MANAGERS
    )


def probability(value: float, what: str) -> float:
    """Return `value` if it is a probability; raise LayoutError otherwise (also for nan)."""
    is_number = isinstance(value, int | float) or hasattr(value, "numerator")
    if isinstance(value, bool) or not is_number:
        raise LayoutError(f"{what} is {value!r}: expected a probability between 0 and 1")
    if not 0 <= value <= 1:
        raise LayoutError(f"{what} is {value!r}: expected a probability between 0 and 1")
    return value


def names(zone_names: Sequence[str], count: int) -> tuple[str, ...]:
    """Return `zone_names` after checking that they are `count` valid, unique names."""
    given = tuple(zone_names)
    if len(given) != count:
        raise LayoutError(
            f"{counted(len(given), 'zone name')} for a layout over "
            f"{counted(count, 'zone')}: name each zone once"
        )
    for name in given:
        if not name.strip() or given.count(name) > 1:
            raise LayoutError(f"zone name {name[:40]!r}: zone names must be unique and not empty")
        if len(name) > MAX_NAME or not name.isprintable() or any(sign in name for sign in SEPARATORS):
            raise LayoutError(
                f"zone name {name[:40]!r}: at most {MAX_NAME} printable characters, and none of "
                f"{SEPARATORS!r}, which separate names and numbers"
            )
    check_spelling(given, "zones")
    return given


def check_spelling(given: Iterable[str], what: str) -> None:
    """Raise LayoutError if two names differ only in case or surrounding spaces."""
    seen: dict[str, str] = {}
    for name in given:
        if (other := seen.setdefault(name.strip().casefold(), name)) != name:
            raise LayoutError(
                f"{what} {other[:80]!r} and {name[:80]!r} differ only in case or spacing: use one spelling"
            )


def letters(count: int) -> tuple[str, ...]:
    """Return the default zone names: a, b, c, …"""
    return tuple(chr(ord("a") + zone) for zone in range(count))


def change_zone(spread: Spread, zone: int, by: int) -> Spread:
    """Return `spread` with `by` added to the manager count at index `zone`."""
    return (*spread[:zone], spread[zone] + by, *spread[zone + 1 :])


def text(spread: Sequence[int]) -> str:
    """Format a spread in command-line notation, such as 2,2,1."""
    return ",".join(str(count) for count in spread)


def _brief(value: int) -> str:
    digits = str(value) if abs(value) < 10**12 else f"about 10^{value.bit_length() * 301 // 1000}"
    return digits if value >= 0 or digits[0] == "-" else f"-{digits}"
