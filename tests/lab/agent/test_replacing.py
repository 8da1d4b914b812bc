"""Managers that end, the leader too: what is left of them is gone before another is promoted."""

from __future__ import annotations

import time

import pytest

from quorate.swarm.state.snapshot import Node

from ..waiting import eventually
from ..write_stream import SPLIT_VOTE_SECONDS, steady_writes
from .cluster import Cluster, MemberWatch


@pytest.mark.every_engine
def test_terminated_managers_are_replaced_in_their_zones_and_never_below_quorum(cluster: Cluster) -> None:
    """Given five managers, when a follower's instance is terminated, and then the leader's."""
    cluster.layout.pools.clear()
    before = cluster.form()
    follower = next(node for node in before if node.reachable and not node.leader)
    ended: list[Node] = []
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab, SPLIT_VOTE_SECONDS):
        for choose in (lambda: follower, cluster.leader):
            ended.append(eventually(choose))
            cluster.terminate(ended[-1].labels["quorate.instance"])
            eventually(lambda: _replaced(cluster, ended[-1]))
    assert watch.looks > 10
    assert watch.lost_quorum == []
    for victim in ended:
        successor = next(n for n in cluster.nodes() if _slot(n) == _slot(victim))
        joined = [members for _, members in watch.seen if successor.id in members]
        assert joined and all(victim.id not in members for members in joined)
        assert successor.labels["quorate.zone"] == victim.labels["quorate.zone"]
    assert len(cluster.cluster_ids()) == 1
    assert len(cluster.nodes()) == 5


@pytest.mark.every_engine
def test_a_group_that_replaces_the_leader_costs_no_member(cluster: Cluster) -> None:
    """Its successor is a member before it is demoted, and its instance ends after that."""
    cluster.layout.pools.clear()
    cluster.form()
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        victim, successor = _replace_leader(cluster)
    assert (watch.fewest, watch.most) == (5, 6)
    promoted, demoted, removed = f"promote {successor}", f"demote {victim.id}", f"remove {victim.id}"
    completed = f"complete the termination hook of {victim.labels['quorate.instance']}"
    eventually(lambda: completed in cluster.said("steward"))
    said = cluster.said("steward")
    assert said.index(promoted) < said.index(demoted) < said.index(removed) < said.index(completed)


@pytest.mark.part("leaders")
@pytest.mark.parametrize("spread", [(2, 2, 1), (1, 1, 1)], ids=str)
def test_thirty_leaders_are_replaced_one_after_the_other_and_no_member_is_ever_missing(
    cluster: Cluster, spread: tuple[int, ...]
) -> None:
    layout = cluster.layout
    layout.pools.clear()
    layout.spread = spread
    layout.write_plan()
    cluster.form()
    took = []
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        for _ in range(30):
            began = time.monotonic()
            _replace_leader(cluster)
            took.append(time.monotonic() - began)
    print(f"seconds for each leader: {' '.join(f'{seconds:.1f}' for seconds in sorted(took))}")
    assert (watch.fewest, watch.most) == (sum(spread), sum(spread) + 1)


def test_two_workers_end_one_at_once_and_one_in_order_and_leave_no_ghost(cluster: Cluster) -> None:
    """Given three workers, when one is terminated and the pool shrinks by one, two are left in the end."""
    before = cluster.form()
    layout = cluster.layout
    workers = [node for node in before if not node.member]
    cluster.terminate(workers[0].labels["quorate.instance"])
    layout.pools["general"] = 2
    layout.scale("quorate-hand-worker-general", 2)
    eventually(lambda: cluster.is_whole() and len(cluster.nodes()) == 7)
    eventually(lambda: list(layout.instances("quorate-hand-worker-general").values()) == ["InService"] * 2)


def _replace_leader(cluster: Cluster) -> tuple[Node, str]:
    """Have the leader replaced by its group; return its node and the id of its successor."""
    victim = eventually(cluster.leader)
    cluster.layout.aws("autoscaling").terminate_instance_in_auto_scaling_group(
        InstanceId=victim.labels["quorate.instance"], ShouldDecrementDesiredCapacity=False
    )
    eventually(lambda: _replaced(cluster, victim))
    return victim, next(node.id for node in cluster.nodes() if _slot(node) == _slot(victim))


def _slot(node: Node) -> str | None:
    return node.labels.get("quorate.slot")


def _replaced(cluster: Cluster, victim: Node) -> bool:
    nodes = cluster.nodes_now()
    return victim.id not in {node.id for node in nodes} and cluster.is_whole()
