"""Spot interruptions keep every service at its replica count, polled ten times a second."""

from __future__ import annotations

import pytest

from ..waiting import eventually
from .cluster import AgentCluster
from .services import docker, fewest_tasks, running, tasks_on

SLOW = "sleep 8; touch /tmp/ready; exec sleep 1d"
"""A task that needs eight seconds to become healthy, as if its image had to be pulled."""


@pytest.mark.every_engine
@pytest.mark.parametrize(
    ("size", "taken", "tasks", "notice"),
    [(3, 1, 6, 3600.0), pytest.param(6, 2, 20, 120.0, marks=pytest.mark.part("pools"))],
)
def test_tasks_move_off_interrupted_spot_instances_before_ec2_terminates_them(
    cluster: AgentCluster, size: int, taken: int, tasks: int, notice: float
) -> None:
    """EC2 reclaims `taken` of the service's spot instances after `notice` seconds."""
    layout = cluster.layout
    layout.spread, layout.survive, layout.pools, layout.spot = (1,), "none", {"general": size}, True
    layout.write_plan()
    cluster.form()
    create = ["service", "create", "--name", "web", "--replicas", f"{tasks}", "--no-resolve-image"]
    create += ["--health-cmd", "test -e /tmp/ready", "--health-interval", "1s", "--health-retries", "60"]
    create += ["--stop-grace-period", "1s", "--constraint", "node.role==worker"]
    docker(cluster, *create, cluster.lab.image(), "sh", "-c", SLOW)
    eventually(lambda: running(cluster).total() == tasks)
    workers = [node for node in cluster.nodes() if not node.member]
    interrupted, others = workers[:taken], workers[taken:]
    elsewhere = {task for node in others for task in tasks_on(cluster, node)}
    with fewest_tasks(cluster, tasks) as fewest:
        for node in interrupted:
            cluster.lab.switches.host_interrupt(str(node.instance), seconds=notice)
        eventually(lambda: not any(running(cluster)[node.id] for node in interrupted), pause=0.5)
        assert all(cluster.lab.host(str(node.instance)).state == "running" for node in interrupted)
        for node in interrupted:
            cluster.terminate(str(node.instance))
        eventually(cluster.is_whole)
    assert fewest.count == tasks
    assert {task for node in others for task in tasks_on(cluster, node)} >= elsewhere, "a task was restarted"
