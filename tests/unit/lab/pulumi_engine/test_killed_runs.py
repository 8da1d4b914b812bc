"""Kills runs with SIGKILL at every step. The next run resumes, without duplicate or leaked resources."""

from __future__ import annotations

import json
import random
import subprocess
import sys
from collections.abc import Callable, Iterator
from itertools import cycle
from pathlib import Path
from typing import Any

import pytest

from quorate_lab.checkout import PYTHON_PATH
from quorate_lab.cloud import Cloud

HERE = Path(__file__).parent
Inventory = Callable[[], dict[str, int]]


class Killer:
    """Starts the process that forks runs and kills them."""

    def __init__(self, program: str, cloud: Cloud) -> None:
        self.state: Path | None = None
        """The state file of the current test's stack."""
        self._process = subprocess.Popen(
            [
                sys.executable,
                HERE / "killer.py",
                HERE / "programs" / program,
                cloud.endpoint,
                cloud.nonce,
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env={"PYTHONPATH": f"{PYTHON_PATH}:{HERE.parents[2]}", "PATH": "/usr/bin:/bin"},
        )

    def __call__(self, do: str, kill: int | None = None, **config: str) -> dict[str, Any]:
        assert self._process.stdin and self._process.stdout
        request = {
            "do": do,
            "state": str(self.state),
            "kill": kill,
            "config": {key.replace("__", ":"): value for key, value in config.items()},
        }
        self._process.stdin.write(json.dumps(request) + "\n")
        self._process.stdin.flush()
        reply = json.loads(self._process.stdout.readline())
        assert reply["error"] is None
        return reply

    def close(self) -> None:
        assert self._process.stdin
        self._process.stdin.close()
        self._process.wait(timeout=60)


@pytest.fixture(scope="module")
def killers(cloud: Cloud) -> Iterator[Callable[[str], Killer]]:
    """Starts one process for each program: its imports take longer than most of the runs that it forks."""
    started: dict[str, Killer] = {}

    def start(program: str) -> Killer:
        if program not in started:
            started[program] = Killer(program, cloud)
        return started[program]

    yield start
    for process in started.values():
        process.close()


@pytest.fixture
def killer(tmp_path: Path, killers: Callable[[str], Killer]) -> Callable[[str], Killer]:
    """Return the process that runs a program, with an empty stack."""

    def start(program: str) -> Killer:
        found = killers(program)
        found.state = tmp_path / "state.json"
        return found

    return start


# By default every nineteenth step is tested; `components` tests the rest. The number is odd so that
# kills hit both the step before an AWS call and the step after one.
ROUNDS = 19
in_rounds = pytest.mark.parametrize(
    "first", [1, *(pytest.param(step, marks=pytest.mark.part("components")) for step in range(2, ROUNDS + 1))]
)


def resource_counts(inventory: Inventory) -> dict[str, int]:
    """Count resources except instances, which Auto Scaling launches and terminates asynchronously."""
    return {kind: count for kind, count in inventory().items() if kind != "instances"}


@in_rounds
def test_a_lab_deploy_killed_at_any_step_is_resumed_without_duplicate_resources(
    killer: Callable[[str], Killer], inventory: Inventory, first: int
) -> None:
    run = killer("small")
    steps = run("up")["steps"]
    expected = resource_counts(inventory)
    run("destroy")
    assert inventory() == {}
    assert steps > 30

    for step in range(first, steps + 1, ROUNDS):
        killed = run("up", kill=step)["killed"]
        run("up")
        assert resource_counts(inventory) == expected, f"after a kill at step {step}"
        run("destroy")
        assert inventory() == {}, f"destroyed after a kill at step {step}"
        # Threads run in a different order each time, so the last steps may not be reached.
        assert killed or step > steps * 0.7


@in_rounds
def test_a_destroy_leaves_nothing_after_a_lab_deploy_was_killed_at_any_step(
    killer: Callable[[str], Killer], inventory: Inventory, first: int
) -> None:
    run = killer("small")
    steps = run("up")["steps"]
    run("destroy")

    for step in range(first, steps, ROUNDS):
        run("up", kill=step)
        run("destroy")
        assert inventory() == {}, f"destroyed after a kill at step {step}"


@in_rounds
def test_a_lab_destroy_killed_at_any_step_is_completed_by_the_next_destroy(
    killer: Callable[[str], Killer], inventory: Inventory, first: int
) -> None:
    run = killer("small")
    run("up")
    steps = run("destroy")["steps"]

    for step in range(first, steps, ROUNDS):
        run("up")
        run("destroy", kill=step)
        run("destroy")
        assert inventory() == {}, f"destroyed after a kill at step {step} of a destroy"


@in_rounds
def test_a_resource_replacement_killed_at_any_step_leaves_exactly_one_resource(
    killer: Callable[[str], Killer], inventory: Inventory, first: int
) -> None:
    run = killer("small")
    run("up")
    expected = resource_counts(inventory)
    steps = run("up", small__note="two")["steps"]

    for step, note in zip(range(first, steps, ROUNDS), cycle(("three", "two"))):
        run("up", kill=step, small__note=note)
        run("up", small__note=note)
        assert resource_counts(inventory) == expected, f"after a kill at step {step} of a replacement"
    run("destroy")
    assert inventory() == {}


@pytest.mark.part("components")
def test_a_stack_with_every_resource_type_deploys_despite_repeated_kills(
    killer: Callable[[str], Killer], inventory: Inventory
) -> None:
    run = killer("everything")
    run("up")
    expected = resource_counts(inventory)
    run("destroy")
    chance = random.Random(2377)

    for do, left in (("up", expected), ("destroy", {})):
        kills = 0  # each run lasts a little longer, or the stack might never be completed
        while run(do, kill=chance.randint(4, 30) + 2 * kills)["killed"]:
            kills += 1
        assert kills > 3, "too few kills to say anything"
        assert resource_counts(inventory) == left
