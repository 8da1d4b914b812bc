"""Two ways to do one thing, timed in turn (A B A B …), so that a noisy machine disturbs both alike."""

from __future__ import annotations

import statistics
from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True)
class Figure:
    """One ratio: ours to the other way's, each in `unit`; `bound` is asked of the median, if any is."""

    name: str
    ours: tuple[float, ...]
    other: tuple[float, ...]
    bound: float | None
    unit: str = "s"
    at_least: bool = False
    """Whether more is better, so that the bound is a lower one."""

    @property
    def ratios(self) -> tuple[float, ...]:
        return tuple(a / b for a, b in zip(self.ours, self.other, strict=True))

    @property
    def ratio(self) -> float:
        return statistics.median(self.ratios)

    def row(self) -> str:
        """A line of the table in docs/reference/benchmarks.md."""
        verdict = ""
        if self.bound is not None:
            met = self.ratio >= self.bound if self.at_least else self.ratio <= self.bound
            verdict = f"{'at least ' if self.at_least else ''}{self.bound:g}{'' if met else ', **missed**'}"
        spread = f"{shown(min(self.ratios))}-{shown(max(self.ratios))}"
        digits = 3 if self.unit == "s" else 0
        ours, other = (f"{statistics.median(one):.{digits}f} {self.unit}" for one in (self.ours, self.other))
        return (
            f"| {self.name} | {ours} | {other} "
            f"| {shown(self.ratio)} ({spread}, n={len(self.ours)}) "
            f"| {verdict} |"
        )


def shown(ratio: float) -> str:
    """Two digits after the point, or two that are not zero."""
    return f"{ratio:.2f}" if ratio >= 0.1 else f"{ratio:.2g}"


HEAD = "| Measurement / baseline | Quorate | Baseline | Ratio (range) | Target |\n|---|---|---|---|---|"


def paired(
    name: str, bound: float, ours: Callable[[], float], other: Callable[[], float], runs: int
) -> Figure:
    """`runs` pairs of seconds, each from one call of `ours` and one of `other`, after one pair not counted
    when there are many."""
    if runs >= 10:
        ours(), other()
    times = [(ours(), other()) for _ in range(runs)]
    return Figure(name, tuple(a for a, _ in times), tuple(b for _, b in times), bound)
