"""Parse and format durations such as `90`, `10m` and `1h30m`, for command options and service labels."""

from __future__ import annotations

import re

UNITS = {"d": 86_400, "h": 3600, "m": 60, "s": 1}
_EXAMPLES = {"90s": 90, "10m": 600, "1h30m": 5400}


def parse_duration(text: str, minimum: float, maximum: float, *, whole: bool = False) -> float:
    """Return a duration in seconds. A number without a unit is in seconds.

    Raises ValueError, which states the limits, if the duration is malformed or out of range, or if it has a
    fraction of a second and `whole` is set.
    """
    seconds = _seconds(text)
    if seconds is None or not minimum <= seconds <= maximum or (whole and seconds % 1):
        examples = [example for example, length in _EXAMPLES.items() if minimum <= length <= maximum]
        such_as = f", such as {' or '.join(examples)}" if examples else ""
        raise ValueError(
            f"expected a duration from {format_duration(minimum)} to {format_duration(maximum)}"
            f"{' in whole seconds' if whole else ''}{such_as}"
        )
    return seconds


def format_duration(seconds: float) -> str:
    """Format a duration so that `parse_duration` accepts it: 5400 becomes `1h30m`."""
    if seconds % 1:
        return f"{seconds:g}"
    rest = int(seconds)
    text = ""
    for unit, size in UNITS.items():
        count, rest = divmod(rest, size)
        text += f"{count}{unit}" if count else ""
    return text or "0s"


def _seconds(text: str) -> float | None:
    if re.fullmatch(r"([0-9]{1,9}[dhms]){1,4}", text):
        return float(sum(int(count) * UNITS[unit] for count, unit in re.findall(r"([0-9]+)(.)", text)))
    try:
        return float(text) if text.isascii() else None
    except ValueError:
        return None
