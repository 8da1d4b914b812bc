"""Running but unresponsive instances are reported at the first poll, and replaced after two minutes."""

from __future__ import annotations

import os
import signal

import pytest

from quorate.swarm.docker.client import Engine
from quorate.swarm.state.snapshot import Node

from ..timers import shorten_timers
from ..waiting import eventually
from ..write_stream import steady_writes
from .cluster import AgentCluster, MemberWatch

BIG_PACKETS = ["-p", "tcp", "--dport", "2377", "-m", "length", "--length", "400:65535"]
REPLACED_SECONDS = 600.0  # two minutes of silence, plus two replacements on a busy machine


@pytest.mark.part("membership")
def test_unresponsive_instances_are_replaced_while_another_manager_is_terminated(
    cluster: AgentCluster,
) -> None:
    """One manager drops large packets, and a worker's node is removed from the swarm.

    The manager's agent keeps reporting Ready. When another manager is also terminated, all three are replaced
    without losing quorum. This test waits for the real timer.
    """
    cluster.form()
    leader, *others = sorted((n for n in cluster.nodes() if n.member), key=lambda node: not node.leader)
    deaf, terminated = others[0], others[-1]
    worker = next(node for node in cluster.nodes() if not node.member)
    gone = {_instance(node) for node in (deaf, terminated, worker)}
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        result = cluster.lab.exec(_instance(deaf), ["iptables", "-I", "INPUT", *BIG_PACKETS, "-j", "DROP"])
        assert result.returncode == 0, result.stderr
        Engine(str(cluster.leading_host().docker_host)).remove_node(worker.id)
        eventually(
            lambda: (
                f"{_instance(worker)} is running, but it has no node in the swarm" in cluster.said("steward")
            )
        )
        unreached = f"{_instance(deaf)} is running, but the other managers cannot reach its node {deaf.id}"
        eventually(lambda: unreached in cluster.said("steward"))
        assert next(node for node in cluster.nodes() if node.id == deaf.id).ready
        cluster.terminate(_instance(terminated))
        eventually(
            lambda: cluster.is_whole() and not gone & {_instance(node) for node in cluster.nodes()},
            seconds=REPLACED_SECONDS,
        )
    assert watch.lost_quorum == []
    assert next(node for node in cluster.nodes() if node.id == leader.id).reachable


@pytest.mark.part("membership")
def test_a_manager_whose_responses_do_not_reach_the_leader_is_replaced(cluster: AgentCluster) -> None:
    """The manager's own connection to the leader is cut, but Swarm still lists it as reachable."""
    shorten_timers(cluster.lab, cluster.layout.image, unresponsive=30)
    cluster.layout.pools.clear()
    cluster.form()
    leader = cluster.leader()
    voter = next(node for node in cluster.members() if not node.leader)
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        cluster.drop_responses(voter, leader)
        unreached = f"{_instance(voter)} is running, but the other managers cannot reach its node {voter.id}"
        eventually(lambda: unreached in cluster.said("steward"), seconds=REPLACED_SECONDS / 2)
        assert f"voter {voter.id}: Swarm lists it as reachable" in cluster.said("steward")
        listed = Engine(str(cluster.leading_host().docker_host), timeout=20).nodes()
        assert next(node for node in listed if node.id == voter.id).reachable
        eventually(
            lambda: cluster.is_whole() and voter.id not in {node.id for node in cluster.nodes()},
            seconds=REPLACED_SECONDS,
        )
    assert watch.lost_quorum == []
    assert cluster.said("steward").count("marking it unhealthy so that Auto Scaling replaces it") == 1


@pytest.mark.part("membership")
def test_a_manager_is_not_demoted_for_a_successor_that_cannot_reach_the_leader(cluster: AgentCluster) -> None:
    """The successor is cut off as soon as it joins Raft, before the steward's next poll."""
    shorten_timers(cluster.lab, cluster.layout.image, unresponsive=30)
    cluster.layout.pools.clear()
    before = {node.id for node in cluster.form()}
    leader, host = cluster.leader(), cluster.leading_host()
    engine = Engine(str(host.docker_host), timeout=20)
    old = next(node for node in cluster.members() if not node.leader)

    def newcomer() -> Node:
        found = [node for node in engine.nodes() if node.id not in before and node.ready]
        assert found
        return found[0]

    (steward,) = cluster.processes(host, "quorate.agent.steward")
    os.kill(steward, signal.SIGSTOP)
    cluster.layout.aws("autoscaling").terminate_instance_in_auto_scaling_group(
        InstanceId=_instance(old), ShouldDecrementDesiredCapacity=False
    )
    eventually(lambda: engine.update_node(newcomer(), role="manager") is None)  # type: ignore[func-returns-value]
    successor = eventually(lambda: node if (node := newcomer()).reachable else None)
    cluster.drop_responses(successor, leader)
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        os.kill(steward, signal.SIGCONT)
        gone = {old.id, successor.id}
        eventually(
            lambda: cluster.is_whole() and not gone & {node.id for node in cluster.nodes()},
            seconds=REPLACED_SECONDS,
        )
    assert min(len(members - {successor.id}) for _, members in watch.seen) == 5
    assert f"it stays a manager until {successor.id} responds" in cluster.said("steward")


def _instance(node: Node) -> str:
    return node.labels["quorate.instance"]
