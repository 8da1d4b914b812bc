"""Visits every state that a scenario can reach within a number of faults.

To print the shortest trace of each finding, run this in a checkout:

    .venv/bin/python -m tests.unit.agent.search.explorer replace3 --faults 1
"""

from __future__ import annotations

import argparse
import gc
import re
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field

from . import environment, steward, swarm
from .cycles import steps_in_cycles
from .judge import findings_in
from .polls import forget_decisions
from .state import State, Step, healthy, normalized, slots_of

THREE, FIVE = (1, 1, 1), (2, 2, 1)


@dataclass(frozen=True)
class Scenario:
    """The managers at the start, the plan, and the slots that an operator's roll replaces."""

    layout: tuple[int, ...]
    plan: tuple[int, ...]
    roll: tuple[str, ...] = ()


SCENARIOS = {
    "steady3": Scenario(THREE, THREE),
    "steady5": Scenario(FIVE, FIVE),
    "replace3": Scenario(THREE, THREE, ("a1",)),
    "replace5": Scenario(FIVE, FIVE, ("a1",)),
    "roll3": Scenario(THREE, THREE, ("a1", "b1", "c1")),
    "roll5": Scenario(FIVE, FIVE, ("c1", "a1")),
    "grow": Scenario(THREE, FIVE),
    "shrink": Scenario(FIVE, THREE),
    "move3": Scenario(THREE, (1, 1, 0, 1)),
    "move5": Scenario(FIVE, (2, 1, 2)),
}


@dataclass(frozen=True)
class Search:
    """A scenario and its bounds. `only` is a pattern that selects faults by their description."""

    scenario: str
    faults: int
    only: str = ""
    follows_release: bool = False
    max_states: int = 1_000_000


@dataclass(frozen=True)
class Result:
    """The shortest trace of each finding. An incomplete search is a finding."""

    states: int
    traces: dict[str, list[str]]

    def describe(self, finding: str) -> str:
        return "\n    ".join([finding, *self.traces[finding]])


def explore(search: Search) -> Result:
    # The states contain no reference cycles, and looking for any would take a third of the time.
    gc.disable()
    try:
        return _Explorer(search).run()
    finally:
        forget_decisions()
        gc.enable()


@dataclass
class _Explorer:
    """Searches by the number of faults, so that each state is visited once, with the fewest faults."""

    search: Search
    numbers: dict[State, int] = field(default_factory=dict)
    origins: list[tuple[int, str]] = field(default_factory=list)
    queue: deque[State] = field(default_factory=deque)
    inevitable: dict[int, list[tuple[int, str]]] = field(default_factory=dict)
    optional: dict[int, list[tuple[int, str]]] = field(default_factory=dict)
    found: dict[str, int] = field(default_factory=dict)

    def run(self) -> Result:
        scenario = SCENARIOS[self.search.scenario]
        for leader in slots_of(scenario.layout):
            start = healthy(scenario.layout, leader)._replace(
                layout=scenario.plan, to_replace=scenario.roll, follows_release=self.search.follows_release
            )
            self._visit(-1, f"{leader} leads", start)
        layer = self._expand_queue()
        for _ in range(self.search.faults):
            self._inject_faults(layer)
            layer = self._expand_queue()
        self._find_cycles()
        return Result(len(self.numbers), {finding: self._trace(at) for finding, at in self.found.items()})

    def _expand_queue(self) -> list[State]:
        """Visit the states that follow from the queued ones without a fault, and return them all."""
        layer = []
        while self.queue:
            state = self.queue.popleft()
            number = self.numbers[state]
            if len(self.numbers) > self.search.max_states:
                self.found.setdefault(f"incomplete: more than {self.search.max_states} states", number)
                return []
            layer.append(state)
            self.inevitable[number] = self._follow(number, _inevitable_steps(state))
            self.optional[number] = self._follow(number, environment.optional_steps(state))
            for finding in findings_in(state, is_final=not self.inevitable[number]):
                self.found.setdefault(finding, number)
        return layer

    def _inject_faults(self, layer: list[State]) -> None:
        for state in layer:
            for text, after in (*environment.faults(state), *steward.faults_within_a_pass(state)):
                if re.search(self.search.only, text):
                    self._visit(self.numbers[state], f"FAULT: {text}", after)

    def _follow(self, number: int, steps: Iterator[Step]) -> list[tuple[int, str]]:
        return [(self._visit(number, text, after), text) for text, after in steps]

    def _visit(self, parent: int, text: str, state: State) -> int:
        state = normalized(state)
        number = self.numbers.setdefault(state, len(self.origins))
        if number == len(self.origins):
            self.origins.append((parent, text))
            self.queue.append(state)
        return number

    def _find_cycles(self) -> None:
        """Report steps that can repeat for ever, and actions that a flapping manager makes repeat."""
        for number, _ in steps_in_cycles(self.inevitable):
            self.found.setdefault("cycle: steps repeat without a fault", number)
        every_step = {number: steps + self.optional[number] for number, steps in self.inevitable.items()}
        for number, text in steps_in_cycles(every_step):
            if action := re.match(r"steward: ([A-Z]\w+)", text):
                self.found.setdefault(f"repetition: {action[1]}, while a manager flaps", number)

    def _trace(self, number: int) -> list[str]:
        steps = []
        while number >= 0:
            number, text = self.origins[number]
            steps.append(text)
        return steps[::-1]


def _inevitable_steps(state: State) -> Iterator[Step]:
    """Yield the steps of which one must happen eventually."""
    yield from environment.aws_steps(state)
    yield from steward.late_calls(state)
    if not state.leader:
        if state.has_quorum():
            yield from swarm.elections(state)
        return
    changes = [(text, after) for text, after in steward.passes(state) if after != state]
    due = list(swarm.swarm_steps(state))
    yield from changes
    yield from ((step.text, step.state) for step in due)
    if not changes:
        yield from steward.waits(state, due)


def main() -> None:
    parser = argparse.ArgumentParser(
        description="Print the findings of a search, with their shortest traces."
    )
    parser.add_argument("scenario", choices=SCENARIOS)
    parser.add_argument("--faults", type=int, default=1)
    parser.add_argument("--only", default="", metavar="PATTERN", help="inject only the faults that match")
    parser.add_argument("--follows-release", action="store_true", help="keep former managers until released")
    result = explore(Search(**vars(parser.parse_args())))
    for finding in sorted(result.traces):
        print(result.describe(finding))
    print(f"{result.states} states, {len(result.traces)} findings")


if __name__ == "__main__":
    main()
