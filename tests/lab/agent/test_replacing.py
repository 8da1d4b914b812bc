"""A terminated manager, including the leader, is removed before its successor is promoted."""

from __future__ import annotations

import time

import pytest

from quorate.swarm.state.snapshot import Node

from ..waiting import eventually
from ..write_stream import steady_writes
from .cluster import AgentCluster, MemberWatch


@pytest.mark.every_engine
def test_terminated_managers_are_replaced_in_their_zones_without_losing_quorum(cluster: AgentCluster) -> None:
    """Of five managers, first a follower's instance is terminated, and then the leader's."""
    cluster.layout.pools.clear()
    before = cluster.form()
    follower = next(node for node in before if node.reachable and not node.leader)
    victims: list[Node] = []
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab, leader_fails=True):
        for choose in (lambda: follower, cluster.leader):
            victims.append(eventually(choose))
            cluster.terminate(victims[-1].labels["quorate.instance"])
            eventually(lambda: _replaced(cluster, victims[-1]))
    assert watch.looks > 10
    assert watch.lost_quorum == []
    for victim in victims:
        successor = next(n for n in cluster.nodes() if _slot(n) == _slot(victim))
        joined = [members for _, members in watch.seen if successor.id in members]
        assert joined and all(victim.id not in members for members in joined)
        assert successor.labels["quorate.zone"] == victim.labels["quorate.zone"]
    assert len(cluster.cluster_ids()) == 1
    assert len(cluster.nodes()) == 5


@pytest.mark.every_engine
def test_replacing_the_leader_via_auto_scaling_never_reduces_the_member_count(cluster: AgentCluster) -> None:
    """The successor joins before the leader is demoted, and the instance terminates after that."""
    cluster.layout.pools.clear()
    cluster.form()
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        victim, successor = _replace_leader(cluster)
    assert (watch.fewest, watch.most) == (5, 6)
    promoted, demoted, removed = f"promote {successor}", f"demote {victim.id}", f"remove {victim.id}"
    completed = f"complete the termination hook of {victim.labels['quorate.instance']}"
    eventually(lambda: completed in cluster.said("steward"))
    log = cluster.said("steward")
    assert log.index(promoted) < log.index(demoted) < log.index(removed) < log.index(completed)


@pytest.mark.part("membership")
@pytest.mark.parametrize("spread", [(2, 2, 1), (1, 1, 1)], ids=str)
def test_thirty_successive_leader_replacements_never_reduce_the_member_count(
    cluster: AgentCluster, spread: tuple[int, ...]
) -> None:
    layout = cluster.layout
    layout.pools.clear()
    layout.spread = spread
    layout.write_plan()
    cluster.form()
    durations = []
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        for _ in range(30):
            began = time.monotonic()
            _replace_leader(cluster)
            durations.append(time.monotonic() - began)
    print(f"seconds for each leader: {' '.join(f'{seconds:.1f}' for seconds in sorted(durations))}")
    assert (watch.fewest, watch.most) == (sum(spread), sum(spread) + 1)


def test_abruptly_and_gracefully_terminated_workers_leave_no_stale_node(cluster: AgentCluster) -> None:
    """One of three workers is terminated while the pool shrinks by one, which leaves two."""
    before = cluster.form()
    layout = cluster.layout
    workers = [node for node in before if not node.member]
    cluster.terminate(workers[0].labels["quorate.instance"])
    layout.pools["general"] = 2
    layout.scale("quorate-hand-worker-general", 2)
    eventually(lambda: cluster.is_whole() and len(cluster.nodes()) == 7)
    eventually(lambda: list(layout.instances("quorate-hand-worker-general").values()) == ["InService"] * 2)


def _replace_leader(cluster: AgentCluster) -> tuple[Node, str]:
    """Replace the leader through its group, and return its node and its successor's ID."""
    victim = eventually(cluster.leader)
    cluster.layout.aws("autoscaling").terminate_instance_in_auto_scaling_group(
        InstanceId=victim.labels["quorate.instance"], ShouldDecrementDesiredCapacity=False
    )
    eventually(lambda: _replaced(cluster, victim))
    return victim, next(node.id for node in cluster.nodes() if _slot(node) == _slot(victim))


def _slot(node: Node) -> str | None:
    return node.labels.get("quorate.slot")


def _replaced(cluster: AgentCluster, victim: Node) -> bool:
    nodes = cluster.nodes_now()
    return victim.id not in {node.id for node in nodes} and cluster.is_whole()
