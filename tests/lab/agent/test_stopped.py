"""Manager groups retain members that are stopped through EC2, and no other instances.

Auto Scaling treats a stopped instance as unhealthy, and terminates it when its hook times out.
"""

from __future__ import annotations

import pytest

from ..waiting import eventually
from .cluster import AgentCluster, MemberWatch
from .services import docker

pytestmark = pytest.mark.part("membership")
LISTENING = "Listening for connections"


@pytest.fixture
def retaining(cluster: AgentCluster) -> AgentCluster:
    """Return a healthy cluster of three managers and a worker, with short termination hooks."""
    layout = cluster.layout
    layout.spread, layout.pools = (1, 1, 1), {"general": 1}
    layout.termination_seconds, layout.retains = 30, True
    layout.write_plan()
    cluster.form()
    return cluster


def test_a_cluster_stopped_for_longer_than_its_lifecycle_hook_timeout_recovers(
    retaining: AgentCluster,
) -> None:
    """Three managers and a worker run a service. All are stopped, and then the managers are started."""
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


def test_a_cluster_with_a_leader_is_torn_down_although_aws_retains_its_managers(
    retaining: AgentCluster,
) -> None:
    """The managers are stopped and started, and then every group is scaled to zero."""
    _stop_and_start(retaining)
    retaining.leader()
    retaining.layout.close()
    eventually(lambda: not any(_states(retaining).values()))


def test_auto_scaling_retains_old_managers_but_not_successors_with_a_broken_image(
    retaining: AgentCluster,
) -> None:
    """Every manager is due for replacement by an image that never joins, so all stay members."""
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
    assert {
        instance for each in found for instance, state in each.items() if state == "Terminating:Retained"
    } == set(before)


def _stop_and_start(cluster: AgentCluster) -> list[str]:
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


def _states(cluster: AgentCluster) -> dict[str, list[str]]:
    """Return the lifecycle states in each manager's group."""
    groups = [f"quorate-hand-{slot}" for slot, _ in cluster.layout.slots()]
    return {group: list(cluster.layout.instances(group).values()) for group in groups}


def _launches(cluster: AgentCluster, group: str) -> int:
    response = cluster.layout.aws("autoscaling").describe_scaling_activities(AutoScalingGroupName=group)
    return sum(activity["Description"].startswith("Launching") for activity in response["Activities"])
