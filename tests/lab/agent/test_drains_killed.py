"""Whoever works at a drain is killed at each of its steps: it ends right all the same, and loses nothing."""

from __future__ import annotations

import json

import pytest

from quorate.swarm.state.snapshot import Node

from ..waiting import eventually
from .cluster import BackgroundLoop, Cluster
from .manual_layout import CLUSTER
from .services import (
    docker,
    fewest_tasks,
    running,
    running_tasks,
    scripts_cluster,
    scripts_cluster_begun,
    spec_of,
)

REPLICAS = 6
POOL = f"{CLUSTER}-worker-general"
STEPS = ("steward: pause", "steward: move", "steward: drain", "steward: restore the settings")
"""What the steward says as soon as it has done a step: the kill comes then."""
pytestmark = pytest.mark.part("drains")


@pytest.fixture
def served(cluster: Cluster) -> Cluster:
    """Forms three managers and three workers that run one service."""
    layout = cluster.layout
    layout.spread, layout.pools = (1, 1, 1), {"general": 3}
    layout.write_plan()
    cluster.form()
    words = f"service create --name web --replicas {REPLICAS} --no-resolve-image --stop-grace-period 1s"
    docker(cluster, *words.split(), "--constraint", "node.role==worker", cluster.lab.image(), "sleep", "1d")
    return cluster


def workers(cluster: Cluster) -> list[Node]:
    return sorted((node for node in cluster.nodes() if not node.member), key=lambda node: node.id)


def test_a_steward_killed_after_each_step_of_a_drain_goes_on_and_no_task_is_missing(served: Cluster) -> None:
    before = spec_of(served, "web")
    for number, step in enumerate(STEPS):
        node = workers(served)[number % 3]
        said = served.said("steward").count(step)
        with fewest_tasks(served, REPLICAS) as fewest:
            command = scripts_cluster_begun(served, "drain", node.hostname)
            eventually(lambda step=step, said=said: served.said("steward").count(step) > said, pause=0.05)
            assert served.kill(served.leading_host(), "steward")
            command.kill()
            command.wait()
            eventually(lambda node=node: _empty(served, node))
            eventually(lambda: spec_of(served, "web") == before)
        assert fewest.count == REPLICAS, step
        assert scripts_cluster(served, "undrain", node.hostname).returncode == 0


@pytest.mark.parametrize("verb", ["drain", "scale"])
def test_a_leader_whose_host_dies_during_a_drain_costs_at_most_the_tasks_in_flight(
    served: Cluster, verb: str
) -> None:
    before, node = spec_of(served, "web"), workers(served)[0]
    if verb == "scale":
        check = scripts_cluster(served, "scale", "general=2", "--check", "--json")
        (chosen,) = json.loads(check.stdout)["chosen"]
        node = next(one for one in workers(served) if one.instance == chosen)
    there = running(served)[node.id]
    command = scripts_cluster_begun(served, verb, node.hostname if verb == "drain" else "general=2")
    eventually(lambda: "steward: move" in served.said("steward"), pause=0.05)
    served.lab.switches.host_kill(served.leading_host().instance_id)
    eventually(lambda: running(served))
    # A worker may dial the dead leader until Swarm takes it for Down and ends its tasks, drain or no drain.
    stranded: set[str] = set()
    with (
        fewest_tasks(served, REPLICAS) as fewest,
        BackgroundLoop(lambda: stranded.update(_tasks_on_down_nodes(served)), 0.1),
    ):
        eventually(lambda: _empty(served, node))
        eventually(lambda: spec_of(served, "web") == before and running(served).total() == REPLICAS)
        assert command.wait() == 0, command.stderr and command.stderr.read()
    eventually(lambda: verb == "drain" or node.instance not in served.layout.instances(POOL))
    assert fewest.count + len(stranded) >= REPLICAS - max(1, -(-there // 4)), (
        "Swarm ends the old tasks in flight with its leader"
    )


def _empty(cluster: Cluster, node: Node) -> bool:
    """Says whether the node is drained and runs nothing, or has ended since."""
    drained = all(one.availability == "drain" for one in cluster.nodes() if one.id == node.id)
    return drained and not running(cluster)[node.id]


def _tasks_on_down_nodes(cluster: Cluster) -> set[str]:
    """Returns the ids of tasks that were last heard of as running, on nodes that Swarm takes for Down."""
    down = {one.id for one in cluster.nodes() if one.down}
    return {task for task, node in running_tasks(cluster) if node in down}
