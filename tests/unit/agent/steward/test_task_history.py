"""The steward deletes only the tasks that would make Swarm run finished work again."""

import time
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.agent.steward.task_history import TaskHistory

from ....memory_swarm.cluster import IMAGE, MemoryCluster


def run_once(cluster, name, script):
    container = {"Image": IMAGE, "Args": ["sh", "-c", script]}
    template = {"ContainerSpec": container, "RestartPolicy": {"Condition": "on-failure", "MaxAttempts": 1}}
    cluster.engine.write_service(cluster.engine.service(name), {"Name": name, "TaskTemplate": template}, "")
    cluster.sleep(20)


def test_only_an_earlier_attempt_that_was_reported_last_is_removed(tmp_path, monkeypatch):
    cluster = MemoryCluster(tmp_path, monkeypatch)
    for name in ("reordered", "ordered"):
        run_once(cluster, name, "echo first")
        run_once(cluster, name, "echo second")
    misleading, removed = cluster.swarm.tasks[0], []
    misleading.reported = cluster.swarm.now
    monkeypatch.setattr(apply, "remove_task", lambda _address, _root, task: removed.append(task))

    TaskHistory(
        cluster.engine, cluster.engine, "", Path(), Journal("test", quiet=True), time.monotonic
    ).step()

    assert (len(cluster.swarm.tasks), removed) == (4, [misleading.id])
