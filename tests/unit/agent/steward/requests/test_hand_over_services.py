"""A manager that runs tasks stays until its services run elsewhere, also after its replacement has failed."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import (
    Activate,
    Drain,
    Heartbeat,
    Label,
    MarkUnhealthy,
    Pause,
    Remove,
    WriteAnswer,
)
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import REPLACE, Request, RollProgress, StewardAnswer
from quorate.swarm.state.services import SwarmService, Workload
from quorate.swarm.state.snapshot import Requests

from ...scenes import changed, snapshot_of, whole
from .service_tasks import PROXY, task

DB = SwarmService("d", 1, {"Name": "db", "Mode": {"Replicated": {"Replicas": 1}}})
SUCCESSOR = {"assignment": "manager-b-1", "zone": "b", "role": "manager", "reach": "reachable"}


class Replacement:
    """b1 has been demoted in favor of b1x."""

    services = PROXY, DB

    def __init__(self, *tasks):
        self.tasks, self.availability, self.labels = tasks, "active", {}
        self.memory, self.now, self.warnings = Memory(), 100.0, ()
        self.other_hosts, self.actions = {}, ()
        self.submit("first")

    def submit(self, name):
        self.request = Request(name, REPLACE, ("i-b1",))
        self.answer = StewardAnswer(name, until=self.now + 900, roll=RollProgress((), "i-b1", "manager-b-1"))

    def step(self, seconds=1):
        """Run one pass, and return the types of its actions on the old node or its hook."""
        self.now += seconds
        old = {"role": "worker", "reach": None, "lifecycle": "Terminating:Wait", "tasks": 0}
        hosts = {"b1": old | {"availability": self.availability}, "b1x": SUCCESSOR, **self.other_hosts}
        found = snapshot_of(changed(whole((1, 1, 1)), {"hosts": hosts, "schedulable": True, "at": self.now}))
        nodes = tuple(replace(n, labels=n.labels | self.labels) if n.id == "n-b1" else n for n in found.nodes)
        workload, requests = Workload(self.services, self.tasks), Requests(self.request, self.answer)
        decision = decide(
            replace(found, nodes=nodes, workload=workload, requests=requests, utc=self.now), self.memory
        )
        self.memory, self.warnings, done = decision.memory, decision.warnings, set()
        self.actions = decision.actions
        for action in decision.actions:
            if isinstance(action, WriteAnswer):
                self.answer = action.answer
            elif getattr(action, "node", None) == "n-b1" or isinstance(action, Heartbeat):
                done.add(type(action))
                self.labels |= getattr(action, "labels", {})
                self.availability = {Drain: "drain", Activate: "active"}.get(type(action), self.availability)
        return done


def test_an_old_manager_is_drained_once_its_successor_runs_the_global_service():
    roll = Replacement(task(PROXY, "b1"), task(PROXY, "b1x", "preparing"))
    assert not roll.step() and "is preparing on b1x" in roll.answer.events[-1].text
    roll.tasks = task(PROXY, "b1"), task(PROXY, "b1x")
    assert [roll.step(), roll.step()] == [{Drain}, {Remove}]


def test_an_old_manager_stays_if_its_successor_rejects_a_global_services_task():
    roll = Replacement(task(PROXY, "b1"), task(PROXY, "b1x", "rejected"))
    assert [roll.step(), roll.step()] == [{Label}, set()]
    assert roll.answer.code == "task-failed" and "(No such image)" in roll.answer.reason

    roll.tasks = task(PROXY, "b1"), task(PROXY, "b1x")
    roll.request, roll.answer, roll.memory = None, None, Memory()
    assert [roll.step(), roll.step(3600)] == [set(), {Heartbeat}]
    assert any("`quorate cluster replace i-b1`" in warning.message for warning in roll.warnings)

    roll.submit("second")
    assert [roll.step(), roll.step()] == [{Drain}, {Remove}]


@pytest.mark.parametrize(("cancel", "seconds", "code"), [(True, 1, "cancelled"), (False, 900, "timed-out")])
def test_an_old_manager_stays_if_its_replacement_is_cancelled_or_times_out_waiting(cancel, seconds, code):
    roll = Replacement(task(PROXY, "b1"), task(PROXY, "b1x", "starting"))
    roll.request = replace(roll.request, cancel=cancel)
    assert [roll.step(seconds), roll.step(), roll.step()] == [{Label}, set(), set()]
    assert roll.answer.code == code


def test_a_stalled_manager_roll_does_not_delay_replacing_an_unresponsive_manager():
    roll = Replacement(task(PROXY, "b1"), task(PROXY, "b1x", "rejected"))
    assert [roll.step(), roll.step()] == [{Label}, set()]
    worker = {"assignment": "general", "zone": "c"}
    roll.other_hosts = {"c1": {"reach": "unreachable", "state": "down"}, "w9": worker}
    roll.step()
    roll.step(3600)
    assert [action.instance for action in roll.actions if isinstance(action, MarkUnhealthy)] == ["i-c1"]


def test_a_global_service_that_was_already_broken_does_not_block_a_manager_roll():
    assert Replacement(task(PROXY, "b1", "rejected"), task(PROXY, "b1x", "rejected")).step() == {Drain}


def test_a_draining_manager_is_reactivated_if_its_moved_task_is_rejected():
    roll = Replacement(task(PROXY, "b1x"), task(DB, "b1"))
    assert roll.step() == {Drain}
    assert not roll.step(), "the old task's last report does not count"
    roll.tasks = task(PROXY, "b1x"), task(DB, "b1x", "rejected")
    assert [roll.step(), roll.step(), roll.step()] == [{Label}, set(), {Activate}]
    assert "db cannot start" in roll.answer.reason


def test_the_drain_timeout_of_a_stalled_manager_replacement_starts_when_it_resumes():
    web = SwarmService("d", 1, {"Name": "web", "Mode": {"Replicated": {"Replicas": 2}}})
    roll = Replacement(task(PROXY, "b1"), task(PROXY, "b1x", "rejected"), task(web, "b1"))
    roll.services = PROXY, web
    for seconds in (1, 1, 3600):
        roll.step(seconds)
    roll.tasks = task(PROXY, "b1x"), task(web, "b1")
    roll.submit("second")
    assert roll.step() == {Pause}


def test_an_unattended_replacement_blames_the_successor_only_for_a_global_service():
    for service, code in ((PROXY, "node-unhealthy"), (DB, "task-failed")):
        roll = Replacement(
            task(service, "b1"), task(service, "b1x", "rejected" if service is PROXY else "new")
        )
        roll.services, roll.request = (service,), replace(roll.request, unattended=True)
        roll.step()
        if service is DB:
            roll.tasks = (task(DB, "b1x", "rejected"),)
        roll.step(), roll.step()
        assert roll.answer.code == code
