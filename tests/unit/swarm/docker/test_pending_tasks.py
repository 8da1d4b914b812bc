"""A command waits to restore a reduced count until Swarm would fill the slots again."""

from dataclasses import replace

import pytest

from quorate.deploy.write.stack_writes import write_service
from quorate.swarm.docker import pending_tasks
from quorate.swarm.state.services import ServiceTask, SwarmService

SPEC = {
    "Name": "web",
    "Mode": {"Replicated": {"Replicas": 2}},
    "TaskTemplate": {"RestartPolicy": {"Condition": "none"}},
}
RUNNING = ServiceTask("running", "web", "node", 1)
PENDING = ServiceTask("pending", "web", "", 2, "pending", error="no suitable node")


class SlowReaper:
    """An engine that marks the pending task for removal, and deletes it only when the test does."""

    def __init__(self):
        self.current = SwarmService("web", 1, SPEC)
        self.listed = [RUNNING, PENDING]
        self.counts = []

    def service(self, _name):
        return self.current

    def services(self):
        return [self.current]

    def tasks(self, services, wanted=""):
        return [task for task in self.listed if wanted in {"", task.wanted}]

    def write_service(self, service, spec, login=""):
        self.current = replace(service, spec=spec, version=service.version + 1)
        self.counts.append(self.current.replicas)
        if self.current.replicas == 1:
            self.listed = [RUNNING, replace(PENDING, wanted="remove")]
        return []

    update_service = write_service


def deploy(engine):
    write_service(engine, SPEC, "", skip_unchanged=False, keeps_tasks=True)


def test_a_deployment_restores_the_count_once_the_tasks_are_deleted(monkeypatch):
    engine = SlowReaper()

    def rounds(_backoff, _deadline):
        yield
        assert engine.counts == [1]
        engine.listed = [RUNNING]
        yield
        pytest.fail("the command still waits")

    monkeypatch.setattr(pending_tasks.Backoff, "rounds", rounds)
    deploy(engine)

    assert engine.counts == [1, 2] and engine.listed == [RUNNING]


def test_a_slow_deletion_does_not_block_a_deployment_or_its_rollback(monkeypatch):
    monkeypatch.setattr(pending_tasks, "_DELETION_SECONDS", 0.0)
    engine = SlowReaper()

    deploy(engine)

    assert engine.counts == [1, 2] and engine.current.spec == SPEC


def test_an_interrupted_wait_leaves_the_count_to_the_steward():
    engine = SlowReaper()
    service = engine.current

    with pytest.raises(KeyboardInterrupt), pending_tasks.restoring_count(engine, service):
        pending_tasks.scale_in_by_pending_tasks(engine, service)
        raise KeyboardInterrupt

    assert engine.counts == [1]
