"""A running cluster recovers from manual deletions by itself, and stays the same swarm."""

from __future__ import annotations

import pytest

from quorate.errors import QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.snapshot import Node

from ..waiting import eventually
from .cluster import AgentCluster
from .manual_layout import CLUSTER


@pytest.mark.part("membership")
def test_a_deleted_claim_and_removed_nodes_recover_without_a_second_swarm(cluster: AgentCluster) -> None:
    """Three managers and a worker, with delayed lifecycle hooks.

    The claim is deleted while a manager is replaced. Then a manager and a worker are removed from the swarm
    while they are powered off.
    """
    layout = cluster.layout
    layout.spread, layout.pools["general"] = (1, 1, 1), 1
    layout.write_plan()
    cluster.delay_launch_hooks(pending=15, early_answers=3)
    cluster.form()
    eventually(lambda: _states(cluster) == ["InService"] * 4)
    (swarm,) = cluster.cluster_ids()

    hold = cluster.fault("error", action="dynamodb:PutItem")  # the leader cannot write it again yet
    layout.aws("dynamodb").delete_item(TableName=CLUSTER, Key={"id": {"S": "claim"}})
    cluster.terminate(_follower(cluster).labels["quorate.instance"])
    eventually(lambda: "has no claim, but" in cluster.said("join"))
    cluster.end_fault(hold)
    eventually(cluster.is_whole)

    worker = next(node for node in cluster.nodes() if not node.member)
    removed = [_follower(cluster), worker]
    hosts = [node.labels["quorate.instance"] for node in removed]
    for host in hosts:
        cluster.lab.switches.host_kill(host)
    for node in removed:
        eventually(lambda node=node: _remove(cluster, node))  # type: ignore[misc]
    for host in hosts:
        cluster.lab.switches.host_start(host)
    for host, node in zip(hosts, removed, strict=True):
        message = f"node {node.id} was removed from the swarm: leaving to rejoin"
        eventually(lambda host=host, message=message: message in cluster.log(host, "join"))  # type: ignore[misc]
    eventually(cluster.is_whole)

    assert cluster.cluster_ids() == {swarm}
    assert cluster.said("join").count("swarm created") == 1
    assert {node.labels["quorate.instance"] for node in cluster.nodes()} >= set(hosts)


def _follower(cluster: AgentCluster) -> Node:
    return eventually(
        lambda: next((node for node in cluster.nodes() if node.reachable and not node.leader), None)
    )


def _remove(cluster: AgentCluster, node: Node) -> bool:
    """Remove a node as an operator would, demoting a manager first. Return whether it is gone."""
    engine = Engine(str(cluster.leading_host().docker_host))
    current = next((listed for listed in engine.nodes() if listed.id == node.id), None)
    if current is None:
        return True
    if current.role == "manager":
        engine.update_node(current, role="worker")
    try:
        engine.remove_node(node.id)
    except QuorateError:
        return False  # Swarm has not removed it from Raft yet
    return True


def _states(cluster: AgentCluster) -> list[str]:
    layout = cluster.layout
    groups = [*(f"{CLUSTER}-{slot}" for slot, _ in layout.slots()), f"{CLUSTER}-worker-general"]
    return [state for group in groups for state in layout.instances(group).values()]
