"""Each step of a manager roll waits until the other voters have proved that they hold the log."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import ReplaceManager, WriteAnswer
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import ROLL_MANAGERS, Request, RollProgress, StewardAnswer
from quorate.swarm.state.snapshot import Requests

from ...scenes import changed, snapshot_of, whole


def actions(roll, unconfirmed=(), leading_seconds=60.0):
    snapshot = snapshot_of(changed(whole((1, 1, 1)), {"unconfirmed": unconfirmed}))
    requests = Requests(Request("r", ROLL_MANAGERS, ("i-b1",)), StewardAnswer("r", until=900.0, roll=roll))
    memory = Memory(leading_since={"n-a1": -leading_seconds})
    return decide(replace(snapshot, requests=requests), memory).actions


@pytest.mark.parametrize(
    ("options", "proceeds"),
    [
        ({}, True),
        ({"unconfirmed": ["b1"]}, True),
        ({"unconfirmed": ["c1"]}, False),
        ({"leading_seconds": 1}, False),
    ],
    ids=["all proved", "only the target is unproved", "another voter is unproved", "new leader"],
)
def test_a_manager_roll_waits_until_the_other_managers_prove_they_have_the_raft_log(options, proceeds):
    (write,) = (
        action for action in actions(RollProgress(("i-b1",)), **options) if isinstance(action, WriteAnswer)
    )
    assert (write.answer.roll.current == "i-b1") == proceeds
    current = RollProgress(current="i-b1", slot="manager-b-1")
    assert (ReplaceManager("i-b1") in actions(current, **options)) == proceeds
