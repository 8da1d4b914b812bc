"""Checks every input of the package: its bounds, and one clear line for what is outside of them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from quorate.layout.errors import LayoutError

Spread = tuple[int, ...]
"""Managers per zone, in the order of the zones."""

MAX_MANAGERS = 99
MAX_ZONES = 16
MAX_NAME = 64
SEPARATORS = ",+="


def whole(value: object, what: str, low: int, high: int) -> int:
    """Returns `value` if it is an int in low..high; raises LayoutError otherwise (True is no number here)."""
    if isinstance(value, bool) or not isinstance(value, int):
        raise LayoutError(f"{what} is {value!r}: a whole number from {low} to {high} is needed")
    if not low <= value <= high:
        raise LayoutError(f"{what} is {_brief(value)}: the bound is {low} to {high}")
    return value


def managers(value: object) -> int:
    """Returns `value` if it is a count of managers, 1 to MAX_MANAGERS; raises LayoutError otherwise."""
    return whole(value, "the count of managers", 1, MAX_MANAGERS)


def zones(value: object) -> int:
    """Returns `value` if it is a count of zones, 1 to MAX_ZONES; raises LayoutError otherwise."""
    return whole(value, "the count of zones", 1, MAX_ZONES)


def as_spread(values: Iterable[int]) -> Spread:
    """`values` as a spread: whole numbers from 0, at most MAX_ZONES of them, 1 to MAX_MANAGERS in all."""
    spread = tuple(values)
    if _is_sound(spread):
        return spread
    zones(len(spread))
    for place, count in enumerate(spread, start=1):
        whole(count, f"number {place} of the layout", 0, MAX_MANAGERS)
    whole(sum(spread), f"the count of managers in layout {text(spread)}", 1, MAX_MANAGERS)
    return spread


def _is_sound(spread: Spread) -> bool:
    """Checks the common case at once, as searches ask this a hundred thousand times."""
    return (
        0 < len(spread) <= MAX_ZONES
        and set(map(type, spread)) == {int}
        and min(spread) >= 0
        and 1 <= sum(spread) <= MAX_MANAGERS
    )


def probability(value: float, what: str) -> float:
    """Returns `value` if it is a probability; raises LayoutError otherwise (also for nan)."""
    is_number = isinstance(value, int | float) or hasattr(value, "numerator")
    if isinstance(value, bool) or not is_number:
        raise LayoutError(f"{what} is {value!r}: a probability from 0 to 1 is needed")
    if not 0 <= value <= 1:
        raise LayoutError(f"{what} is {value!r}: a probability lies between 0 and 1")
    return value


def names(zone_names: Sequence[str], count: int) -> tuple[str, ...]:
    """Returns `zone_names` if there is one for each of `count` zones, each fit to be one and none twice."""
    given = tuple(zone_names)
    if len(given) != count:
        raise LayoutError(f"{len(given)} zone names for a layout over {count} zones: name each zone once")
    for name in given:
        if not name.strip() or given.count(name) > 1:
            raise LayoutError(f"zone name {name[:40]!r}: zone names must be unique and not empty")
        if len(name) > MAX_NAME or not name.isprintable() or any(sign in name for sign in SEPARATORS):
            raise LayoutError(
                f"zone name {name[:40]!r}: at most {MAX_NAME} printable characters, and none of "
                f"{SEPARATORS!r}, which separate names and numbers"
            )
    return given


def letters(count: int) -> tuple[str, ...]:
    """Returns the names of zones that were given none: a, b, c, …"""
    return tuple(chr(ord("a") + zone) for zone in range(count))


def change_zone(spread: Spread, zone: int, by: int) -> Spread:
    """Returns `spread` with `by` managers more, or fewer, in the zone of that index."""
    return (*spread[:zone], spread[zone] + by, *spread[zone + 1 :])


def text(spread: Sequence[int]) -> str:
    """Writes a spread as it is typed: 2,2,1."""
    return ",".join(str(count) for count in spread)


def _brief(value: int) -> str:
    digits = str(value) if abs(value) < 10**12 else f"about 10^{value.bit_length() * 301 // 1000}"
    return digits if value >= 0 or digits[0] == "-" else f"-{digits}"
