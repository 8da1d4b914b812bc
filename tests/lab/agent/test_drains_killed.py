"""A drain completes and keeps its tasks when the steward, the command or the leader is killed."""

from __future__ import annotations

import json

import pytest

from quorate.swarm.state.snapshot import Node

from ..waiting import eventually
from .cluster import AgentCluster, BackgroundLoop
from .manual_layout import CLUSTER
from .services import (
    docker,
    fewest_tasks,
    running,
    running_tasks,
    scripts_cluster,
    spec_of,
    start_scripts_cluster,
)

REPLICAS = 6
POOL = f"{CLUSTER}-worker-general"
STEPS = ("steward: pause", "steward: move", "steward: drain", "steward: restore the settings")
"""Log messages that mark a step of the drain, after which the steward is killed."""
pytestmark = pytest.mark.part("pools")


@pytest.fixture
def served(cluster: AgentCluster) -> AgentCluster:
    """Forms three managers and three workers that run one service."""
    layout = cluster.layout
    layout.spread, layout.pools = (1, 1, 1), {"general": 3}
    layout.write_plan()
    cluster.form()
    create = f"service create --name web --replicas {REPLICAS} --no-resolve-image --stop-grace-period 1s"
    docker(cluster, *create.split(), "--constraint", "node.role==worker", cluster.lab.image(), "sleep", "1d")
    return cluster


def workers(cluster: AgentCluster) -> list[Node]:
    return sorted((node for node in cluster.nodes() if not node.member), key=lambda node: node.id)


def test_a_drain_loses_no_task_when_the_steward_is_killed_after_each_step(served: AgentCluster) -> None:
    before = spec_of(served, "web")
    for number, step in enumerate(STEPS):
        node = workers(served)[number % 3]
        occurrences = served.said("steward").count(step)
        with fewest_tasks(served, REPLICAS) as fewest:
            command = start_scripts_cluster(served, "drain", node.hostname)
            eventually(
                lambda step=step, occurrences=occurrences: served.said("steward").count(step) > occurrences,
                pause=0.05,
            )
            assert served.kill(served.leading_host(), "steward")
            command.kill()
            command.wait()
            eventually(lambda node=node: _empty(served, node))
            eventually(lambda: spec_of(served, "web") == before)
        assert fewest.count == REPLICAS, step
        assert scripts_cluster(served, "undrain", node.hostname).returncode == 0


@pytest.mark.parametrize("verb", ["drain", "scale"])
def test_losing_the_leader_during_a_drain_affects_only_the_tasks_being_moved(
    served: AgentCluster, verb: str
) -> None:
    before, node = spec_of(served, "web"), workers(served)[0]
    if verb == "scale":
        check = scripts_cluster(served, "scale", "general=2", "--check", "--json")
        (chosen,) = json.loads(check.stdout)["chosen"]
        node = next(worker for worker in workers(served) if worker.instance == chosen)
    on_node = running(served)[node.id]
    command = start_scripts_cluster(served, verb, node.hostname if verb == "drain" else "general=2")
    eventually(lambda: "steward: move" in served.said("steward"), pause=0.05)
    served.lab.switches.host_kill(served.leading_host().instance_id)
    eventually(lambda: running(served))
    # Even without a drain, a worker may dial the dead leader until it is marked Down and loses its tasks.
    stranded: set[str] = set()
    with (
        fewest_tasks(served, REPLICAS) as fewest,
        BackgroundLoop(lambda: stranded.update(_tasks_on_down_nodes(served)), 0.1),
    ):
        eventually(lambda: _empty(served, node))
        eventually(lambda: spec_of(served, "web") == before and running(served).total() == REPLICAS)
        assert command.wait() == 0, command.stderr and command.stderr.read()
    eventually(lambda: verb == "drain" or node.instance not in served.layout.instances(POOL))
    assert fewest.count + len(stranded) >= REPLICAS - max(1, -(-on_node // 4)), (
        "Swarm ends the old tasks in flight with its leader"
    )


def _empty(cluster: AgentCluster, node: Node) -> bool:
    """Return whether the node is drained and empty, or has been removed."""
    drained = all(listed.availability == "drain" for listed in cluster.nodes() if listed.id == node.id)
    return drained and not running(cluster)[node.id]


def _tasks_on_down_nodes(cluster: AgentCluster) -> set[str]:
    """Return the IDs of tasks last reported as running on nodes that Swarm marks as Down."""
    down = {node.id for node in cluster.nodes() if node.down}
    return {task for task, node in running_tasks(cluster) if node in down}
