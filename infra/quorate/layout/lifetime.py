"""Compute the exact mean time to quorum loss, starting from a healthy cluster.

Zones and nodes fail and recover independently at constant rates, which forms a Markov chain. Zones with equal
manager counts and rates are interchangeable, so a state records how many zones are in each condition. The
mean times t of the states with a quorum solve A t = 1, where A t = exit_i t_i + sum_j rate_ij (t_i - t_j).

Quorum loss is rare, so A is nearly singular and rounding errors dominate plain elimination or iteration. The
chain is reversible, so A is symmetric in the inner product of the stationary weights. Conjugate gradients
with the constant vector deflated (Nicolaides, SIAM J. Numer. Anal. 24(2), 1987) converge quickly and preserve
precision: rare events enter only through the flux into quorum loss, a sum of positive terms.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations_with_replacement, product
from math import comb, factorial, isfinite, prod

from quorate.layout.bounds import Spread, as_spread, text
from quorate.layout.errors import LayoutError
from quorate.layout.majority import quorum

MAX_STATES = 20_000
PRECISION = 1e-13
ROUNDS = 500
"""Iteration limit. Numerically solvable inputs converge in a few dozen iterations."""


@dataclass(frozen=True)
class Rates:
    """Mean time between failures and mean time to repair, in hours, for a node and a zone."""

    node_mtbf: float
    node_mttr: float
    zone_mtbf: float
    zone_mttr: float

    def __post_init__(self) -> None:
        for name in ("node_mtbf", "node_mttr", "zone_mtbf", "zone_mttr"):
            value = getattr(self, name)
            number = isinstance(value, int | float) and not isinstance(value, bool)
            if not number or not 0 < value < float("inf"):
                raise LayoutError(f"{name.replace('_', ' ')} is {value!r}: expected hours above 0")

    @property
    def node_outage(self) -> float:
        """The fraction of time that a node is down independently of its zone."""
        return self.node_mttr / (self.node_mtbf + self.node_mttr)

    @property
    def zone_outage(self) -> float:
        """The fraction of time that a zone is down."""
        return self.zone_mttr / (self.zone_mtbf + self.zone_mttr)


Condition = tuple[bool, int]
"""Whether a zone is up, and how many of its nodes have not failed individually."""
State = tuple[tuple[Condition, ...], ...]
"""The sorted conditions of each group of zones with equal manager counts."""


def state_count(spread: Spread) -> int:
    """Return the number of states in the chain. Chains above MAX_STATES are not solved."""
    sizes = {count for count in spread if count}
    return prod(comb(2 * (size + 1) + spread.count(size) - 1, spread.count(size)) for size in sizes)


def mean_time_to_quorum_loss(spread: Spread, rates: Rates) -> float:
    """Return the mean hours to quorum loss. Raise LayoutError if the chain has too many states."""
    checked = as_spread(spread)
    groups = [(size, checked.count(size)) for size in sorted({count for count in checked if count})]
    states = state_count(checked)
    if states > MAX_STATES:
        raise LayoutError(
            f"the mean time to quorum loss of {sum(checked)} managers over {len(checked)} zones has {states} "
            f"states, more than {MAX_STATES}: use fewer managers"
        )
    try:
        hours = _Chain(groups, quorum(sum(checked)), rates).solve()
    except ArithmeticError:
        hours = None
    if hours is None or not 0 < hours < float("inf"):
        raise LayoutError(
            f"the mean time to quorum loss of {text(checked)} cannot be computed from these rates: the "
            "calculation exceeds floating-point precision. Use rates that are closer together"
        )
    return hours


class _Chain:
    """The states with a quorum, their stationary weights, and their transition and exit rates."""

    def __init__(self, groups: Sequence[tuple[int, int]], needed: int, rates: Rates) -> None:
        self.rates = rates
        every = product(*(_conditions(size, zones) for size, zones in groups))
        good = [state for state in every if _answering(state) >= needed]
        index = {state: number for number, state in enumerate(good)}
        self.start = index[tuple(((True, size),) * zones for size, zones in groups)]
        self.weights = [self._weight(state, groups) for state in good]
        self.into: list[list[tuple[int, float]]] = []
        self.exits: list[float] = []
        for state in good:
            chances: dict[int, float] = {}
            lost = 0.0
            for rate, after in self._changes(state, groups):
                if after in index:
                    chances[index[after]] = chances.get(index[after], 0.0) + rate
                else:
                    lost += rate
            self.into.append(list(chances.items()))
            self.exits.append(lost)

    def _weight(self, state: State, groups: Sequence[tuple[int, int]]) -> float:
        """Return the stationary probability of a state, up to a common factor."""
        zone_odds = self.rates.zone_mttr / self.rates.zone_mtbf
        node_odds = self.rates.node_mttr / self.rates.node_mtbf
        weight = 1.0
        for (size, zones), conditions in zip(groups, state, strict=True):
            weight *= factorial(zones)
            for condition in set(conditions):
                up, answering = condition
                share = (1.0 if up else zone_odds) * comb(size, answering) * node_odds ** (size - answering)
                alike = conditions.count(condition)
                weight *= share**alike / factorial(alike)
        return weight

    def _changes(self, state: State, groups: Sequence[tuple[int, int]]) -> Iterator[tuple[float, State]]:
        """Yield the hourly rate and target state of each transition."""
        rates = self.rates
        for group, ((size, _), conditions) in enumerate(zip(groups, state, strict=True)):
            for place, (up, answering) in enumerate(conditions):
                changes = [(1 / rates.zone_mtbf if up else 1 / rates.zone_mttr, (not up, answering))]
                if answering:
                    changes.append((answering / rates.node_mtbf, (up, answering - 1)))
                if answering < size:
                    changes.append(((size - answering) / rates.node_mttr, (up, answering + 1)))
                for rate, changed in changes:
                    after = tuple(sorted((*conditions[:place], changed, *conditions[place + 1 :])))
                    yield rate, (*state[:group], after, *state[group + 1 :])

    def solve(self) -> float | None:
        """Return the mean time from the healthy state, or None if the solver does not converge."""
        size = len(self.weights)
        flux = self._inner(self.exits, [1.0] * size)
        scale = [
            lost + sum(rate for _, rate in into) for lost, into in zip(self.exits, self.into, strict=True)
        ]
        solution = [0.0] * size
        residual = self._deflate([1.0] * size, flux)
        total = sum(self.weights)
        near = PRECISION**2 * max(total, self._inner(residual, residual))
        direction: list[float] = []
        before = 0.0
        for _ in range(ROUNDS):
            if self._inner(residual, residual) <= near:
                break
            scaled = [value / by for value, by in zip(residual, scale, strict=True)]
            now = self._inner(residual, scaled)
            direction = (
                [value + now / before * old for value, old in zip(scaled, direction, strict=True)]
                if direction
                else scaled
            )
            ahead = self._deflate(self._apply(direction), flux)
            step = now / self._inner(direction, ahead)
            if not isfinite(step):
                return None
            solution = [value + step * move for value, move in zip(solution, direction, strict=True)]
            residual = [value - step * move for value, move in zip(residual, ahead, strict=True)]
            before = now
        else:
            return None
        return (total - self._inner(self.exits, solution)) / flux + solution[self.start]

    def _apply(self, times: Sequence[float]) -> list[float]:
        return [
            lost * time + sum(rate * (time - times[other]) for other, rate in into)
            for time, lost, into in zip(times, self.exits, self.into, strict=True)
        ]

    def _deflate(self, vector: Sequence[float], flux: float) -> list[float]:
        share = self._inner(vector, [1.0] * len(vector)) / flux
        return [value - share * lost for value, lost in zip(vector, self.exits, strict=True)]

    def _inner(self, values: Sequence[float], other: Sequence[float]) -> float:
        return sum(w * a * b for w, a, b in zip(self.weights, values, other, strict=True))


def _conditions(size: int, zones: int) -> list[tuple[Condition, ...]]:
    each = sorted(product((False, True), range(size + 1)))
    return list(combinations_with_replacement(each, zones))


def _answering(state: State) -> int:
    return sum(answering for conditions in state for up, answering in conditions if up)
