"""Nodes that find the wrong swarm or a lost one leave or wait, log why, and create no other."""

from __future__ import annotations

import time

import pytest

from ..waiting import eventually
from .cluster import AgentCluster
from .manual_layout import CLUSTER


def test_a_node_that_joins_the_wrong_swarm_leaves_it_and_abandons_its_launch(cluster: AgentCluster) -> None:
    """A worker boots while the claim's cluster ID differs from that of the swarm at its addresses."""
    layout = cluster.layout
    layout.spread = (1, 0, 0)
    layout.pools = {"general": 0}
    layout.write_plan()
    cluster.form()
    original = layout.item("claim")
    assert original is not None
    cluster.fault("error", action="dynamodb:PutItem")
    layout.aws("dynamodb").put_item(
        TableName=CLUSTER, Item=original | {"cluster_id": {"S": "thisisnotthecluster"}}
    )
    layout.scale(f"{CLUSTER}-worker-general", 1)
    eventually(lambda: "expected thisisnotthecluster: the node has left it" in cluster.said("join"))
    abandoned = {host.instance_id for host in cluster.lab.hosts() if host.role == "worker"}
    eventually(lambda: "launch hook abandoned: joined swarm" in cluster.said("join"))

    layout.aws("dynamodb").put_item(TableName=CLUSTER, Item=original)
    cluster.end_faults()
    layout.pools["general"] = 1
    eventually(lambda: cluster.is_whole() and _workers(cluster).isdisjoint(abandoned | {""}))


@pytest.mark.parametrize(
    "spread", [(1, 0, 0), pytest.param((1, 1, 1), marks=pytest.mark.part("membership"))], ids=str
)
def test_if_all_managers_are_lost_their_successors_wait_and_create_no_second_swarm(
    cluster: AgentCluster, spread: tuple[int, ...]
) -> None:
    """All managers, one or three, are terminated at once."""
    layout = cluster.layout
    layout.spread = spread
    layout.pools.clear()
    layout.write_plan()
    before = cluster.form()
    instances = [node.labels["quorate.instance"] for node in before]
    layout.aws("ec2").terminate_instances(InstanceIds=instances)
    eventually(lambda: _new_managers(cluster, instances) == sum(spread))
    eventually(lambda: cluster.said("join").count("A second swarm will not be created") >= sum(spread))
    waiting = {host.instance_id for host in cluster.managers()}
    time.sleep(10 * sum(spread))
    assert {host.instance_id for host in cluster.managers()} == waiting
    assert "failed:" not in cluster.said("join")
    assert cluster.said("join").count("swarm created") == 1
    claim = layout.item("claim")
    assert claim is not None and claim["state"]["S"] == "READY"


def _workers(cluster: AgentCluster) -> set[str]:
    """Returns the instances whose nodes are workers; "" for one that has no labels yet."""
    return {node.labels.get("quorate.instance", "") for node in cluster.nodes() if not node.member}


def _new_managers(cluster: AgentCluster, former: list[str]) -> int:
    return len({host.instance_id for host in cluster.managers()} - set(former))
