"""A removed task that Swarm would not restart keeps its slot until Swarm has deleted it."""

from dataclasses import replace

import pytest

from quorate.agent.steward.autoscale.restore_counts import DELETION_LIMIT_SECONDS, GRACE_SECONDS
from quorate.swarm.state.reduced_count import reduced_spec
from quorate.swarm.state.services import ServiceTask

from .played_services import TEMPLATE, PlayedServices, service

RECREATED = "service web: recreated its pending tasks, which Swarm no longer scheduled"


class SlowDeletion(PlayedServices):
    """Swarm deletes removed tasks only when the test clears `removed`."""

    def __init__(self, *arguments):
        self.removed = []
        super().__init__(*arguments)

    def _updated(self, service):
        before = dict(self._tasks)
        super()._updated(service)
        gone = before.keys() - self._tasks.keys()
        self.removed += [replace(before[key].task, wanted="remove") for key in gone]

    def _list_tasks(self, services, wanted=None):
        return super()._list_tasks(services, wanted) + ([] if wanted else self.removed)

    @property
    def counts(self):
        return [count for _, _, count in self.writes]


@pytest.fixture(params=[{"Condition": "none"}, {"MaxAttempts": 3}], ids=["no restarts", "limited"])
def swarm(monkeypatch, request):
    """Two of six tasks were pending during an update, and would now fit."""
    web = service(replicas=6, min="6")
    template = TEMPLATE | {"RestartPolicy": request.param}
    swarm = SlowDeletion(monkeypatch, replace(web, spec=web.spec | {"TaskTemplate": template}))
    swarm.run(30, demand=3.6)
    swarm.room = 4
    swarm.run(2)
    swarm.change()
    swarm.room = 1000
    return swarm


def test_the_count_is_restored_and_logged_only_once_the_removed_tasks_are_gone(swarm):
    swarm.run(40)
    assert len(swarm.removed) == 2
    assert (swarm.counts, swarm.said) == ([4], [])

    swarm.removed.clear()
    swarm.run(2)
    assert (swarm.counts, swarm.said) == ([4, 6], [RECREATED])


def test_no_step_of_the_steward_waits_for_the_deletion(swarm):
    for _ in range(20):
        swarm.calls.clear()
        swarm.run(1)
        assert swarm.calls.count("tasks") <= 6, "the step polled the tasks in a loop"
    assert swarm.counts == [4]


def test_a_new_leader_also_waits_for_the_deletion(swarm):
    swarm.run(6)
    swarm.elect()
    assert swarm.run(40) == 4

    swarm.removed.clear()
    swarm.run(2)
    assert swarm.counts == [4, 6]


def test_the_count_of_an_interrupted_deployment_also_waits_for_the_deletion(swarm):
    swarm.change(reduced_spec(swarm.services["web"], 4))
    assert swarm.run(40) == 4

    swarm.removed.clear()
    assert swarm.run(2) == 6


@pytest.mark.parametrize("election", [False, True], ids=["same leader", "new leader"])
def test_the_count_is_restored_with_a_warning_if_the_tasks_are_never_deleted(swarm, election):
    swarm.run(6)
    if election:
        swarm.elect()
    assert swarm.run(int(DELETION_LIMIT_SECONDS) - 10) == 4

    swarm.run(30)

    assert swarm.counts == [4, 6] and "quorate.reduced" not in swarm.services["web"].labels
    (warning,) = swarm.said
    assert "restored its count of 6, but Swarm has not deleted" in warning


def test_a_count_that_a_user_sets_during_the_wait_replaces_the_stored_one(swarm):
    swarm.run(6)
    swarm.change(replicas=7)
    swarm.run(int(GRACE_SECONDS) + 3)
    assert swarm.counts[:2] == [4, 7]  # Afterwards, the autoscaler decides again.
    assert "quorate.reduced" not in swarm.services["web"].labels and RECREATED not in swarm.said


def test_a_removed_task_on_a_dead_node_does_not_hold_the_count_back(swarm):
    swarm.run(6)
    swarm.removed = [ServiceTask("old", "web", "dead", 9, "running", wanted="remove")]
    assert swarm.run(2) == 6
