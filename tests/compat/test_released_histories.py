"""Today's code and that of a release take turns with one stack's history."""

import re

import pytest

from quorate.contract.peers import PREVIOUS_COMMIT

from .stack_commands import released_commands, run_commands

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("real_compose")]

RELEASES = {"0.6.0": "c6e626ae", "0.7.0": "acda5cdb"}
"""These kept a revision's result only in a bounded log. A restore can bring their stacks back."""


def rows(state):
    return [re.split(" {2,}", line) for line in state["history"]]


@pytest.mark.parametrize("version", RELEASES)
def test_a_released_history_outlives_its_log(version, tmp_path):
    run_released = released_commands(RELEASES[version], tmp_path)
    old = run_released(None, ["deploy older", "deploy good", "deploy harmful", "rollback", "crash fix"])

    assert [row[2] for row in rows(old)[3:5]] == ["good (rollback to 2)", "failed"]
    assert run_commands(old, ["rollback"])["running"] == ["older"]

    new = run_commands(old, ["deploy good"] * 5)

    assert rows(new) == rows(old)
    assert run_commands(new, [*["crash fix"] * 5, "rollback"])["running"][-2:] == ["good", "older"]


def test_the_previous_release_deploys_and_rolls_back_a_stack_of_today(tmp_path):
    run_released = released_commands(PREVIOUS_COMMIT, tmp_path)
    state = run_commands(None, ["deploy a", "deploy b", "deploy c", *["crash fix"] * 5, "deploy d"])
    assert len(rows(state)) > 10

    state = run_released(state, ["deploy d", "deploy e", "crash fix", "rollback", "rollback"])
    assert state["running"] == ["d", "e", "e", "d", "c"]

    state = run_commands(state, ["deploy f", "deploy g", "rollback"])
    assert state["running"] == ["f", "g", "f"]
    assert run_released(state, ["rollback"])["running"] == ["c"]
