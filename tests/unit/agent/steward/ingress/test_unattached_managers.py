"""Without `attachManagers`, a terminating manager serves until its successor does, with AWS's delays."""

import pytest

from ...scenes import right_labels
from .served_cluster import ServedCluster


@pytest.fixture
def cluster():
    """b1 is terminating, and is the only healthy target."""
    cluster = ServedCluster(0, managers=True)
    cluster.attach_managers = False
    cluster.broken = {"i-a1", "i-c1"}
    cluster.set_host("b1", lifecycle="Terminating:Wait")
    cluster.run(60)
    assert cluster.balancer.receivers() == {"i-b1"}
    return cluster


def promote_successor(cluster):
    cluster.set_host("b2", assignment="manager-b-1", zone="b", role="manager", reach="reachable")
    cluster.labels["n-b2"] = right_labels(cluster.scene.hosts["b2"], schedulable=True)
    cluster.set_availability("n-b2", "active")
    cluster.set_host("b1", role="worker", reach=None)


def test_the_only_target_is_replaced_without_losing_a_connection(cluster):
    promote_successor(cluster)
    cluster.until(lambda: cluster.scene.hosts["b1"].ec2 == "terminated")
    assert (cluster.balancer.receivers(), cluster.balancer.state("i-b1"), cluster.lost) == (
        {"i-b2"},
        None,
        [],
    )


@pytest.mark.parametrize("aws_responds", [True, False])
def test_a_demoted_manager_serves_until_its_successor_is_known_to_be_healthy(cluster, aws_responds):
    promote_successor(cluster)
    cluster.broken.add("i-b2")
    cluster.balancer.answers = aws_responds
    cluster.run(300)
    assert (cluster.balancer.receivers(), cluster.lost) == ({"i-b1"}, [])
    assert "i-b1 serves until its successor is a healthy target" in str(cluster.decision.notes)


def test_a_rejected_node_does_not_wait_for_its_successor(cluster):
    promote_successor(cluster)
    cluster.labels["n-b1"]["quorate.rejected"] = "request"
    cluster.until(lambda: "quorate.ingress" not in cluster.labels["n-b1"], 20)


def test_an_unhealthy_target_does_not_wait_for_its_successor(cluster):
    promote_successor(cluster)
    cluster.broken.add("i-b1")
    cluster.until(lambda: cluster.balancer.state("i-b1") == "draining", 40)


@pytest.mark.slow
def test_the_only_target_keeps_serving_while_its_unhealthy_successor_is_replaced(cluster):
    promote_successor(cluster)
    cluster.broken.add("i-b2")
    cluster.run(30)
    cluster.set_host("b2", lifecycle="Terminating:Wait")
    cluster.run(120)
    assert (cluster.balancer.receivers(), cluster.lost) == ({"i-b1"}, [])


@pytest.mark.slow
def test_the_only_target_keeps_serving_while_its_unhealthy_successor_reconnects(cluster):
    promote_successor(cluster)
    cluster.broken.add("i-b2")
    cluster.run(300)
    cluster.set_host("b2", state="unknown")
    cluster.run(15)
    cluster.set_host("b2", state="ready")
    cluster.run(120)
    assert (cluster.balancer.receivers(), cluster.lost) == ({"i-b1"}, [])


def test_an_attached_manager_leaves_as_soon_as_it_is_terminating(cluster):
    cluster.attach_managers = True
    cluster.until(lambda: "quorate.ingress" not in cluster.labels["n-b1"], 20)
