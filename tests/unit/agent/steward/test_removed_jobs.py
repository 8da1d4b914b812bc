"""The steward removes the stopped tasks that Engine 20.10 keeps after their job was removed."""

from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock, create_autospec

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.agent.steward.removed_jobs import RemovedJobs
from quorate.errors import Unknown
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

RESERVING = {"Resources": {"Reservations": {"NanoCPUs": 10**8}}}
LEFT_OVER = ServiceTask("left-over", "removed", "worker", 1, "complete", "complete", template=RESERVING)


def managers(leader="20.10.24+dfsg1"):
    return [Mock(Node, leader=True, engine=leader), Mock(Node, leader=False, engine="20.10.24+dfsg1")]


@pytest.fixture
def removed(monkeypatch):
    ids = []
    monkeypatch.setattr(apply, "remove_task", lambda address, root, task_id: ids.append(task_id))
    return ids


@pytest.fixture
def jobs(removed):
    engine = create_autospec(Engine, instance=True)
    engine.tasks.return_value = [LEFT_OVER]
    engine.services.return_value = [SwarmService("kept", 1)]
    return RemovedJobs(
        engine, "10.0.0.1", Path("root.crt"), Journal("steward", quiet=True), Mock(return_value=0)
    )


def test_only_stopped_tasks_that_hold_reservations_for_a_removed_job_are_removed(jobs, removed):
    jobs.engine.tasks.return_value += [
        replace(LEFT_OVER, id="of-an-existing-job", service="kept"),
        replace(LEFT_OVER, id="running", state="running"),
        replace(LEFT_OVER, id="without-reservations", template={}),
    ]

    jobs.step(managers())

    assert removed == ["left-over"]


def test_a_job_that_is_created_during_the_poll_keeps_its_tasks(jobs, removed):
    def create_job_and_list_tasks(wanted):
        jobs.engine.services.return_value = [SwarmService("new", 1)]
        return [replace(LEFT_OVER, service="new")]

    jobs.engine.tasks.side_effect = create_job_and_list_tasks

    jobs.step(managers())

    assert removed == []


def test_no_task_of_a_job_is_removed_if_the_services_cannot_be_read(jobs, removed):
    jobs.engine.services.side_effect = Unknown("service list: the engine did not respond")

    with pytest.raises(Unknown):
        jobs.step(managers())

    assert removed == []


@pytest.mark.parametrize("engine", ["26.1.5+dfsg1", ""])
def test_a_leader_on_a_newer_or_unknown_engine_does_not_look_for_removed_jobs(jobs, engine):
    jobs.step(managers(engine))

    assert jobs.engine.mock_calls == []


def test_the_leader_looks_for_removed_jobs_every_thirty_seconds(jobs, removed):
    for second in range(61):
        jobs.clock.return_value = second
        jobs.step(managers())

    assert jobs.engine.tasks.call_count == 3


def test_the_poll_asks_the_engine_only_for_the_tasks_of_jobs(jobs, removed):
    jobs.step(managers())

    jobs.engine.tasks.assert_called_once_with(wanted="complete")


@pytest.mark.parametrize(("count", "call_seconds"), [(2000, 0.05), (10, 2.5)])
def test_a_backlog_of_tasks_is_removed_over_several_short_passes(jobs, monkeypatch, count, call_seconds):
    left = {str(number): replace(LEFT_OVER, id=str(number)) for number in range(count)}

    def list_slowly(wanted):
        jobs.clock.return_value += 2
        return list(left.values())

    def remove_slowly(address, root, task_id):
        jobs.clock.return_value += call_seconds
        del left[task_id]

    jobs.engine.tasks.side_effect = list_slowly
    monkeypatch.setattr(apply, "remove_task", remove_slowly)

    for _ in range(110):
        began = jobs.clock()
        jobs.step(managers())
        assert jobs.clock() - began < 5
        jobs.clock.return_value += 5

    assert left == {}
