"""Targets are read after the groups, so a missing target is registered only after two polls."""

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import RegisterTarget

from .served_cluster import ServedCluster


def test_a_target_that_auto_scaling_just_deregistered_is_not_registered_again():
    cluster = ServedCluster()
    register = RegisterTarget(cluster.listener.target_group, "i-w1")
    cluster.balancer.deregister_target(register.target_group, register.instance)
    first = decide(cluster.snapshot(), cluster.memory)
    assert register not in first.actions
    assert register in decide(cluster.snapshot(), first.memory).actions
    cluster.set_host("w1", lifecycle="Terminating")
    assert register not in decide(cluster.snapshot(), first.memory).actions
