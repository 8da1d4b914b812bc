"""In an unattended replacement, a manager keeps voting until its successor has proved itself."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import Demote, Label, Promote, WriteAnswer
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import REPLACE, Request, RollProgress, StewardAnswer
from quorate.swarm.state.services import Workload
from quorate.swarm.state.snapshot import Requests

from ...scenes import changed, snapshot_of, whole
from .service_tasks import PROXY, task


class Probation:
    """b1 is terminating, and b1x has joined as a worker."""

    def __init__(self, *, unattended=True):
        self.request = Request("r", REPLACE, ("i-b1",), unattended=unattended, bake_seconds=60)
        self.answer = StewardAnswer("r", until=1000, roll=RollProgress((), "i-b1", "manager-b-1"))
        self.memory, self.now, self.labels = Memory(), 100.0, {}
        self.old = {"lifecycle": "Terminating:Wait"}

    def run(self, seconds, proxy="running", node="ready"):
        """Run five passes with these states of the successor, and return the membership changes."""
        changes = set()
        for _ in range(5):
            self.now += seconds / 5
            new = {"assignment": "manager-b-1", "zone": "b", "role": "worker", "reach": None, "state": node}
            scene = {"hosts": {"b1": self.old, "b1x": new}, "schedulable": True, "at": self.now}
            found = snapshot_of(changed(whole((1, 1, 1)), scene))
            nodes = tuple(replace(n, labels=n.labels | self.labels.get(n.id, {})) for n in found.nodes)
            workload = Workload((PROXY,), (task(PROXY, "b1"), task(PROXY, "b1x", proxy)))
            found = replace(found, nodes=nodes, workload=workload, utc=self.now)
            decision = decide(replace(found, requests=Requests(self.request, self.answer)), self.memory)
            self.memory = decision.memory
            for action in decision.actions:
                if isinstance(action, WriteAnswer):
                    self.answer = StewardAnswer.from_json(action.answer.to_json())
                elif isinstance(action, Label):
                    self.labels.setdefault(action.node, {}).update(action.labels)
                changes |= {type(action)} & {Promote, Demote}
        return changes


def test_an_operators_replacement_has_no_bake_time():
    assert Probation(unattended=False).run(50) == {Promote}


@pytest.mark.parametrize("relapse", [{"proxy": "starting"}, {"node": "down"}])
def test_a_successor_must_be_healthy_for_the_whole_bake_time(relapse):
    roll = Probation()
    assert not roll.run(50) | roll.run(5, **relapse) | roll.run(50)
    assert roll.run(60) == {Promote}


@pytest.mark.parametrize(("proxy", "seconds"), [("rejected", 5), ("starting", 2000)])
def test_a_failed_successor_is_promoted_only_if_its_predecessor_is_gone(proxy, seconds):
    roll = Probation()
    assert not roll.run(seconds, proxy)
    assert roll.answer.code == "node-unhealthy"

    roll.request, roll.answer, roll.memory = None, None, Memory()
    assert not roll.run(600)

    roll.old = None
    assert roll.run(5) == {Promote}


def test_the_approval_of_a_lost_successor_does_not_pass_to_the_next():
    roll = Probation()
    roll.answer = replace(roll.answer, roll=replace(roll.answer.roll, approved="i-lost"))
    assert not roll.run(50)
