"""Drains and termination hooks wait for a task that finishes its requests and then uses its grace period."""

from dataclasses import replace

import pytest

from .fake_cluster import DrainCluster

EXIT_SECONDS = 30 + 120


@pytest.fixture
def cluster(monkeypatch):
    """A task that Swarm has stopped keeps running for `EXIT_SECONDS`."""
    cluster = DrainCluster(seed=1)
    read_workload = cluster.swarm.workload
    last_wanted = {}

    def workload():
        wanted = read_workload()
        last_wanted.update({task.id: (task, cluster.now) for task in wanted.tasks})
        ids = {task.id for task in wanted.tasks}
        stopping = [
            replace(task, wanted="shutdown")
            for task, at in last_wanted.values()
            if task.id not in ids and cluster.now < at + EXIT_SECONDS
        ]
        return replace(wanted, tasks=(*wanted.tasks, *stopping))

    def tasks_on(node):
        return sum(task.occupies and task.node == node for task in workload().tasks)

    monkeypatch.setattr(cluster.swarm, "workload", workload)
    monkeypatch.setattr(cluster.swarm, "tasks_on", tasks_on)
    return cluster


def assert_last_task_has_just_exited(cluster):
    assert not [task for task in cluster.swarm.workload().tasks if task.node == "n-w1"]
    assert EXIT_SECONDS < cluster.now < EXIT_SECONDS + 30


@pytest.mark.slow
def test_a_drain_ends_when_the_last_task_has_exited(cluster):
    cluster.ask("drain", "w1")

    assert cluster.finish().state == "done"

    assert_last_task_has_just_exited(cluster)


@pytest.mark.slow
def test_a_termination_hook_ends_when_the_last_task_has_exited(cluster):
    cluster.instances["w1"] = {"lifecycle": "Terminating:Wait"}

    while not cluster.ended and cluster.now < 2 * EXIT_SECONDS:
        cluster.look()

    assert_last_task_has_just_exited(cluster)
