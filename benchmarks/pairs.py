"""Times two implementations alternately (A B A B …), so that machine noise affects both equally."""

from __future__ import annotations

import statistics
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol


class Row(Protocol):
    def row(self) -> str:
        """A line of a table in docs/reference/performance.md."""


@dataclass(frozen=True)
class Figure:
    """Quorate's measurements and a baseline's, in `unit`. `bound` is the target for their median ratio."""

    name: str
    ours: tuple[float, ...]
    other: tuple[float, ...]
    bound: float | None
    unit: str = "s"
    is_minimum: bool = False
    """Whether the ratio must reach the bound, as for a rate, instead of staying within it."""

    @property
    def ratios(self) -> tuple[float, ...]:
        return tuple(a / b for a, b in zip(self.ours, self.other, strict=True))

    @property
    def ratio(self) -> float:
        return statistics.median(self.ratios)

    def row(self) -> str:
        target = ""
        if self.bound is not None:
            is_met = self.ratio >= self.bound if self.is_minimum else self.ratio <= self.bound
            target = f"at least {self.bound:g}" if self.is_minimum else f"{self.bound:g}"
            if not is_met:
                target += ", **missed**"
        spread = f"{format_ratio(min(self.ratios))}-{format_ratio(max(self.ratios))}"
        digits = 3 if self.unit in ("s", "ms") else 0
        ours, other = (
            f"{statistics.median(values):.{digits}f} {self.unit}" for values in (self.ours, self.other)
        )
        ratio = f"{format_ratio(self.ratio)} ({spread}, n={len(self.ours)})"
        return " | ".join((self.name, ours, other, ratio, target))


def format_ratio(ratio: float) -> str:
    """Format a ratio with two decimals, or with two significant digits below 0.1."""
    return f"{ratio:.2f}" if ratio >= 0.1 else f"{ratio:.2g}"


HEAD = "Measurement / baseline | Quorate | Baseline | Ratio (range) | Target\n---|---|---|---|---"


def paired(
    name: str, bound: float | None, ours: Callable[[], float], other: Callable[[], float], runs: int
) -> Figure:
    """Call `ours` and `other` alternately `runs` times. Ten or more runs start with a warm-up pair."""
    if runs >= 10:
        ours(), other()
    times = [(ours(), other()) for _ in range(runs)]
    return Figure(name, tuple(a for a, _ in times), tuple(b for _, b in times), bound)
