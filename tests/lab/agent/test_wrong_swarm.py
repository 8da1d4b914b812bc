"""Nodes that meet the wrong swarm, or a lost one: they leave or wait, say why, and make no other."""

from __future__ import annotations

import time

import pytest

from ..waiting import eventually
from .cluster import Cluster
from .manual_layout import CLUSTER


def test_a_node_that_ends_up_in_another_swarm_leaves_it_and_is_given_up(cluster: Cluster) -> None:
    """Given a claim that names another cluster id than the swarm at its addresses, when a worker boots."""
    layout = cluster.layout
    layout.spread = (1, 0, 0)
    layout.pools = {"general": 0}
    layout.write_plan()
    cluster.form()
    right = layout.item("claim")
    assert right is not None
    cluster.fault("error", action="dynamodb:PutItem")
    layout.aws("dynamodb").put_item(
        TableName=CLUSTER, Item=right | {"cluster_id": {"S": "thisisnotthecluster"}}
    )
    layout.scale(f"{CLUSTER}-worker-general", 1)
    eventually(lambda: "expected thisisnotthecluster: the node has left it" in cluster.said("join"))
    given_up = {host.instance_id for host in cluster.lab.hosts() if host.role == "worker"}
    eventually(lambda: "launch hook abandoned: joined swarm" in cluster.said("join"))

    layout.aws("dynamodb").put_item(TableName=CLUSTER, Item=right)
    cluster.end_faults()
    layout.pools["general"] = 1
    eventually(lambda: cluster.is_whole() and _workers(cluster).isdisjoint(given_up | {""}))


@pytest.mark.parametrize(
    "spread", [(1, 0, 0), pytest.param((1, 1, 1), marks=pytest.mark.part("boots"))], ids=str
)
def test_when_all_managers_are_gone_at_once_their_successors_wait_and_name_the_way_back(
    cluster: Cluster, spread: tuple[int, ...]
) -> None:
    """Given one manager, or three, when all are terminated at once, no second swarm is made."""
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


def _workers(cluster: Cluster) -> set[str]:
    """Returns the instances whose nodes are workers; "" for one that has no labels yet."""
    return {node.labels.get("quorate.instance", "") for node in cluster.nodes() if not node.member}


def _new_managers(cluster: Cluster, former: list[str]) -> int:
    return len({host.instance_id for host in cluster.managers()} - set(former))
