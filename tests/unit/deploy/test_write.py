"""Redeploying a service must not leave its pending tasks unschedulable."""

from dataclasses import replace
from unittest.mock import Mock, patch

import pytest

from quorate.deploy.write.stack_writes import write_service
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.pending_tasks import remove_pending_tasks
from quorate.swarm.state.reduced_count import intended_count
from quorate.swarm.state.services import ServiceTask, SwarmService

SPEC = {"Name": "web", "Mode": {"Replicated": {"Replicas": 3}}, "TaskTemplate": {}}


def running(slot):
    return ServiceTask(f"running{slot}", "web", "node", slot)


def pending(slot):
    return ServiceTask(f"pending{slot}", "web", "", slot, "pending", error="no suitable node")


class FakeEngine:
    def __init__(self, tasks, update=""):
        self.current, self.counts = SwarmService("web", 1, SPEC, update=update), []
        self.tasks = lambda **_: tasks
        self.service = lambda _: self.current
        self.services = lambda: [self.current]

    def write_service(self, service, spec, login=""):
        if service.version != self.current.version:
            raise EngineRefused("service update", 500, "update out of sequence")
        self.current = replace(service, spec=spec, version=service.version + 1)
        self.counts.append(self.current.replicas)
        return []

    update_service = write_service


@pytest.mark.parametrize(
    ("tasks", "update", "keeps_tasks", "counts"),
    [
        pytest.param([running(1), pending(2), pending(3)], "", True, [1, 3], id="pending"),
        pytest.param([running(1), running(2), running(3)], "", True, [3], id="running"),
        pytest.param([running(1), pending(2), pending(3)], "", False, [3], id="replaced"),
        pytest.param([running(1), pending(2), pending(3)], "paused", True, [3], id="paused"),
        pytest.param([running(1), running(2), pending(2)], "", True, [3], id="start-first"),
        pytest.param([*map(running, (1, 2, 3)), pending(4)], "", True, [3], id="scaling-in"),
    ],
)
def test_deploy_recreates_pending_tasks_only_if_no_running_task_is_at_risk(
    tasks, update, keeps_tasks, counts
):
    engine = FakeEngine(tasks, update)
    write_service(engine, SPEC, "", skip_unchanged=False, keeps_tasks=keeps_tasks)
    assert engine.counts == counts


@pytest.mark.parametrize("policy", [{"Condition": "none"}, {"MaxAttempts": 3}])
def test_the_count_is_restored_only_after_swarm_has_deleted_tasks_that_it_would_not_restart(policy):
    engine = FakeEngine([])
    spec = {**SPEC, "TaskTemplate": {**SPEC["TaskTemplate"], "RestartPolicy": policy}}
    engine.current = replace(engine.current, spec=spec)
    removed = replace(pending(3), wanted="remove")
    listings = [[running(1), running(2), last] for last in (pending(3), pending(3), removed)] + [[running(1)]]
    engine.tasks = lambda **_: listings.pop(0)

    assert remove_pending_tasks(engine, engine.current).replicas == 2
    assert listings == []


def test_deploy_does_not_overwrite_a_concurrent_service_update():
    engine = FakeEngine([pending(1)])

    def updated_by_another_client():
        engine.write_service(engine.current, {**SPEC, "Labels": {"team": "shop"}})
        return [engine.current]

    engine.services = updated_by_another_client
    with pytest.raises(EngineRefused):
        write_service(engine, SPEC, "", skip_unchanged=False, keeps_tasks=True)
    assert engine.current.labels == {"team": "shop"}


@pytest.mark.parametrize("error", [EngineRefused("service update", 400, "invalid spec"), KeyboardInterrupt()])
def test_a_rejected_or_interrupted_deploy_restores_the_replica_count_it_lowered(error):
    engine = FakeEngine([running(1), pending(2), pending(3)])
    engine.write_service = Mock(side_effect=error)
    with pytest.raises(type(error)):
        write_service(engine, SPEC, "", skip_unchanged=False, keeps_tasks=True)
    assert (engine.counts, engine.current.labels) == ([1, 3], {})


def test_a_deploy_that_loses_its_connection_saves_the_replica_count_for_the_next_one():
    engine = FakeEngine([running(1), pending(2), pending(3)])
    with patch.object(engine, "write_service", side_effect=Unknown("no response")), pytest.raises(Unknown):
        write_service(engine, SPEC, "", skip_unchanged=False, keeps_tasks=True)
    assert (engine.current.replicas, intended_count(engine.current)) == (1, 3)
    write_service(engine, SPEC, "", skip_unchanged=True, keeps_tasks=True)
    assert engine.current.spec == SPEC
