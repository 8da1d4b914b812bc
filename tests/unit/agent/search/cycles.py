"""Finds the steps of a graph that lie on a cycle."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

Graph = Mapping[int, Sequence[tuple[int, str]]]
"""For each state's number, its steps: the next state's number, and a description."""


def steps_in_cycles(graph: Graph) -> Iterator[tuple[int, str]]:
    """Yield the source and the description of each step after which its source can be reached again."""
    component = _components(graph)
    for source, steps in graph.items():
        for target, text in steps:
            if component[source] == component[target]:
                yield source, text


def _components(graph: Graph) -> dict[int, int]:
    """Return a representative of each state's strongly connected component, by Kosaraju's algorithm."""
    sources = defaultdict(list)
    for source, steps in graph.items():
        for target, _ in steps:
            sources[target].append(source)
    component: dict[int, int] = {}
    for root in reversed(_in_post_order(graph)):
        pending = [root]
        while pending:
            number = pending.pop()
            if number not in component:
                component[number] = root
                pending += sources[number]
    return component


def _in_post_order(graph: Graph) -> list[int]:
    order = []
    seen = set()
    pending = [(number, False) for number in graph]
    while pending:
        number, is_finished = pending.pop()
        if is_finished:
            order.append(number)
        elif number not in seen:
            seen.add(number)
            pending.append((number, True))
            pending += [(target, False) for target, _ in graph.get(number, ())]
    return order
