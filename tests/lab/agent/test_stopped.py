"""Managers' groups retain the members that people stop through EC2, and nothing else.

Auto Scaling takes a stopped instance for ill, and ends it once its termination hook has run out.
"""

from __future__ import annotations

import pytest

from ..waiting import eventually
from .cluster import Cluster, MemberWatch
from .services import docker

pytestmark = pytest.mark.part("replacements")
LISTENING = "Listening for connections"


@pytest.fixture
def retaining(cluster: Cluster) -> Cluster:
    """Gives a whole cluster of three managers and a worker, whose termination hooks run out soon."""
    layout = cluster.layout
    layout.spread, layout.pools = (1, 1, 1), {"general": 1}
    layout.termination_seconds, layout.retains = 30, True
    layout.write_plan()
    cluster.form()
    return cluster


def test_a_cluster_that_was_stopped_for_longer_than_its_hooks_comes_back_whole(retaining: Cluster) -> None:
    """Given a service on three managers and a worker, when all are stopped and the managers started again."""
    swarm = retaining.cluster_ids()
    image = retaining.lab.image()
    docker(retaining, "service", "create", "--detach", "--name", "web", image, "sleep", "1d")
    eventually(lambda: docker(retaining, "service", "ls", "--format", "{{.Replicas}}") == "1/1")

    managers = _stop_and_start(retaining)

    eventually(retaining.is_whole)
    eventually(lambda: all(states == ["InService"] for states in _states(retaining).values()))
    assert retaining.cluster_ids() == swarm
    assert not set(managers) & {node.labels["quorate.instance"] for node in retaining.nodes()}
    assert "did not join Raft" not in retaining.said("steward")
    eventually(lambda: docker(retaining, "service", "ls", "--format", "{{.Replicas}}") == "1/1")


def test_a_cluster_with_retained_managers_ends_where_one_leads(retaining: Cluster) -> None:
    """Given managers that were stopped and started, when every group closes at once."""
    _stop_and_start(retaining)
    retaining.leader()
    retaining.layout.close()
    eventually(lambda: not any(_states(retaining).values()))


def test_ten_launches_of_each_slot_with_a_broken_image_leave_only_the_members_retained(
    retaining: Cluster,
) -> None:
    """Given an image that never joins, when each manager is to be replaced, all stay members."""
    layout = retaining.layout
    before = {node.labels["quorate.instance"]: node.id for node in retaining.members()}
    with MemberWatch(retaining) as watch:
        for slot, _ in layout.slots():
            layout.break_image("manager", slot)
        for instance in before:
            layout.aws("autoscaling").terminate_instance_in_auto_scaling_group(
                InstanceId=instance, ShouldDecrementDesiredCapacity=False
            )
        eventually(lambda: all(_launches(retaining, group) > 10 for group in _states(retaining)), seconds=600)
    assert (watch.fewest, watch.most) == (3, 3)
    assert {node.id for node in retaining.members()} == set(before.values())
    found = [layout.instances(group) for group in _states(retaining)]
    assert {one for each in found for one, state in each.items() if state == "Terminating:Retained"} == set(
        before
    )


def _stop_and_start(cluster: Cluster) -> list[str]:
    """Stop all instances until their groups retain the managers, and start those; return their ids."""
    nodes = cluster.nodes()
    members = sorted((node for node in nodes if node.member), key=lambda node: f"{node.address}:")
    managers = [node.labels["quorate.instance"] for node in members]
    ec2 = cluster.layout.aws("ec2")
    ec2.stop_instances(InstanceIds=[node.labels["quorate.instance"] for node in nodes])
    eventually(lambda: all("Terminating:Retained" in states for states in _states(cluster).values()))
    # The steward expects successors to join through the first address, and may replace one that did not.
    starts = cluster.log(managers[0], "engine").count(LISTENING)
    ec2.start_instances(InstanceIds=managers[:1])
    eventually(lambda: cluster.log(managers[0], "engine").count(LISTENING) > starts)
    ec2.start_instances(InstanceIds=managers[1:])
    return managers


def _states(cluster: Cluster) -> dict[str, list[str]]:
    """Return the lifecycle states in each manager's group."""
    groups = [f"quorate-hand-{slot}" for slot, _ in cluster.layout.slots()]
    return {group: list(cluster.layout.instances(group).values()) for group in groups}


def _launches(cluster: Cluster, group: str) -> int:
    answer = cluster.layout.aws("autoscaling").describe_scaling_activities(AutoScalingGroupName=group)
    return sum(one["Description"].startswith("Launching") for one in answer["Activities"])
