"""Compares the planner's searches with quoracle on the same problem, and with a one-second budget.

PYTHONPATH=infra .venv/bin/python benchmarks/layout_search.py
"""

from __future__ import annotations

import random
import time
import warnings
from collections.abc import Callable, Iterator, Sequence
from functools import reduce
from itertools import combinations, product
from operator import add, mul

from quoracle import Node, QuorumSystem

from pairs import HEAD, Figure, paired
from quorate.layout import Zone, plan, tolerance
from quorate.layout.moves import plan_move

SAMPLE = 100
"""quoracle evaluates only every SAMPLE-th layout, and its time is multiplied by SAMPLE."""


def spreads() -> Iterator[tuple[int, ...]]:
    """Yield every layout of 1 to 9 managers over 1 to 6 distinct zones."""
    for zones in range(1, 7):
        for counts in product(range(10), repeat=zones):
            if 1 <= sum(counts) <= 9:
                yield counts


def all_plans() -> float:
    """Time exhaustive plans for up to 9 managers in up to 6 zones with different outage probabilities."""
    start = time.perf_counter()
    for zones in range(1, 7):
        named = [Zone(f"z{zone}", 0.0001 * (zone + 1)) for zone in range(zones)]
        for managers in range(1, 10):
            plan(managers, named)
    return time.perf_counter() - start


def resilience(spread: Sequence[int]) -> int:
    """Return how many zones may fail, according to quoracle. A quorum is a set of zones with a majority."""
    nodes = [Node(f"z{zone}") for zone in range(len(spread))]
    quorums = [
        reduce(mul, [nodes[zone] for zone in chosen])
        for size in range(1, len(spread) + 1)
        for chosen in combinations(range(len(spread)), size)
        if 2 * sum(spread[zone] for zone in chosen) > sum(spread)
        # Only minimal quorums: larger ones add no information and slow quoracle down.
        and all(2 * sum(spread[z] for z in chosen if z != left) <= sum(spread) for left in chosen)
    ]
    return int(QuorumSystem(reads=reduce(add, quorums)).read_resilience())


def all_tolerances() -> float:
    """Time Quorate's computation of the same fault tolerance for every layout."""
    start = time.perf_counter()
    for spread in spreads():
        tolerance(spread)
    return time.perf_counter() - start


def by_quoracle() -> float:
    start = time.perf_counter()
    for spread in list(spreads())[::SAMPLE]:
        resilience(spread)
    return (time.perf_counter() - start) * SAMPLE


def layouts_of_51() -> float:
    start = time.process_time()
    assert len(plan(51, 12, top=10).layouts) == 10
    return time.process_time() - start


def large_plans(managers: int, zones: int, limit: float) -> Figure:
    """Time the search for the ten best layouts over zones with different outage probabilities."""
    named = [Zone(f"z{zone}", 0.0001 * (zone + 1)) for zone in range(zones)]

    def best() -> float:
        start = time.process_time()
        assert plan(managers, named, top=10).floor is None
        return time.process_time() - start

    name = f"Top ten layouts, {managers} managers in {zones} distinct zones / 1 CPU second"
    return paired(name, limit, best, one_second, 5)


def move_of_fifteen() -> float:
    """Time the slowest of 50 moves of 15 managers over 6 zones. A third of them replace every manager."""
    rng = random.Random(15)
    times = []
    for number in range(50):
        ends = [[rng.randrange(6) for _ in range(15)] for _ in range(2)]
        first, last = (tuple(zones.count(zone) for zone in range(6)) for zones in ends)
        start = time.process_time()
        plan_move(first, last, replaced=() if number % 3 else range(6))
        times.append(time.process_time() - start)
    return max(times)


def moves(**options: object) -> Callable[[], float]:
    """Return a timer for the slowest of 20 seeded random moves, with up to 9 managers in 5 zones."""

    def slowest() -> float:
        rng = random.Random(9)
        times = []
        for _ in range(20):
            start_layout, end_layout = (_random_layout(rng) for _ in range(2))
            start = time.process_time()
            plan_move(start_layout, end_layout, max_managers=9, **options)  # type: ignore[arg-type]
            times.append(time.process_time() - start)
        return max(times)

    return slowest


def _random_layout(rng: random.Random) -> tuple[int, ...]:
    zones = [rng.randrange(5) for _ in range(rng.choice((5, 7, 9)))]
    return tuple(zones.count(zone) for zone in range(5))


def one_second() -> float:
    return 1.0


def figures() -> list[Figure]:
    """The rows for docs/reference/benchmarks.md."""
    warnings.simplefilter("ignore", DeprecationWarning)
    return [
        paired(
            "All plans up to 9 managers and 6 zones / quoracle's resilience of each layout",
            0.01,
            all_plans,
            by_quoracle,
            3,
        ),
        paired(
            "Fault tolerance of 8,001 layouts / quoracle's resilience of each layout",
            0.01,
            all_tolerances,
            by_quoracle,
            3,
        ),
        paired(
            "Top ten layouts, 51 managers in 12 identical zones / 1 CPU second",
            1,
            layouts_of_51,
            one_second,
            5,
        ),
        large_plans(21, 16, 10),
        large_plans(99, 6, 2),
        paired(
            "Slowest of 50 moves, 15 managers in 6 zones / 1 CPU second",
            1,
            move_of_fifteen,
            one_second,
            5,
        ),
        paired("Slowest of 20 moves, up to 9 managers and 5 zones / 1 CPU second", 1, moves(), one_second, 5),
        paired("The same moves with a spare zone / 1 CPU second", 1, moves(spare_zone=True), one_second, 5),
        paired(
            "The same moves, replacing every manager / 1 CPU second",
            1,
            moves(replaced=range(5)),
            one_second,
            5,
        ),
    ]


if __name__ == "__main__":
    print(HEAD)
    for figure in figures():
        print(figure.row(), flush=True)
