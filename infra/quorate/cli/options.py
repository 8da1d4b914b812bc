"""Argument types that several commands share."""

from __future__ import annotations

import argparse
from collections.abc import Callable

from quorate.durations import UNITS, parse_duration


def duration(
    minimum: float = 1, maximum: float = UNITS["d"], *, whole: bool = False
) -> Callable[[str], float]:
    """Return an argparse type that converts `90`, `10m` or `1h30m` to seconds."""

    def convert(text: str) -> float:
        try:
            return parse_duration(text, minimum, maximum, whole=whole)
        except ValueError as error:
            raise invalid_value(text, str(error)) from None

    return convert


def integer(minimum: int, maximum: int, noun: str = "an integer") -> Callable[[str], int]:
    """Return an argparse type for an integer in a range. `noun` names it in the error message."""

    def convert(text: str) -> int:
        if not text.isdecimal() or len(text) > 20 or not minimum <= int(text) <= maximum:
            raise invalid_value(text, f"expected {noun} from {minimum} to {maximum}")
        return int(text)

    return convert


def invalid_value(text: str, expected: str) -> argparse.ArgumentTypeError:
    """Return the error that an argparse type raises for `text`."""
    return argparse.ArgumentTypeError(f"invalid value {text!r:.80}: {expected}")
