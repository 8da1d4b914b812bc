"""Removing slots from the plan, and tearing down clusters."""

from __future__ import annotations

import pytest

from quorate.errors import QuorateError

from ..waiting import eventually
from .cluster import AgentCluster, MemberWatch


def test_surplus_managers_leave_one_at_a_time_before_their_instances_terminate(cluster: AgentCluster) -> None:
    """The plan changes from 2-2-1 to 1-1-1, and the extra groups, leader or not, are scaled to zero."""
    layout = cluster.layout
    layout.pools.clear()
    cluster.form()
    old = {name for name, _ in layout.slots()}
    layout.spread = (1, 1, 1)
    layout.write_plan()
    leaving = sorted(old - {name for name, _ in layout.slots()})
    with MemberWatch(cluster) as watch:
        for slot in leaving:
            layout.scale(f"quorate-hand-{slot}", 0)
        eventually(cluster.is_whole)
        eventually(lambda: not any(layout.instances(f"quorate-hand-{slot}") for slot in leaving))
    assert watch.lost_quorum == []
    counts = [len(members) for _, members in watch.seen]
    assert counts[-1] == 3 and {5, 4, 3} >= set(counts)
    # Two may leave between polls, one after the other, but never both at once.
    assert watch.changing <= 1
    assert len(cluster.nodes()) == 3
    assert len(cluster.cluster_ids()) == 1


@pytest.mark.every_engine
def test_a_cluster_terminates_promptly_when_all_its_groups_are_scaled_to_zero(cluster: AgentCluster) -> None:
    """No termination hook has to time out, even if the pools scale in after the manager groups."""
    cluster.form()
    cluster.layout.close(pools_after=3.0)
    eventually(lambda: _instances(cluster) == 0)


@pytest.mark.part("membership")
def test_a_cluster_without_a_leader_can_still_be_torn_down(cluster: AgentCluster) -> None:
    """When every group is scaled to zero, managers without quorum complete their own hooks."""
    cluster.layout.pools.clear()
    cluster.form()
    hosts = cluster.managers()
    for host in hosts[:3]:
        cluster.freeze(host)
    eventually(lambda: _has_no_leader(cluster))
    cluster.layout.close()
    eventually(lambda: _instances(cluster) <= 3)


@pytest.mark.part("membership")
def test_a_rebooted_manager_without_quorum_completes_its_lifecycle_hook_on_teardown(
    cluster: AgentCluster,
) -> None:
    """All three managers lose power, one reboots, and then every group is scaled to zero."""
    layout = cluster.layout
    layout.spread = (1, 1, 1)
    layout.pools.clear()
    layout.write_plan()
    cluster.form()
    hosts = cluster.managers()
    for host in hosts:
        cluster.lab.switches.host_kill(host.instance_id)
    before = cluster.log(hosts[0].instance_id, "join").count("waiting for a leader")
    cluster.lab.switches.host_start(hosts[0].instance_id)
    eventually(lambda: cluster.log(hosts[0].instance_id, "join").count("waiting for a leader") > before)
    cluster.layout.close()
    eventually(lambda: _instances(cluster) <= 2)
    assert "completed the termination hook" in cluster.log(hosts[0].instance_id, "join")


def _instances(cluster: AgentCluster) -> int:
    layout = cluster.layout
    groups = [f"quorate-hand-{slot}" for slot, _ in layout.slots()]
    groups += [f"quorate-hand-worker-{pool}" for pool in layout.pools]
    return sum(len(layout.instances(group)) for group in groups)


def _has_no_leader(cluster: AgentCluster) -> bool:
    try:
        return not any(node.leader for node in cluster.nodes_now())
    except QuorateError:
        return True
