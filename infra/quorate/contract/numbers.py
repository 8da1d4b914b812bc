"""Parse the numbers in table items and labels."""

from __future__ import annotations

import math


def finite(value: str | float) -> float:
    """Like `float`, but raise ValueError for NaN and infinity, with which a deadline would never pass."""
    try:
        number = float(value)
    except OverflowError:
        number = math.inf
    if not math.isfinite(number):
        raise ValueError(f"invalid value {value!r:.40}: expected a finite number")
    return number
